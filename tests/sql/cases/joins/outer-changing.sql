-- Outer joins of rows that change.
CREATE TABLE l (id INT, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cl.jsonl', 'format' = 'debezium-json');
CREATE TABLE r (id INT, k BIGINT, v INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/cr.jsonl', 'format' = 'debezium-json');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'left', l.id, r.id FROM l LEFT JOIN r ON l.k = r.k
UNION ALL SELECT 'right', l.id, r.id FROM l RIGHT JOIN r ON l.k = r.k AND l.v < r.v
UNION ALL SELECT 'full', l.id, r.id FROM l FULL JOIN r ON l.k = r.k AND l.v <> 2 AND r.v <> 3
UNION ALL SELECT 'null safe', l.id, r.id FROM l FULL JOIN r ON l.k = r.k AND l.v IS NOT DISTINCT FROM r.v
UNION ALL SELECT 'no key', l.id, r.id FROM l LEFT JOIN r ON l.k > r.k + 1
UNION ALL SELECT 'only keys', l.k, r.k FROM l FULL JOIN r ON l.k + 1 = r.k
UNION ALL SELECT 'filter above', l.id, r.id FROM l LEFT JOIN r ON l.k = r.k WHERE r.id IS NULL AND l.v > 1
UNION ALL SELECT 'three', l.id, m.id FROM l LEFT JOIN r ON l.k = r.k LEFT JOIN l m ON m.id = r.v
UNION ALL SELECT 'groups', x.n, y.n FROM (SELECT k, COUNT(*) n FROM l GROUP BY k) x FULL JOIN (SELECT k, COUNT(*) n FROM r GROUP BY k) y ON x.k = y.k;
