-- = and <> give NULL where a text is no date or time.
-- modes: 1
CREATE TABLE dates (id INT, d DATE, ts TIMESTAMP(3), t TIME, s STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/time-beside-text.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id, d = s AS same_date, s <> d AS other_date, s = ts AS same_timestamp, ts <> s AS other_timestamp, t = s AS same_time,
  CAST(ts AS TIMESTAMP_LTZ(3)) = s AS same_instant, s = DATE '2025-03-04' AS same_constant
FROM dates;
