-- Grouping sets of all forms, also twice the same, with windows, and of a key that is also aggregated.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE cubed (shop STRING, customer INT, a BIGINT, b BIGINT, n BIGINT, top INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cubed', 'format' = 'debezium-json');
CREATE TABLE mixed (shop STRING, item STRING, many BOOLEAN, g BIGINT, qty INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/mixed', 'format' = 'debezium-json');
CREATE TABLE rolled (shop STRING, item STRING, customer INT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/rolled', 'format' = 'debezium-json');
CREATE TABLE twice (shop STRING, n BIGINT, g BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/twice', 'format' = 'debezium-json');
CREATE TABLE windowed (s TIMESTAMP(3), e TIMESTAMP(3), shop STRING, g BIGINT, qty INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/windowed', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO cubed
SELECT shop, customer, GROUPING(shop), GROUPING_ID(customer, shop), COUNT(DISTINCT item), MAX(customer)
FROM sales WHERE id < 14 GROUP BY CUBE (shop, customer);
INSERT INTO mixed
SELECT shop, item, qty > 4, GROUPING(shop, item, qty > 4), SUM(qty) FROM sales GROUP BY shop, GROUPING SETS ((item, qty > 4), ());
INSERT INTO rolled
SELECT shop, item, customer, COUNT(*) FROM sales GROUP BY ROLLUP (shop, (item, customer)) HAVING GROUPING(item) = 1 OR COUNT(*) > 1;
INSERT INTO twice
SELECT shop, COUNT(*), GROUP_ID() FROM sales GROUP BY GROUPING SETS (shop, shop);
INSERT INTO windowed
SELECT window_start, window_end, shop, GROUPING(shop), SUM(qty)
FROM HOP(TABLE sales, DESCRIPTOR(ts), INTERVAL '10' MINUTE, INTERVAL '20' MINUTE) GROUP BY window_start, window_end, ROLLUP (shop);
END;
