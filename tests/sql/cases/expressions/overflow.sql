-- On request an integer does not wrap around.
SET 'overflow' = 'fail';
CREATE TABLE numbers (id INT, a INT, b INT, m DECIMAL(10, 2), n DECIMAL(6, 3), x DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/numbers.csv', 'format' = 'csv', 'csv.null-literal' = '');
SELECT a + b FROM numbers WHERE id < 3;
SELECT a + b FROM numbers WHERE id >= 3;
