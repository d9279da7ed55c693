-- CAST fails where TRY_CAST gives NULL.
CREATE TABLE numbers (id INT, a INT, b INT, m DECIMAL(10, 2), n DECIMAL(6, 3), x DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/numbers.csv', 'format' = 'csv', 'csv.null-literal' = '');
SELECT CAST(CAST(x AS STRING) AS INT) FROM numbers WHERE id < 3;
SELECT CAST(CAST(x AS STRING) AS INT) FROM numbers WHERE id >= 3;
