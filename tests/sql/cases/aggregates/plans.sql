-- Where a window aggregate takes the place of its table function and where it cannot, and what each aggregate keeps.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3), seen AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW hopped AS SELECT *, qty * price AS worth FROM HOP(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE, INTERVAL '1' HOUR);

EXPLAIN SELECT shop, SUM(worth), COUNT(DISTINCT item) FROM hopped WHERE qty > 1 GROUP BY window_end, shop, window_start;
EXPLAIN SELECT COUNT(*) FROM hopped WHERE ts > window_start GROUP BY window_start, window_end;
EXPLAIN SELECT COUNT(*) FROM hopped GROUP BY window_end;
EXPLAIN SELECT COUNT(*) FROM sales GROUP BY SESSION(seen, INTERVAL '90' SECOND), shop;
EXPLAIN SELECT id, window_end FROM SESSION(TABLE sales PARTITION BY shop, DESCRIPTOR(ts), INTERVAL '1' MINUTE) WHERE shop <> '' AND id > 1;
-- The count is not computed, the filter goes below, and the second GROUP BY needs no exchange.
EXPLAIN SELECT shop, most FROM (SELECT shop, MAX(qty) AS most, COUNT(*) FROM sales GROUP BY shop) WHERE shop <> 'park';
EXPLAIN SELECT MIN(n) FROM (SELECT shop, COUNT(*) AS n FROM sales GROUP BY shop) GROUP BY shop, n > 1;
EXPLAIN SELECT /*+ STATE_TTL('sales' = '2 h') */ shop, item, COUNT(*) FROM sales GROUP BY ROLLUP (shop, item);
EXPLAIN SELECT DISTINCT shop FROM sales;
