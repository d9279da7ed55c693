-- Will this flight leave more than 15 minutes late? The learner predicts each flight before it sees the label. The table groups the flights
-- by predicted probability, and shows how many of each group were late.
--   weir sql examples/learners/flight_delays.sql --DATA examples/data
SET 'execution.runtime-mode' = 'batch';

CREATE TABLE flights (
  departure TIMESTAMP(3), origin STRING, destination STRING, delay_minutes INT, distance_miles INT,
  WATERMARK FOR departure AS departure - INTERVAL '1' HOUR
) WITH (
  'connector' = 'filesystem', 'path' = '${DATA}/flights.csv',
  'format' = 'csv', 'csv.header' = 'true', 'csv.timestamp-format.standard' = 'ISO-8601'
);

CREATE VIEW predicted AS
SELECT delay_minutes > 15 AS late, probability, LEAST(CAST(10 * probability AS INT), 4) * 10 AS from_percent
FROM LOGISTIC_REGRESSION(
  TABLE flights ORDER BY departure,
  features => DESCRIPTOR(HOUR(departure), distance_miles, origin, destination),
  label => DESCRIPTOR(delay_minutes > 15),
  rate => 0.01, intercept_rate => 0.05);

SELECT
  from_percent,
  COUNT(*) AS flights,
  CAST(100 * AVG(probability) AS DECIMAL(4, 1)) AS predicted_percent,
  CAST(100 * AVG(IF(late, 1e0, 0e0)) AS DECIMAL(4, 1)) AS late_percent
FROM predicted
GROUP BY from_percent
ORDER BY from_percent;
