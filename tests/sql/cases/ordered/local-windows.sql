-- Ranks of local days close by the watermark's instant, also on the day when the clocks change.
SET 'table.local-time-zone' = 'Europe/Berlin';
CREATE TABLE deliveries (crates INT, at_ms BIGINT, ts AS TO_TIMESTAMP_LTZ(at_ms, 3), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = '${IN}/deliveries.jsonl', 'format' = 'json');

CREATE TABLE largest (window_end TIMESTAMP(3), crates INT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/largest', 'format' = 'json');
INSERT INTO largest
SELECT window_end, crates, n FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY crates DESC) AS n
  FROM TUMBLE(TABLE deliveries, DESCRIPTOR(ts), INTERVAL '1' DAY))
WHERE n <= 5;
