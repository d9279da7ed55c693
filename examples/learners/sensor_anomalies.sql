-- Which readings are odd? Each of five machines has its own temperature, so one that is normal for one machine is a fault in another.
-- Eight readings are faulty. The table has the ten highest scores.
--   weir sql examples/learners/sensor_anomalies.sql
SET 'execution.runtime-mode' = 'batch';
SET 'parallelism.default' = '1';  -- so that the generated readings are the same in every run

CREATE TABLE noise (n INT, heat AS RAND(1) + RAND(2000), shake AS RAND(3000000) + RAND(400000000))
WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '0', 'fields.n.end' = '19999', 'rows-per-second' = '1000000');

CREATE VIEW readings AS
SELECT n, n % 5 AS machine, faulty, 40 + 10 * (n % 5) + 3 * heat + IF(faulty, 10, 0) AS celsius, 2 + shake + IF(faulty, 2, 0) AS vibration
FROM (SELECT *, n % 2401 = 2400 AS faulty FROM noise);

SELECT n, machine, CAST(celsius AS DECIMAL(4, 1)) AS celsius, CAST(vibration AS DECIMAL(3, 1)) AS vibration, ROUND(score, 3) AS score, faulty
FROM HALF_SPACE_TREES(TABLE readings PARTITION BY machine, DESCRIPTOR(celsius, vibration))
WHERE score IS NOT NULL
ORDER BY score DESC, n
LIMIT 10;
