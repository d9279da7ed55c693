-- Each sink gets its rows in the form that it takes, and rows are not dealt again by more of their keys.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE stock (id INT, shelf STRING, kilos INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');
CREATE TABLE nowhere (shop STRING, n BIGINT) WITH ('connector' = 'blackhole');
CREATE TABLE by_count (shop STRING, n BIGINT, PRIMARY KEY (n) NOT ENFORCED) WITH ('connector' = 'print');
CREATE TABLE last_rows (shop STRING, n BIGINT) WITH ('connector' = 'filesystem', 'path' = 'never', 'format' = 'csv', 'changes' = 'final');
EXPLAIN INSERT INTO nowhere SELECT shop, COUNT(*) FROM sales GROUP BY shop;
EXPLAIN INSERT INTO nowhere SELECT shop, COUNT(*) FROM sales GROUP BY shop HAVING COUNT(*) < 3;
EXPLAIN INSERT INTO by_count SELECT shop, COUNT(*) FROM sales GROUP BY shop;
EXPLAIN INSERT INTO last_rows SELECT shop, COUNT(*) FROM (SELECT shop, SUM(qty) AS qty FROM sales GROUP BY shop) GROUP BY qty, shop;
EXPLAIN SELECT id, RAND() FROM stock;
