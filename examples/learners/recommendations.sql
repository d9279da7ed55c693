-- What will this visitor click next? 300 visitors click among 200 articles, mostly within one of ten subjects. The learner does not know
-- the subjects. The table shows how often the click was among its ten recommendations; guessing would hit 5 percent.
--   weir sql examples/learners/recommendations.sql
SET 'execution.runtime-mode' = 'batch';
SET 'parallelism.default' = '1';  -- so that the generated clicks are the same in every run

CREATE TABLE visits (n INT, visitor AS RAND_INTEGER(1, 300), whim AS RAND(2000), pick AS RAND_INTEGER(3000000, 200))
WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '0', 'fields.n.end' = '39999', 'rows-per-second' = '1000000');

CREATE VIEW clicks AS SELECT n, visitor, IF(whim < 0.1, pick, visitor % 10 * 20 + pick % 20) AS article FROM visits;

CREATE VIEW recommended AS
SELECT n, ARRAY_CONTAINS(recommended, article) AS hit
FROM MATRIX_FACTORIZATION(TABLE clicks, users => DESCRIPTOR(visitor), items => DESCRIPTOR(article), top_n => 10, rate => 0.05, skip_seen => 0);

SELECT n / 5000 * 5000 AS from_click, CAST(100 * AVG(IF(hit, 1e0, 0e0)) AS DECIMAL(4, 1)) AS hit_percent
FROM recommended
GROUP BY n / 5000 * 5000
ORDER BY from_click;
