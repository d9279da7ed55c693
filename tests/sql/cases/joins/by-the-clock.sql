-- An interval join by processing time.
CREATE TABLE l (id INT, k INT, v INT, came AS PROCTIME())
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/l.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE r (id INT, k BIGINT, v INT, came AS PROCTIME())
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/r.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
INSERT INTO found
SELECT 'hour', l.id, r.id FROM l JOIN r ON l.k = r.k AND r.came BETWEEN l.came - INTERVAL '1' HOUR AND l.came + INTERVAL '1' HOUR;
