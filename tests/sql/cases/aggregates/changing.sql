-- Rows that are updated and deleted: extremes give way, values leave lists and sets, and groups go.
CREATE TABLE orders (
  id INT, shop STRING, item STRING, qty INT, price DOUBLE, ts TIMESTAMP(3)
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/orders.debezium.jsonl', 'format' = 'debezium-json');

CREATE TABLE numbers (shop STRING, n BIGINT, known BIGINT, qty INT, mean INT, price DOUBLE, exact DECIMAL(38, 6), items BIGINT, few
  BIGINT, kinds INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/numbers', 'format' = 'debezium-json');
CREATE TABLE extremes (shop STRING, item STRING, a INT, b INT, c DOUBLE, d DOUBLE, e STRING, f TIMESTAMP(3), g DECIMAL(30, 2))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/extremes', 'format' = 'debezium-json');
CREATE TABLE lists (shop STRING, a STRING, b ARRAY<INT>, c MULTISET<STRING>, d INT, e INT, f DOUBLE, g DECIMAL(12, 6))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/lists', 'format' = 'debezium-json');
CREATE TABLE pairs (shop STRING, qty INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/pairs', 'format' = 'debezium-json');
CREATE TABLE twice (most BIGINT, least BIGINT, mean BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/twice', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO numbers
SELECT shop, COUNT(*), COUNT(qty), SUM(qty), AVG(qty), SUM(price), AVG(CAST(price AS DECIMAL(6, 2))), COUNT(DISTINCT item),
  COUNT(DISTINCT item) FILTER (WHERE qty < 2), SUM(DISTINCT qty)
FROM orders GROUP BY shop;
INSERT INTO extremes
SELECT shop, item, MIN(qty), MAX(qty), MIN(price), MAX(price), MAX(item), MAX(ts), MIN(CAST(price AS DECIMAL(30, 2)))
FROM orders GROUP BY shop, item;
INSERT INTO lists
SELECT shop, LISTAGG(item, '/'), ARRAY_AGG(qty IGNORE NULLS), COLLECT(item), FIRST_VALUE(id), LAST_VALUE(id), PERCENTILE(qty, 0.25),
  CAST(VAR_POP(price) AS DECIMAL(12, 6))
FROM orders GROUP BY shop;
INSERT INTO pairs
SELECT DISTINCT shop, qty FROM orders;
INSERT INTO twice
SELECT MAX(n), MIN(n), AVG(n) FROM (SELECT item, COUNT(*) AS n FROM orders GROUP BY item);
END;
