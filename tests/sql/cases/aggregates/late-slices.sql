-- Rows far out of order count in those of their windows that are still open.
SET 'parallelism.default' = '1';
CREATE TABLE unruly (
  id INT, k STRING, v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/unruly.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE tumbled (k STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tumbled', 'format' = 'json');
CREATE TABLE hopped (k STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');
CREATE TABLE cumulated (k STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cumulated', 'format' = 'json');
CREATE TABLE given (s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, last_time TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/given', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO tumbled
SELECT k, window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM TUMBLE(TABLE unruly, DESCRIPTOR(ts), INTERVAL '1' MINUTE, INTERVAL '-10' SECOND) GROUP BY k, window_start, window_end;
INSERT INTO hopped
SELECT k, window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM HOP(TABLE unruly, DESCRIPTOR(ts), INTERVAL '40' SECOND, INTERVAL '2' MINUTE, INTERVAL '5' SECOND) GROUP BY k, window_start, window_end;
INSERT INTO cumulated
SELECT k, window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM CUMULATE(TABLE unruly, DESCRIPTOR(ts), INTERVAL '1' MINUTE, INTERVAL '4' MINUTE) GROUP BY k, window_start, window_end;
INSERT INTO given
SELECT window_start, window_end, COUNT(*), MAX(window_time)
FROM HOP(TABLE unruly, DESCRIPTOR(ts), INTERVAL '1' MINUTE, INTERVAL '2' MINUTE) GROUP BY window_start, window_end;
END;
