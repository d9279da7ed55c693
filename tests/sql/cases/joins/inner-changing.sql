-- Inner and semi joins of rows that change.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cl.jsonl', 'format' = 'debezium-json');
CREATE TABLE r (id INT, k BIGINT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cr.jsonl', 'format' = 'debezium-json');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'on', l.id, r.id FROM l JOIN r ON l.k = r.k
UNION ALL SELECT 'commas', l.id, m.id FROM l, r, l m WHERE l.k = r.k AND m.id = r.v AND l.v > 1
UNION ALL SELECT 'cross', l.id, r.id FROM l CROSS JOIN r WHERE l.id < 3 AND r.id > 110
UNION ALL SELECT 'or', l.id, r.id FROM l JOIN r ON l.k = r.k AND l.v = 1 OR l.k = r.k AND r.v = 2
UNION ALL SELECT 'or null', l.id, r.id FROM l JOIN r ON l.v = r.v OR l.v IS NULL AND r.v IS NULL WHERE l.id > 9
UNION ALL SELECT 'made inner', l.id, r.id FROM l FULL JOIN r ON l.k = r.k WHERE l.v < r.v
UNION ALL SELECT 'text key', l.id, r.id FROM l JOIN r ON CAST(l.k AS STRING) || 'x' = CAST(r.v AS STRING) || 'x' AND r.id < 105
UNION ALL SELECT 'decimal key', l.id, r.id FROM l JOIN r ON l.k * 1.5 = r.k
UNION ALL SELECT 'in', id, k FROM l WHERE k IN (SELECT k FROM r)
UNION ALL SELECT 'exists', id, k FROM l WHERE EXISTS (SELECT 1 FROM r WHERE r.k = l.k AND r.v > l.v);
