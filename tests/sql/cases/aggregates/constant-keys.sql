-- A number in GROUP BY that is not the position of a possible key is a constant. APPROX_COUNT_DISTINCT is exact.
-- modes: 1 3
SET 'execution.runtime-mode' = 'batch';
CREATE TABLE unruly (id INT, k STRING, v INT, ts TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${HERE}/unruly.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT 7 AS query, COUNT(*) AS n FROM unruly GROUP BY 7
UNION ALL SELECT 2, COUNT(*) FROM unruly GROUP BY 2
UNION ALL SELECT 0, COUNT(*) FROM unruly WHERE id < 0 GROUP BY 0
UNION ALL SELECT 9, COUNT(*) FROM unruly GROUP BY k, 9
UNION ALL SELECT 1, APPROX_COUNT_DISTINCT(k) FROM unruly;
