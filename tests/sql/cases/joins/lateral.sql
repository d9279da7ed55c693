-- LATERAL subqueries. As in Flink, an aggregate of no rows gives no row here.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/l.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE r (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/r.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'rows', l.id, x.w FROM l, LATERAL (SELECT v * 10 AS w FROM r WHERE r.k = l.k) x
UNION ALL SELECT 'left', l.id, x.w FROM l LEFT JOIN LATERAL (SELECT COALESCE(v, 0) AS w FROM r WHERE r.k = l.k) x ON TRUE
UNION ALL SELECT 'max', l.id, x.m FROM l, LATERAL (SELECT MAX(v) AS m FROM r WHERE r.k = l.k) x
UNION ALL SELECT 'count', l.id, x.n FROM l, LATERAL (SELECT COUNT(*) AS n FROM r WHERE r.k = l.k) x
UNION ALL SELECT 'left count', l.id, x.n FROM l LEFT JOIN LATERAL (SELECT COUNT(*) AS n FROM r WHERE r.k = l.k) x ON TRUE
UNION ALL SELECT 'on', l.id, x.m FROM l LEFT JOIN LATERAL (SELECT MAX(v) AS m FROM r WHERE r.k = l.k) x ON x.m > l.v
UNION ALL SELECT 'in count', id, v FROM l WHERE v - 1 IN (SELECT COUNT(*) FROM r WHERE r.k = l.k)
UNION ALL SELECT 'not in count', id, v FROM l WHERE v - 1 NOT IN (SELECT COUNT(*) FROM r WHERE r.k = l.k);
