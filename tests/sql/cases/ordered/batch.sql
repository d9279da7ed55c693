-- In batch mode Flink has all frames and functions, and no row is late.
SET 'execution.runtime-mode' = 'batch';
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '3' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/late.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE ranks (id INT, r BIGINT, d BIGINT, p DOUBLE, c DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/ranks', 'format' = 'json');
CREATE TABLE shifts (id INT, earlier INT, behind INT, tile BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/shifts', 'format' = 'json');
CREATE TABLE frames (id INT, around INT, later INT, near BIGINT, whole INT, earlier INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/frames', 'format' = 'json');
CREATE TABLE shared (id INT, r BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/shared', 'format' = 'json');
CREATE TABLE earliest (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/earliest', 'format' = 'json');
CREATE TABLE limited (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/limited', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO ranks
SELECT id, RANK() OVER w, DENSE_RANK() OVER w, PERCENT_RANK() OVER w, CUME_DIST() OVER (PARTITION BY k ORDER BY id)
FROM t WINDOW w AS (PARTITION BY k ORDER BY v DESC);
INSERT INTO shifts SELECT id, LAG(v) OVER w, LEAD(id, 2, -1) OVER w, NTILE(3) OVER w FROM t WINDOW w AS (PARTITION BY k ORDER BY ts, id);
INSERT INTO frames
SELECT id, SUM(v) OVER (PARTITION BY k ORDER BY id ROWS BETWEEN 1 PRECEDING AND 2 FOLLOWING),
  MIN(v) OVER (PARTITION BY k ORDER BY id ROWS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING),
  COUNT(*) OVER (PARTITION BY k ORDER BY price RANGE BETWEEN 1 PRECEDING AND 2 FOLLOWING), MAX(id) OVER (PARTITION BY word),
  SUM(id) OVER (ORDER BY id DESC ROWS BETWEEN UNBOUNDED PRECEDING AND 2 PRECEDING)
FROM t;
INSERT INTO shared SELECT id, r FROM (SELECT *, RANK() OVER (PARTITION BY k ORDER BY v DESC) AS r FROM t) WHERE r <= 2;
INSERT INTO earliest SELECT id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY v ORDER BY ts, id) AS n FROM t) WHERE n = 1;
INSERT INTO limited SELECT id FROM t ORDER BY price, id LIMIT 4;
END;
