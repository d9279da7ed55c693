-- A greedy variable leaves the next one no row that it could take itself, and nothing is tried again.
CREATE TABLE t (id INT, k STRING, v INT, ts TIMESTAMP(3), pt AS PROCTIME(), WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/ticks.csv', 'format' = 'csv');

CREATE TABLE greedy (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/greedy', 'format' = 'json');
CREATE TABLE starred (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/starred', 'format' = 'json');
CREATE TABLE reluctant (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/reluctant', 'format' = 'json');
CREATE TABLE optional (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/optional', 'format' = 'json');
CREATE TABLE counted (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/counted', 'format' = 'json');
CREATE TABLE at_least (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/at_least', 'format' = 'json');
CREATE TABLE open_start (k STRING, a INT, z INT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/open_start', 'format' = 'json');
CREATE TABLE open_end (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/open_end', 'format' = 'json');
CREATE TABLE loose (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/loose', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO greedy
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO NEXT ROW
  PATTERN (A B+ C) DEFINE A AS v < 5, B AS v BETWEEN 2 AND 5, C AS v > 3);
INSERT INTO starred
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B* C) DEFINE A AS v < 5, B AS v BETWEEN 2 AND 5, C AS v > 3);
INSERT INTO reluctant
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO NEXT ROW
  PATTERN (A B+? C) DEFINE A AS v < 5, B AS v > 1, C AS v > 3);
INSERT INTO optional
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B? C) DEFINE A AS v < 5, B AS v > 1, C AS v > 3);
INSERT INTO counted
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO NEXT ROW
  PATTERN (A{2} B{1,2} C) DEFINE A AS v < 5, B AS v BETWEEN 2 AND 5, C AS v > 3);
INSERT INTO at_least
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B{2,}? C) DEFINE A AS v < 5, B AS v > 1, C AS v > 3);
INSERT INTO open_start
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO NEXT ROW
  PATTERN (A* B{0,2}? C) DEFINE A AS v < 5, B AS v > 1, C AS v > 3);
INSERT INTO open_end
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A{1,3}? B{2,}? C*?) DEFINE A AS v < 5, B AS v > 1, C AS v > 3);
INSERT INTO loose
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO NEXT ROW
  PATTERN (A+? B*? C? D) DEFINE A AS v < 5, B AS v > 1, C AS v > 3, D AS v = 6);
END;
