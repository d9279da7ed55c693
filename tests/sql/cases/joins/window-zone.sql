-- Hopping windows by the clocks of a zone, and a top-n of the joined rows.
SET 'table.local-time-zone' = 'America/St_Johns';
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  t AS CAST(ts AS TIMESTAMP_LTZ(3)), WATERMARK FOR t AS t - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), t AS CAST(ts AS TIMESTAMP_LTZ(3)), WATERMARK FOR t AS t - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE VIEW a AS SELECT * FROM TABLE(HOP(TABLE sales, DESCRIPTOR(t), INTERVAL '5' MINUTE, INTERVAL '10' MINUTE));
CREATE VIEW b AS SELECT * FROM TABLE(HOP(TABLE payments, DESCRIPTOR(t), INTERVAL '5' MINUTE, INTERVAL '10' MINUTE));

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
INSERT INTO found
SELECT 'left', a.id * 100 + MINUTE(a.window_end), b.sale FROM a LEFT JOIN b ON a.id = b.sale AND a.window_start = b.window_start AND a.window_end = b.window_end
UNION ALL SELECT 'top', id, n FROM (
  SELECT a.id, ROW_NUMBER() OVER (PARTITION BY a.window_start, a.window_end ORDER BY b.amount DESC, a.id) AS n
  FROM a JOIN b ON a.id = b.sale AND a.window_start = b.window_start AND a.window_end = b.window_end
) WHERE n <= 2;
