-- The older windows treat late rows as the table functions do.
SET 'parallelism.default' = '1';
CREATE TABLE unruly (
  id INT, k STRING, v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/unruly.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE tumbled (k STRING, e TIMESTAMP(3), n BIGINT, ids INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tumbled', 'format' = 'json');
CREATE TABLE hopped (k STRING, e TIMESTAMP(3), n BIGINT, ids INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');
CREATE TABLE sessions (k STRING, e TIMESTAMP(3), n BIGINT, ids INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/sessions', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO tumbled
SELECT k, TUMBLE_END(ts, INTERVAL '2' MINUTE), COUNT(*), SUM(id) FROM unruly
GROUP BY k, TUMBLE(ts, INTERVAL '2' MINUTE);
INSERT INTO hopped
SELECT k, HOP_END(ts, INTERVAL '40' SECOND, INTERVAL '90' SECOND), COUNT(*), SUM(id) FROM unruly
GROUP BY k, HOP(ts, INTERVAL '40' SECOND, INTERVAL '90' SECOND);
INSERT INTO sessions
SELECT k, SESSION_END(ts, INTERVAL '45' SECOND), COUNT(*), SUM(id) FROM unruly
GROUP BY k, SESSION(ts, INTERVAL '45' SECOND);
END;
