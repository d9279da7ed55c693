-- A scalar subquery with two rows fails the job.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/l.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE r (id INT, k BIGINT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/r.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE nowhere (id INT, v INT) WITH ('connector' = 'blackhole');
INSERT INTO nowhere SELECT id, (SELECT v FROM r WHERE r.k = l.k) FROM l;
