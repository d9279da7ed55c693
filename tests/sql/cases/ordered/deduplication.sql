-- A key's first or last row. The first one appends. Of rows with one time, the first to arrive is the first and the last to arrive the
-- last.
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE earliest (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/earliest', 'format' = 'json');
CREATE TABLE latest (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/latest', 'format' = 'debezium-json');
CREATE TABLE first_come (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/first_come', 'format' = 'json');
CREATE TABLE last_come (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/last_come', 'format' = 'debezium-json');
CREATE TABLE of_time (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_time', 'format' = 'debezium-json');
CREATE TABLE per_window (window_end TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/per_window', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO earliest SELECT id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY v ORDER BY ts) AS n FROM t) WHERE n = 1;
INSERT INTO latest SELECT id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY v ORDER BY ts DESC) AS n FROM t) WHERE n = 1;
INSERT INTO first_come SELECT id, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k, word ORDER BY pt) AS n FROM t) WHERE n <= 1;
INSERT INTO last_come SELECT id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k, word ORDER BY pt DESC) AS n FROM t) WHERE n = 1;
INSERT INTO of_time
SELECT id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY MINUTE(ts), SECOND(ts) ORDER BY ts DESC) AS n FROM t) WHERE n = 1;
INSERT INTO per_window
WITH firsts AS (SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k, v ORDER BY ts) AS n FROM t) WHERE n = 1)
SELECT window_end, COUNT(*) FROM TUMBLE(TABLE firsts, DESCRIPTOR(ts), INTERVAL '20' SECOND) GROUP BY window_start, window_end;
END;
