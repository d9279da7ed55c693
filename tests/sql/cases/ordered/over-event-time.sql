-- Each kind of frame, with NULLs and with rows of one time.
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE all_rows (id INT, n BIGINT, s INT, a DECIMAL(38, 6), mi STRING, ma INT, d BIGINT, f INT, l STRING, r DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/all_rows', 'format' = 'json');
CREATE TABLE all_times (id INT, n BIGINT, s INT, a DECIMAL(38, 6), mi STRING, ma INT, d BIGINT, f INT, l STRING, r DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/all_times', 'format' = 'json');
CREATE TABLE some_rows (id INT, n BIGINT, s INT, a DECIMAL(38, 6), mi STRING, ma INT, d BIGINT, f INT, l STRING, r DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/some_rows', 'format' = 'json');
CREATE TABLE some_times (id INT, n BIGINT, s INT, a DECIMAL(38, 6), mi STRING, ma INT, d BIGINT, f INT, l STRING, r DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/some_times', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO all_rows
SELECT id, COUNT(*) OVER w, SUM(v) OVER w, AVG(price) OVER w, MIN(word) OVER w, MAX(v) OVER w, COUNT(DISTINCT v) OVER w,
  FIRST_VALUE(v) OVER w, LAST_VALUE(word) OVER w, AVG(CAST(price AS DOUBLE)) OVER w
FROM t WINDOW w AS (PARTITION BY k ORDER BY ts ROWS UNBOUNDED PRECEDING);
INSERT INTO all_times
SELECT id, COUNT(*) OVER w, SUM(v) OVER w, AVG(price) OVER w, MIN(word) OVER w, MAX(v) OVER w, COUNT(DISTINCT v) OVER w,
  FIRST_VALUE(v) OVER w, LAST_VALUE(word) OVER w, AVG(CAST(price AS DOUBLE)) OVER w
FROM t WINDOW w AS (PARTITION BY k ORDER BY ts);
INSERT INTO some_rows
SELECT id, COUNT(*) OVER w, SUM(v) OVER w, AVG(price) OVER w, MIN(word) OVER w, MAX(v) OVER w, COUNT(DISTINCT v) OVER w,
  FIRST_VALUE(v) OVER w, LAST_VALUE(word) OVER w, AVG(CAST(price AS DOUBLE)) OVER w
FROM t WINDOW w AS (PARTITION BY k ORDER BY ts ROWS BETWEEN 3 PRECEDING AND CURRENT ROW);
INSERT INTO some_times
SELECT id, COUNT(*) OVER w, SUM(v) OVER w, AVG(price) OVER w, MIN(word) OVER w, MAX(v) OVER w, COUNT(DISTINCT v) OVER w,
  FIRST_VALUE(v) OVER w, LAST_VALUE(word) OVER w, AVG(CAST(v AS DOUBLE)) OVER w
FROM t WINDOW w AS (ORDER BY ts RANGE BETWEEN INTERVAL '4' SECOND PRECEDING AND CURRENT ROW);
END;
