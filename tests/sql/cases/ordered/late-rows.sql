-- Each operator has its own rule for rows behind the watermark.
SET 'parallelism.default' = '1';
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '3' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/late.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE earliest (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/earliest', 'format' = 'json');
CREATE TABLE latest (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/latest', 'format' = 'debezium-json');
CREATE TABLE unbounded (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/unbounded', 'format' = 'json');
CREATE TABLE some_rows (id INT, s INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/some_rows', 'format' = 'json');
CREATE TABLE some_times (id INT, s INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/some_times', 'format' = 'json');
CREATE TABLE in_order (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/in_order', 'format' = 'json');
CREATE TABLE windowed (window_end TIMESTAMP(3), id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/windowed', 'format' = 'json');
CREATE TABLE pairs (k STRING, a INT, b INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/pairs', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO earliest SELECT id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY v ORDER BY ts) AS n FROM t) WHERE n = 1;
INSERT INTO latest SELECT id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY v ORDER BY ts DESC) AS n FROM t) WHERE n = 1;
INSERT INTO unbounded SELECT id, COUNT(*) OVER (PARTITION BY k ORDER BY ts) FROM t;
INSERT INTO some_rows SELECT id, SUM(id) OVER (PARTITION BY k ORDER BY ts ROWS 2 PRECEDING) FROM t;
INSERT INTO some_times SELECT id, SUM(id) OVER (PARTITION BY v ORDER BY ts RANGE INTERVAL '4' SECOND PRECEDING) FROM t;
INSERT INTO in_order SELECT id FROM t ORDER BY ts, v;
INSERT INTO windowed
SELECT window_end, id FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY ts, id) AS n
  FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '15' SECOND))
WHERE n <= 20;
INSERT INTO pairs
SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES A.id AS a, B.id AS b PATTERN (A B) DEFINE B AS TRUE);
END;
