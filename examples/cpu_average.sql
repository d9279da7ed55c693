-- How busy is each host? Every minute, its mean over the last five.
--   weir sql examples/cpu_average.sql --INPUT readings.csv
CREATE TABLE readings (host STRING, cpu DOUBLE, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
WITH ('connector' = 'filesystem', 'path' = '${INPUT}', 'format' = 'csv');

SELECT host, window_end, AVG(cpu) AS cpu
FROM TABLE(HOP(TABLE readings, DESCRIPTOR(ts), INTERVAL '1' MINUTE, INTERVAL '5' MINUTE))
GROUP BY host, window_start, window_end;
