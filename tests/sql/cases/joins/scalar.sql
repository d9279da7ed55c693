-- Subqueries as values.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/l.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE r (id INT, k BIGINT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/r.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'in', id, CAST(k IN (SELECT k FROM r) AS INT) FROM l
UNION ALL SELECT 'in values', id, CAST(k IN (SELECT k FROM r WHERE k > 0) AS INT) FROM l
UNION ALL SELECT 'exists', id, CASE WHEN EXISTS (SELECT 1 FROM r WHERE r.k = l.k) THEN 1 ELSE 0 END FROM l
UNION ALL SELECT 'max', id, (SELECT MAX(v) FROM r WHERE r.k = l.k) FROM l
UNION ALL SELECT 'count', id, (SELECT COUNT(*) FROM r WHERE r.k = l.k) FROM l
UNION ALL SELECT 'count of nothing', id, (SELECT COUNT(*) FROM r WHERE id < 0) FROM l WHERE id < 3
UNION ALL SELECT 'above average', id, v FROM l WHERE v > (SELECT AVG(v) FROM r)
UNION ALL SELECT 'below its own', id, v FROM l WHERE v < (SELECT 2 * MIN(v) FROM r WHERE r.k = l.k)
UNION ALL SELECT 'no partner', id, k FROM l WHERE (SELECT COUNT(*) FROM r WHERE r.k = l.k) = 0
UNION ALL SELECT 'one row', id, (SELECT v FROM r WHERE id = 104) FROM l WHERE id < 4
UNION ALL SELECT 'some', id, v FROM l WHERE v > SOME (SELECT v FROM r)
UNION ALL SELECT 'all', id, v FROM l WHERE v >= ALL (SELECT v FROM r WHERE v < 5);
