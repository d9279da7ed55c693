-- Ranks within windows append.
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE best (window_end TIMESTAMP(3), id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/best', 'format' = 'json');
CREATE TABLE runners_up (window_end TIMESTAMP(3), id INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/runners_up', 'format' = 'json');
CREATE TABLE growing (window_end TIMESTAMP(3), id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/growing', 'format' = 'json');
CREATE TABLE last_row (window_end TIMESTAMP(3), id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/last_row', 'format' = 'json');
CREATE TABLE first_row (window_end TIMESTAMP(3), id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/first_row', 'format' = 'json');
CREATE TABLE counted (window_end TIMESTAMP(3), total INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/counted', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO best
SELECT window_end, id, n FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end, k ORDER BY v DESC) AS n
  FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '15' SECOND))
WHERE n <= 2;
INSERT INTO runners_up
SELECT window_end, id FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY price) AS n
  FROM HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '20' SECOND))
WHERE n > 1 AND n < 4;
INSERT INTO growing
SELECT window_end, id FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY price DESC) AS n
  FROM CUMULATE(TABLE t, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '30' SECOND))
WHERE n = 1;
INSERT INTO last_row
SELECT window_end, id FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end, SECOND(ts) / 3 ORDER BY ts DESC) AS n
  FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '15' SECOND))
WHERE n = 1;
INSERT INTO first_row
SELECT window_end, id FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end, SECOND(ts) / 3 ORDER BY ts) AS n
  FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '15' SECOND))
WHERE n = 1;
INSERT INTO counted
SELECT window_end, SUM(v) FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY price) AS n
  FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '15' SECOND))
WHERE n <= 3 GROUP BY window_start, window_end;
END;
