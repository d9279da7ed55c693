-- A filter keeps rows from what would fail for them: in later conjuncts, in the results, and in a query above it.
-- Flink promises no such order, and fails here.
CREATE TABLE v (id INT, i INT, j INT, s STRING, r ROW<a INT, b STRING>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/values.jsonl', 'format' = 'json');

SET 'table.dml-sync' = 'true';
SELECT 'results', id, 12 / j, r.b FROM v WHERE j <> 0;
SELECT 'conjuncts', id, 12 / j, CAST(12 / j AS STRING) FROM v WHERE j <> 0 AND 12 / j > 0;
SELECT 'alternatives', id, CASE WHEN j <> 0 THEN 12 / j END, s FROM v WHERE j = 0 OR 12 / j > 4;
SELECT 'above', id, n, s FROM (SELECT id, 12 / j AS n, s FROM v WHERE j <> 0) WHERE n < 5;
SELECT 'known', id, CASE WHEN j = 0 THEN 1 / j WHEN j = 2 THEN i END, IF(j IS NULL, 'no', 'yes') FROM v WHERE j = 2;
SELECT 'common', id, i, s FROM v WHERE (j > 0 AND i = 7) OR (j > 0 AND s = 'größer');
SELECT 'nobody', id, 1 / 0, s FROM v WHERE id > 9;
