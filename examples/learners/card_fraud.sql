-- Is this payment a fraud? Half way through, the thieves change from large payments far from home to small ones at night. The table shows
-- the accuracy of two trees: one keeps everything it has learned, and the other is reset when its error rate rises.
--   weir sql examples/learners/card_fraud.sql
SET 'execution.runtime-mode' = 'batch';
SET 'parallelism.default' = '1';  -- so that the generated payments are the same in every run

CREATE TABLE payments (n INT, amount AS 500 * RAND(1), km_from_home AS 1000 * RAND(2000), hour_of_day AS 24 * RAND(3000000))
WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '0', 'fields.n.end' = '59999', 'rows-per-second' = '1000000');

CREATE VIEW checked AS
SELECT *, IF(n < 30000, amount > 300 AND km_from_home > 500, amount < 250 AND hour_of_day < 8) AS fraud FROM payments;

CREATE VIEW stubborn AS
SELECT n, amount, km_from_home, hour_of_day, fraud, prediction AS by_stubborn
FROM HOEFFDING_TREE(TABLE checked, DESCRIPTOR(amount, km_from_home, hour_of_day), DESCRIPTOR(fraud));

CREATE VIEW watchful AS
SELECT n, fraud, by_stubborn, prediction AS by_watchful
FROM HOEFFDING_TREE(TABLE stubborn, DESCRIPTOR(amount, km_from_home, hour_of_day), DESCRIPTOR(fraud), restart_on_drift => TRUE);

SELECT
  n / 6000 * 6000 AS from_payment,
  CAST(100 * AVG(IF(by_stubborn = fraud, 1e0, 0e0)) AS DECIMAL(4, 1)) AS stubborn_percent,
  CAST(100 * AVG(IF(by_watchful = fraud, 1e0, 0e0)) AS DECIMAL(4, 1)) AS watchful_percent
FROM watchful
GROUP BY n / 6000 * 6000
ORDER BY from_payment;
