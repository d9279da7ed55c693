-- A function of the script is written out where it is called, with its arguments cast to the types of its parameters.
CREATE FUNCTION gross(net DECIMAL(10, 2), percent INT) AS net * (100 + percent) / 100;
CREATE FUNCTION half(x DOUBLE) AS x / 2;
CREATE FUNCTION quarter_of(x DOUBLE) AS half(half(x));
CREATE TABLE numbers (id INT, a INT, b INT, m DECIMAL(10, 2), n DECIMAL(6, 3), x DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/numbers.csv', 'format' = 'csv', 'csv.null-literal' = '');
EXPLAIN SELECT gross(m, 19), half(3), quarter_of(a) FROM numbers WHERE NOT (a IN (1, 2) OR m BETWEEN 1 AND 2 + 3 OR x IS NULL);
SELECT id, CAST(gross(m, 19) AS DECIMAL(12, 2)) AS gross, quarter_of(a) AS fourth FROM numbers;
SELECT half(PI), CURRENT_DATABASE();
