-- The same as inequalities.sql, of rows that change.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cl.jsonl', 'format' = 'debezium-json');
CREATE TABLE r (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cr.jsonl', 'format' = 'debezium-json');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'rank', id, (SELECT COUNT(*) FROM r WHERE r.v < l.v) FROM l
UNION ALL SELECT 'with key', id, (SELECT SUM(r.id) FROM r WHERE r.k = l.k AND r.v <> l.v) FROM l
UNION ALL SELECT 'having', id, v FROM l WHERE EXISTS (SELECT k FROM r WHERE r.v >= l.v GROUP BY k HAVING COUNT(*) > 1);
