-- VALUES, SELECT without FROM, and the types that the parts of a UNION ALL have in common.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE listed (n DECIMAL(12, 2), word STRING, size INT, day_of DATE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/listed', 'format' = 'json');
CREATE TABLE mixed (n DOUBLE, word STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/mixed', 'format' = 'json');
EXECUTE STATEMENT SET BEGIN
INSERT INTO listed
SELECT n, word || '|', CHAR_LENGTH(word), d
FROM (VALUES (1, 'a', DATE '2025-01-31'), (2.5, 'three', CAST(NULL AS DATE)), (CAST(NULL AS INT), 'xy', DATE '1969-12-31')) AS v (n, word, d);
INSERT INTO listed SELECT 7, UPPER('alone'), 1 + 2, DATE '2000-02-29';
INSERT INTO listed SELECT 8, 'never', 0, DATE '2000-02-29' FROM (VALUES (1)) WHERE 1 = 0;
INSERT INTO mixed
SELECT n, word || '|' FROM (
  SELECT qty AS n, 'q' AS word FROM sales WHERE id < 4
  UNION ALL SELECT price, 'price' FROM sales WHERE id < 4
  UNION ALL VALUES (1e-1, 'listed'), (1e-1, 'listed'))
WHERE n <> 2;
END;
