-- The older windows and temporal joins take a time that has passed GROUP BY, a top-n by window or a regular join.
SET 'parallelism.default' = '1';
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE stock (id INT, kilos INT, since AS TO_TIMESTAMP('2025-01-01 00:00:00'), WATERMARK FOR since AS since, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');

CREATE TABLE visits (n BIGINT, s TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/visits', 'format' = 'json');
CREATE TABLE best (ids BIGINT, s TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/best', 'format' = 'json');
CREATE TABLE stocked (id BIGINT, kilos INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/stocked', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO visits
SELECT COUNT(*), TUMBLE_START(ts, INTERVAL '10' MINUTE) FROM (SELECT DISTINCT ts, shop FROM sales) GROUP BY TUMBLE(ts, INTERVAL '10' MINUTE);

INSERT INTO best
SELECT SUM(id), TUMBLE_START(ts, INTERVAL '2' MINUTE) FROM (
  SELECT id, ts, ROW_NUMBER() OVER (PARTITION BY window_start, window_end, shop ORDER BY id) AS n
  FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE)) WHERE n <= 3 GROUP BY TUMBLE(ts, INTERVAL '2' MINUTE);

INSERT INTO stocked
SELECT s.id, c.kilos FROM sales s JOIN sales earlier ON s.id = earlier.id + 25
  LEFT JOIN stock FOR SYSTEM_TIME AS OF s.ts c ON CAST(s.customer AS STRING) = CAST(c.id AS STRING);
END;
