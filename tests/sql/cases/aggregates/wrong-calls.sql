-- Aggregates with arguments that they do not take.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3), seen AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');

SELECT SUM(shop) FROM sales;
SELECT MAX(ARRAY[qty]) FROM sales;
SELECT AVG(qty, id) FROM sales;
SELECT SUM(*) FROM sales;
SELECT SUM(MAX(qty)) FROM sales;
SELECT COUNT(*) FILTER (WHERE qty) FROM sales;
SELECT LISTAGG(item, shop) FROM sales;
SELECT PERCENTILE(qty, 1.5) FROM sales;
SELECT GROUPING(item) FROM sales GROUP BY ROLLUP (shop);
SELECT 1 FROM sales GROUP BY CUBE (id, shop, item, qty, price, customer), CUBE (id + 1, id + 2, id + 3, id + 4, id + 5, id + 6, id + 7);
