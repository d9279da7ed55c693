-- The rows that have the extreme of their window, of which few are kept.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
INSERT INTO found
SELECT 'both ends', s.id, w.m FROM sales s JOIN (SELECT MAX(qty) AS m, window_start, window_end, window_time
  FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE) GROUP BY window_start, window_end, window_time) w
  ON s.qty = w.m WHERE s.ts BETWEEN w.window_end - INTERVAL '5' MINUTE AND w.window_end
UNION ALL SELECT 'least', s.id, w.m FROM (SELECT MIN(qty) AS m, window_start, window_end, window_time
  FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE, INTERVAL '1' MINUTE) GROUP BY window_start, window_end, window_time) w
  JOIN sales s ON s.qty = w.m AND s.ts >= w.window_start AND s.ts < w.window_start + INTERVAL '5' MINUTE
UNION ALL SELECT 'neighbours', s.id, w.m FROM sales s JOIN (SELECT MAX(qty) AS m, window_start, window_end, window_time
  FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE) GROUP BY window_start, window_end, window_time) w
  ON s.qty = w.m AND s.ts BETWEEN w.window_time - INTERVAL '8' MINUTE AND w.window_time + INTERVAL '2' MINUTE
UNION ALL SELECT 'other rows', s.id, w.m FROM sales s JOIN (SELECT MAX(qty) AS m, window_end FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE)
  WHERE shop = 'mill' GROUP BY window_start, window_end) w
  ON s.qty = w.m AND s.ts BETWEEN w.window_end - INTERVAL '5' MINUTE AND w.window_end;
