-- Readers get the columns and fields that are used, filters go down, and a watermark that nothing looks at is left out.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE baskets (
  id INT, buyer ROW<town STRING, card ROW<level INT>>, lines ARRAY<ROW<item STRING, qty INT>>,
  tags ARRAY<STRING>, extras MAP<STRING, INT>
) WITH ('connector' = 'filesystem', 'path' = '${IN}/baskets.jsonl', 'format' = 'json');
EXPLAIN SELECT id FROM (SELECT *, qty * price AS total FROM sales) WHERE total > 10 AND shop = 'mill';
EXPLAIN SELECT id, ts FROM sales WHERE shop = 'mill';
EXPLAIN SELECT b.card.level FROM (SELECT buyer AS b, * FROM baskets) WHERE b.town IS NOT NULL;
EXPLAIN SELECT n FROM (SELECT id AS n, shop FROM sales UNION ALL SELECT id, buyer.town FROM baskets) WHERE shop = 'north';
EXPLAIN SELECT item FROM baskets, UNNEST(lines) AS l WHERE id = 1 AND qty > 2;
EXPLAIN SELECT CASE WHEN qty = 1 THEN shop WHEN qty = 2 THEN item END FROM sales WHERE qty = 2;
EXPLAIN SELECT 1 FROM sales;
