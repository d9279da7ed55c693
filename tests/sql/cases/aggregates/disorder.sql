-- The same rows with a watermark that waits for all of them: sessions merge, and slices come before others.
CREATE TABLE unruly (
  id INT, k STRING, v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '3' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/unruly.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE sessions (k STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/sessions', 'format' = 'json');
CREATE TABLE hopped (s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');
CREATE TABLE cumulated (k STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, d BIGINT, sd INT, top STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cumulated', 'format' = 'json');
CREATE TABLE merged (s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, mean INT, top INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/merged', 'format' = 'json');
CREATE TABLE filtered_sessions (k STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/filtered_sessions', 'format' = 'json');
CREATE TABLE other_keys (v INT, e TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/other_keys', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO sessions
SELECT k, window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM SESSION(TABLE unruly PARTITION BY k, DESCRIPTOR(ts), INTERVAL '25' SECOND) GROUP BY k, window_start, window_end;
INSERT INTO hopped
SELECT window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM HOP(TABLE unruly, DESCRIPTOR(ts), INTERVAL '30' SECOND, INTERVAL '90' SECOND) GROUP BY window_start, window_end;
INSERT INTO cumulated
SELECT k, window_start, window_end, COUNT(*), SUM(id), COUNT(DISTINCT v), AVG(DISTINCT v), MAX(k)
FROM CUMULATE(TABLE unruly, DESCRIPTOR(ts), INTERVAL '2' MINUTE, INTERVAL '6' MINUTE, INTERVAL '1' MINUTE) GROUP BY k, window_start, window_end;
INSERT INTO merged
SELECT window_start, window_end, COUNT(v), AVG(id), MAX(v) FILTER (WHERE k = 'b')
FROM HOP(TABLE unruly, DESCRIPTOR(ts), INTERVAL '5' MINUTE, INTERVAL '10' MINUTE) GROUP BY window_start, window_end;
INSERT INTO filtered_sessions
SELECT k, window_start, window_end, COUNT(*) FROM SESSION(TABLE unruly PARTITION BY k, DESCRIPTOR(ts), INTERVAL '1' MINUTE)
WHERE v > 2 GROUP BY k, window_start, window_end;
INSERT INTO other_keys
SELECT v, window_end, COUNT(*) FROM SESSION(TABLE unruly PARTITION BY k, DESCRIPTOR(ts), INTERVAL '1' MINUTE)
GROUP BY v, window_start, window_end;
END;
