-- Stars, aliases, qualified names, fields of ROWs, and names that hide one another.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE baskets (
  id INT, buyer ROW<town STRING, card ROW<level INT>>, lines ARRAY<ROW<item STRING, qty INT>>,
  tags ARRAY<STRING>, extras MAP<STRING, INT>
) WITH ('connector' = 'filesystem', 'path' = '${IN}/baskets.jsonl', 'format' = 'json');
CREATE VIEW dear (number, what, cost) AS SELECT id, item, price FROM sales WHERE price > 4;
CREATE TABLE named (why STRING, a BIGINT, b STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/named', 'format' = 'json');
CREATE TABLE twins WITH ('connector' = 'filesystem', 'path' = '${OUT}/twins', 'format' = 'json')
AS SELECT id, qty + 1, s.* FROM (SELECT id, qty FROM sales WHERE id < 3) s;

INSERT INTO named
WITH sales AS (SELECT id + 100 AS id, shop FROM sales WHERE id < 4), again (n, s) AS (SELECT * FROM sales)
SELECT 'with', n, s FROM again
UNION ALL SELECT 'qualified', default_catalog.default_database.sales.id, default_database.sales.shop
  FROM default_catalog.default_database.sales WHERE sales.qty = 1
UNION ALL SELECT 'view', d.number, what FROM dear d WHERE cost < 5
UNION ALL SELECT 'renamed', t.* FROM (SELECT id, item FROM default_database.sales) AS t (item, id) WHERE item = 7
UNION ALL SELECT 'row', baskets.buyer.card.level, buyer.town FROM baskets
UNION ALL SELECT 'table first', buyer.id, buyer.buyer.town FROM baskets buyer
UNION ALL SELECT 'fields', b.buyer.card.*, 'x' FROM baskets b
UNION ALL (WITH again AS (SELECT n * 2 AS n FROM again) SELECT 'inner with', n, 'y' FROM again);
