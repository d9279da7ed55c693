-- Windows of many slices, some of which get rows after their first window.
SET 'parallelism.default' = '1';
CREATE TABLE unruly (
  id INT, k STRING, v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/unruly.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE hopped (s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, ids INT, low INT, top INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO hopped
SELECT window_start, window_end, COUNT(v), SUM(id), MIN(id), MAX(v) FILTER (WHERE k = 'c')
FROM HOP(TABLE unruly, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '5' MINUTE) GROUP BY window_start, window_end;
END;
