-- Keys and rows of every storage, also nested ones.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW v AS
SELECT id, item, qty > 4 AS many, CAST(price AS DECIMAL(30, 4)) AS wide, CAST(price AS DOUBLE) AS ratio, CAST(ts AS DATE) AS `day`,
  CAST(ts AS TIMESTAMP(9)) AS fine, ARRAY[qty, customer] AS pair, CAST(ROW(shop, qty) AS ROW<shop STRING, qty INT>) AS origin,
  MAP[item, price] AS prices
FROM sales WHERE id < 13;

CREATE TABLE found (q STRING, a BIGINT, b BIGINT, wide DECIMAL(30, 4), fine TIMESTAMP(9), pair ARRAY<INT>,
  origin ROW<shop STRING, qty INT>, prices MAP<STRING, DECIMAL(8, 2)>)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'scalars', a.id, b.id, b.wide, b.fine, b.pair, b.origin, b.prices
FROM v a LEFT JOIN v b ON a.item = b.item AND a.many = b.many AND a.`day` = b.`day` AND a.id < b.id
UNION ALL SELECT 'numbers', a.id, b.id, a.wide, a.fine, a.pair, a.origin, a.prices FROM v a JOIN v b ON a.wide = b.wide AND a.ratio = b.ratio AND a.id <> b.id
UNION ALL SELECT 'arrays', a.id, b.id, a.wide, b.fine, a.pair, b.origin, a.prices FROM v a JOIN v b ON a.pair = b.pair;
