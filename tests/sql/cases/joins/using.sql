-- The columns of USING and NATURAL come first, and once.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/l.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE r (id INT, k BIGINT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/r.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW x AS SELECT id AS xid, k FROM l;
CREATE VIEW y AS SELECT k, id AS yid FROM r;

CREATE TABLE found (q STRING, a BIGINT, b BIGINT, c BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'inner', * FROM (SELECT * FROM x JOIN y USING (k))
UNION ALL SELECT 'full', * FROM (SELECT * FROM x FULL JOIN y USING (k))
UNION ALL SELECT 'natural', * FROM (SELECT * FROM x NATURAL RIGHT JOIN y)
UNION ALL SELECT 'sides', k, x.k, y.k FROM x LEFT JOIN y USING (k)
UNION ALL SELECT 'two', k, v, r.id FROM l JOIN r USING (v, k);
