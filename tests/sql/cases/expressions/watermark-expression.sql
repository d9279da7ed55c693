-- The watermark is the greatest value of its expression, which may lag by another time for each row.
SET 'parallelism.default' = '1';
CREATE TABLE door (
  mark INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS CASE WHEN mark < 16 THEN ts - INTERVAL '5' MINUTE WHEN mark <> 64 THEN ts END
) WITH ('connector' = 'filesystem', 'path' = '${IN}/door.csv', 'format' = 'csv');

CREATE TABLE per_minute WITH ('connector' = 'filesystem', 'path' = '${OUT}/per_minute', 'format' = 'json') AS
SELECT window_start, SUM(mark) AS marks
FROM TABLE(TUMBLE(TABLE door, DESCRIPTOR(ts), INTERVAL '1' MINUTE)) GROUP BY window_start, window_end;
