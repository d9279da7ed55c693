-- In order of event time, rows of one time get the LAG of the last of them, and RANK counts them all.
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE lags (id INT, a INT, b STRING, same INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/lags', 'format' = 'json');
CREATE TABLE numbers (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/numbers', 'format' = 'json');
CREATE TABLE ranks (id INT, n BIGINT, d BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/ranks', 'format' = 'json');
CREATE TABLE lists (id INT, words STRING, spread DOUBLE, ids ARRAY<INT>)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/lists', 'format' = 'json');
CREATE TABLE by_arrival (id INT, s INT, earlier INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_arrival', 'format' = 'json');
CREATE TABLE last_three (id INT, s INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/last_three', 'format' = 'json');
CREATE TABLE twice (id INT, s INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/twice', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO lags
SELECT id, LAG(v) OVER w, LAG(COALESCE(word, '?'), 2, '-') OVER w, LAG(id, 0) OVER w
FROM t WINDOW w AS (PARTITION BY k ORDER BY ts);
INSERT INTO numbers SELECT id, ROW_NUMBER() OVER (PARTITION BY k ORDER BY ts) FROM t;
INSERT INTO ranks SELECT id, RANK() OVER w, DENSE_RANK() OVER w FROM t WINDOW w AS (PARTITION BY k ORDER BY ts);
INSERT INTO lists
SELECT id, LISTAGG(word, '+') OVER w, ROUND(STDDEV_POP(CAST(v AS DOUBLE)) OVER w, 6), ARRAY_AGG(id) OVER w
FROM t WINDOW w AS (PARTITION BY k ORDER BY ts ROWS 2 PRECEDING);
INSERT INTO by_arrival SELECT id, SUM(v) OVER w, LAG(id) OVER w FROM t WINDOW w AS (PARTITION BY k ORDER BY pt);
INSERT INTO last_three SELECT id, MAX(v) OVER (PARTITION BY k ORDER BY pt ROWS BETWEEN 2 PRECEDING AND CURRENT ROW) FROM t;
INSERT INTO twice
SELECT id, SUM(step) OVER (ORDER BY ts RANGE INTERVAL '5' SECOND PRECEDING)
FROM (SELECT id, ts, v - LAG(v) OVER (PARTITION BY k ORDER BY ts) AS step FROM t);
END;
