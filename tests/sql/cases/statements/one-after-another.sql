-- Three jobs, each of which reads what the one before it wrote.
SET 'table.dml-sync' = 'true';
CREATE TABLE sales (id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE first_step WITH ('connector' = 'filesystem', 'path' = '${OUT}/first', 'format' = 'json')
AS SELECT id, shop, qty FROM sales WHERE id <= 12;
CREATE TABLE second_step WITH ('connector' = 'filesystem', 'path' = '${OUT}/second', 'format' = 'json')
AS SELECT id, shop, qty * 2 AS qty FROM first_step;
CREATE TABLE totals (shop STRING, qty INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/totals', 'format' = 'debezium-json');
INSERT INTO totals SELECT shop, SUM(qty) FROM second_step GROUP BY shop;
