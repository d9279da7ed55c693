-- A computed column is the event time, and a filter lies between it and the window.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, written TIMESTAMP(3),
  ts AS written + INTERVAL '1' HOUR, WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE counted (window_end TIMESTAMP(3), n BIGINT, first_written TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/counted', 'format' = 'json');
INSERT INTO counted
SELECT TUMBLE_END(ts, INTERVAL '5' MINUTE), COUNT(*), MIN(written) FROM sales WHERE item = 'rye' GROUP BY TUMBLE(ts, INTERVAL '5' MINUTE);
