-- A row that cannot be computed fails the job, with the expression and its values.
CREATE TABLE numbers (id INT, a INT, b INT, m DECIMAL(10, 2), n DECIMAL(6, 3), x DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/numbers.csv', 'format' = 'csv', 'csv.null-literal' = '');
SELECT a / (b - 2) FROM numbers;
