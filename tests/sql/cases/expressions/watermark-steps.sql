-- The watermark moves when its expression is more than 200 ms ahead of it, so a row that is just behind the others is not late.
SET 'parallelism.default' = '1';
CREATE TABLE dense (id INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/dense.csv', 'format' = 'csv');

CREATE TABLE counted WITH ('connector' = 'filesystem', 'path' = '${OUT}/counted', 'format' = 'json') AS
SELECT window_start, COUNT(*) AS n, SUM(id) AS ids
FROM TABLE(TUMBLE(TABLE dense, DESCRIPTOR(ts), INTERVAL '0.1' SECOND)) GROUP BY window_start, window_end;
