-- DISTINCT within aggregates, which share their values whatever their filters are, and of whole rows.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE filtered (shop STRING, a BIGINT, b BIGINT, c BIGINT, d INT, e DECIMAL(38, 6), f BIGINT, g INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/filtered', 'format' = 'debezium-json');
CREATE TABLE pairs (shop STRING, customer INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/pairs', 'format' = 'debezium-json');
CREATE TABLE counts (n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/counts', 'format' = 'debezium-json');
CREATE TABLE overall (a BIGINT, b BIGINT, c INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/overall', 'format' = 'debezium-json');
CREATE TABLE expressions (h STRING, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/expressions', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO filtered
SELECT shop, COUNT(DISTINCT customer), COUNT(DISTINCT customer) FILTER (WHERE qty < 4), COUNT(DISTINCT customer) FILTER (WHERE qty >= 4),
  SUM(DISTINCT customer), AVG(DISTINCT price), COUNT(DISTINCT item || shop || CAST(qty AS STRING)), MAX(DISTINCT qty)
FROM sales GROUP BY shop;
INSERT INTO pairs
SELECT DISTINCT shop, customer FROM sales;
INSERT INTO counts
SELECT DISTINCT COUNT(*) FROM sales GROUP BY customer;
INSERT INTO overall
SELECT COUNT(DISTINCT item), COUNT(*), MAX(qty) - MIN(qty) FROM sales;
INSERT INTO expressions
SELECT UPPER(DATE_FORMAT(ts, 'HH:mm')), COUNT(*) + 1 FROM sales GROUP BY DATE_FORMAT(ts, 'HH:mm'), 'x'
HAVING SUM(qty) > 9 AND DATE_FORMAT(ts, 'HH:mm') <> '08:12';
END;
