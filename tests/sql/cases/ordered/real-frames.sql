-- A RANGE over floating-point numbers, negative offsets, and a sliding sum that a large value has passed through.
SET 'execution.runtime-mode' = 'batch';
CREATE TABLE laps (lap INT, seconds DOUBLE, back INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/laps.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT lap,
  COUNT(*) OVER (ORDER BY seconds RANGE BETWEEN 1.5 PRECEDING AND CURRENT ROW) AS slightly_faster,
  SUM(lap) OVER (ORDER BY seconds DESC RANGE BETWEEN 2 PRECEDING AND 3 FOLLOWING) AS near,
  LEAD(lap, -1) OVER (ORDER BY lap) AS before_it, LAG(lap, -2, 0) OVER (ORDER BY lap) AS after_next,
  SUM(seconds) OVER (ORDER BY lap ROWS 1 PRECEDING) AS last_two
FROM laps;
