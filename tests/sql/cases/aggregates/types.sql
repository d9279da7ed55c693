-- Each aggregate of each type: sums wrap, means are cut, and a group may have only NULLs.
CREATE TABLE kinds (
  k STRING, t TINYINT, s SMALLINT, i INT, b BIGINT, f FLOAT, d DOUBLE, n DECIMAL(30, 9), yes BOOLEAN, word STRING, dt DATE, tm TIME,
  fine TIMESTAMP(9)
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/kinds.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE sums (k STRING, t TINYINT, s SMALLINT, i INT, b BIGINT, f STRING, d STRING, n DECIMAL(38, 9))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/sums', 'format' = 'debezium-json');
CREATE TABLE means (k STRING, t TINYINT, s SMALLINT, i INT, b BIGINT, f STRING, d STRING, n DECIMAL(38, 9), m DECIMAL(38, 6))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/means', 'format' = 'debezium-json');
CREATE TABLE mins (k STRING, t TINYINT, b BIGINT, f FLOAT, d DOUBLE, n DECIMAL(30, 9), yes BOOLEAN, word STRING, dt DATE, tm TIME, fine
  TIMESTAMP(9))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/mins', 'format' = 'debezium-json');
CREATE TABLE maxs (k STRING, t TINYINT, b BIGINT, f FLOAT, d DOUBLE, n DECIMAL(30, 9), yes BOOLEAN, word STRING, dt DATE, tm TIME, fine
  TIMESTAMP(9))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/maxs', 'format' = 'debezium-json');
CREATE TABLE ends (k STRING, i INT, j INT, w STRING, x STRING, n DECIMAL(30, 9), yes BOOLEAN)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/ends', 'format' = 'debezium-json');
CREATE TABLE keyed (f FLOAT, yes BOOLEAN, n BIGINT, fine BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/keyed', 'format' = 'debezium-json');
CREATE TABLE nested_key (a ARRAY<INT>, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/nested_key', 'format' = 'debezium-json');
CREATE TABLE of_nothing (n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_nothing', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO sums
SELECT k, SUM(t), SUM(s), SUM(i), SUM(b), CAST(SUM(f) AS STRING), CAST(SUM(d) AS STRING), SUM(n) FROM kinds GROUP BY k;
INSERT INTO means
SELECT k, AVG(t), AVG(s), AVG(i), AVG(b), CAST(AVG(f) AS STRING), CAST(AVG(d) AS STRING), AVG(n), AVG(CAST(t AS DECIMAL(5, 1)))
FROM kinds GROUP BY k;
INSERT INTO mins
SELECT k, MIN(t), MIN(b), MIN(f), MIN(d), MIN(n), MIN(yes), MIN(word), MIN(dt), MIN(tm), MIN(fine) FROM kinds GROUP BY k;
INSERT INTO maxs
SELECT k, MAX(t), MAX(b), MAX(f), MAX(d), MAX(n), MAX(yes), MAX(word), MAX(dt), MAX(tm), MAX(fine) FROM kinds GROUP BY k;
INSERT INTO ends
SELECT k, FIRST_VALUE(i), LAST_VALUE(i), FIRST_VALUE(word), LAST_VALUE(word), LAST_VALUE(n), LAST_VALUE(yes) FROM kinds GROUP BY k;
INSERT INTO keyed
SELECT f, yes, COUNT(*), COUNT(DISTINCT fine) FROM kinds GROUP BY f, yes;
INSERT INTO nested_key
SELECT ARRAY[i], COUNT(word) FROM kinds GROUP BY ARRAY[i];
INSERT INTO of_nothing
SELECT COUNT(*) FROM kinds WHERE i = 4711;
END;
