-- INTERSECT and EXCEPT of rows that change.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cl.jsonl', 'format' = 'debezium-json');
CREATE TABLE r (id INT, k BIGINT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cr.jsonl', 'format' = 'debezium-json');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'intersect', * FROM (SELECT k, v FROM l INTERSECT SELECT k, v FROM r)
UNION ALL SELECT 'except', * FROM (SELECT k, v FROM l EXCEPT SELECT k, v FROM r)
UNION ALL SELECT 'intersect all', * FROM (SELECT v, 0 FROM l INTERSECT ALL SELECT v, 0 FROM r)
UNION ALL SELECT 'except all', * FROM (SELECT v, 0 FROM l EXCEPT ALL SELECT v, 0 FROM r)
UNION ALL SELECT 'three', * FROM (SELECT k, v FROM l EXCEPT SELECT k, v FROM r EXCEPT SELECT v, k FROM l);
