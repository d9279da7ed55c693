-- Rows far out of order join, bridge and begin sessions, unless these would be over already.
SET 'parallelism.default' = '1';
CREATE TABLE unruly (
  id INT, k STRING, v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/unruly.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE keyed (k STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/keyed', 'format' = 'json');
CREATE TABLE of_all (s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_all', 'format' = 'json');
CREATE TABLE as_rows (id INT, s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/as_rows', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO keyed
SELECT k, window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM SESSION(TABLE unruly PARTITION BY k, DESCRIPTOR(ts), INTERVAL '30' SECOND) GROUP BY k, window_start, window_end;
INSERT INTO of_all
SELECT window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM SESSION(TABLE unruly, DESCRIPTOR(ts), INTERVAL '15' SECOND) GROUP BY window_start, window_end;
INSERT INTO as_rows
SELECT id, window_start, window_end, window_time FROM SESSION(TABLE unruly PARTITION BY k, DESCRIPTOR(ts), INTERVAL '20' SECOND);
END;
