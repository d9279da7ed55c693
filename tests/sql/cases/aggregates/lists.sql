-- Aggregates that keep all values, in the order of their coming.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE texts (shop STRING, a STRING, b STRING, c STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/texts', 'format' = 'debezium-json');
CREATE TABLE arrays (shop STRING, a ARRAY<INT>, b ARRAY<INT>, c ARRAY<INT>, d ARRAY<ROW<item STRING, qty INT>>, e ARRAY<INT>)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/arrays', 'format' = 'debezium-json');
CREATE TABLE multisets (shop STRING, a MULTISET<STRING>, b MULTISET<STRING>, c MULTISET<STRING>)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/multisets', 'format' = 'debezium-json');
CREATE TABLE json_arrays (shop STRING, a STRING, b STRING, c STRING, d STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/json_arrays', 'format' = 'debezium-json');
CREATE TABLE json_objects (shop STRING, a STRING, b STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/json_objects', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO texts
SELECT shop, LISTAGG(item), LISTAGG(DISTINCT item, ' & '), LISTAGG(item, '') FILTER (WHERE qty > 8 AND id > 20) FROM sales GROUP BY shop;
INSERT INTO arrays
SELECT shop, ARRAY_AGG(customer), ARRAY_AGG(customer IGNORE NULLS), ARRAY_AGG(DISTINCT customer), ARRAY_AGG(ROW(item, qty)),
  ARRAY_AGG(qty) FILTER (WHERE id > 38)
FROM sales GROUP BY shop;
INSERT INTO multisets
SELECT shop, COLLECT(item), COLLECT(DISTINCT item), COLLECT(CASE WHEN id > 38 THEN item END) FROM sales GROUP BY shop;
INSERT INTO json_arrays
SELECT shop, JSON_ARRAYAGG(customer), JSON_ARRAYAGG(price), JSON_ARRAYAGG(item), JSON_ARRAYAGG(JSON_OBJECT('id' VALUE id))
FROM sales WHERE id < 12 GROUP BY shop;
INSERT INTO json_objects
SELECT shop, JSON_OBJECTAGG(item || '"' || CAST(id AS STRING) VALUE customer),
  JSON_OBJECTAGG(KEY CAST(id AS STRING) VALUE customer ABSENT ON NULL)
FROM sales WHERE id < 14 GROUP BY shop;
END;
