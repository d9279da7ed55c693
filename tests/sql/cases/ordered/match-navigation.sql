-- Conditions that look back, and where the search goes on.
CREATE TABLE t (id INT, k STRING, v INT, ts TIMESTAMP(3), pt AS PROCTIME(), WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/ticks.csv', 'format' = 'csv');

CREATE TABLE to_last (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/to_last', 'format' = 'json');
CREATE TABLE to_first (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/to_first', 'format' = 'json');
CREATE TABLE summed (k STRING, a INT, z INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/summed', 'format' = 'json');
CREATE TABLE unqualified (k STRING, a INT, z INT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/unqualified', 'format' = 'json');
CREATE TABLE second_key (k STRING, a INT, z INT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/second_key', 'format' = 'json');
CREATE TABLE by_arrival (k STRING, a INT, z INT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_arrival', 'format' = 'json');
CREATE TABLE offsets (a INT, b INT, c INT, d STRING) WITH ('connector' = 'filesystem', 'path' = '${OUT}/offsets', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO to_last
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO LAST C
  PATTERN (A B+ C) DEFINE B AS B.v <= COALESCE(LAST(B.v, 1), A.v), C AS C.v > LAST(B.v));
INSERT INTO to_first
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP TO FIRST B
  PATTERN (A B+ C) DEFINE B AS B.v <= COALESCE(LAST(B.v, 1), A.v), C AS C.v > LAST(B.v));
INSERT INTO summed
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, CAST(SUM(B.v * 2) AS BIGINT) AS n AFTER MATCH SKIP TO NEXT ROW
  PATTERN (A B+ C) DEFINE B AS SUM(B.v) < 12 AND AVG(v) > 1, C AS C.v >= MAX(B.v) - 2);
INSERT INTO unqualified
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(*) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B+? C) DEFINE B AS v <> PREV(v), C AS v = FIRST(v) OR v = PREV(B.v, 2));
INSERT INTO second_key
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts, v DESC MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B+ C) DEFINE B AS B.v <= COALESCE(LAST(B.v, 1), A.v), C AS C.v > LAST(B.v));
INSERT INTO by_arrival
SELECT * FROM t MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY pt MEASURES FIRST(id) AS a, LAST(id) AS z, COUNT(B.id) AS n AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B+ C) DEFINE B AS B.v <= COALESCE(LAST(B.v, 1), A.v), C AS C.v > LAST(B.v));
INSERT INTO offsets
SELECT * FROM t MATCH_RECOGNIZE (
  ORDER BY ts MEASURES FIRST(B.id, 1) AS a, LAST(B.v + B.id, 2) AS b, v AS c, LISTAGG(B.k) AS d
  PATTERN (A B{2,} C) DEFINE B AS B.v > 2 AND B.v <> A.v);
END;
