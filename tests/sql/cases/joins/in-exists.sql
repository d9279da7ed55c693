-- IN, NOT IN and EXISTS as filters, with NULLs on both sides.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/l.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE r (id INT, k BIGINT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/r.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'not in', id, k FROM l WHERE k NOT IN (SELECT k FROM r)
UNION ALL SELECT 'not in values', id, k FROM l WHERE k NOT IN (SELECT k FROM r WHERE k IS NOT NULL)
UNION ALL SELECT 'not in nothing', id, k FROM l WHERE k NOT IN (SELECT k FROM r WHERE id < 0)
UNION ALL SELECT 'not in correlated', id, v FROM l WHERE v NOT IN (SELECT v FROM r WHERE r.k = l.k)
UNION ALL SELECT 'in pairs', id, k FROM l WHERE (k, v) IN (SELECT CAST(k AS INT), v FROM r)
UNION ALL SELECT 'not in pairs', id, k FROM l WHERE (k, v) NOT IN (SELECT CAST(k AS INT), v FROM r WHERE k IS NOT NULL)
UNION ALL SELECT 'not exists', id, k FROM l WHERE NOT EXISTS (SELECT * FROM r WHERE r.k = l.k AND r.v >= l.v)
UNION ALL SELECT 'exists at all', id, k FROM l WHERE id < 4 AND EXISTS (SELECT * FROM r WHERE v = 2)
UNION ALL SELECT 'or', id, k FROM l WHERE v = 1 OR k IN (SELECT k FROM r WHERE v > 2)
UNION ALL SELECT 'nested', id, k FROM l WHERE k IN (SELECT k FROM r WHERE v IN (SELECT v FROM l WHERE id > 8))
UNION ALL SELECT 'having', k, COUNT(*) FROM l GROUP BY k HAVING k IN (SELECT k FROM r);
