-- A match that takes too long is given up, which may free one that began later.
CREATE TABLE t (id INT, k STRING, v INT, ts TIMESTAMP(3), pt AS PROCTIME(), WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/ticks.csv', 'format' = 'csv');

CREATE TABLE limited (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/limited', 'format' = 'json');
CREATE TABLE overlapping (k STRING, a INT, z INT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/overlapping', 'format' = 'json');
CREATE TABLE timed (window_end TIMESTAMP(3), n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/timed', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO limited
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B*? C) WITHIN INTERVAL '6' SECOND DEFINE A AS v < 3, C AS C.v = A.v + 4);
INSERT INTO overlapping
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO NEXT ROW
  PATTERN (A B+ C) WITHIN INTERVAL '4' SECOND DEFINE A AS v < 5, B AS v BETWEEN 2 AND 5, C AS v > 3);
INSERT INTO timed
WITH rises AS (
  SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES MATCH_ROWTIME() AS at_time PATTERN (A B) DEFINE B AS B.v > A.v))
SELECT window_end, COUNT(*) FROM TUMBLE(TABLE rises, DESCRIPTOR(at_time), INTERVAL '20' SECOND) GROUP BY window_start, window_end;
END;
