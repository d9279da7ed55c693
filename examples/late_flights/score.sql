-- Which flights of March will leave late? Two models say how likely it is, and the table sets that beside what happened.
-- examples/late_flights/run trains the models and runs this.
SET 'execution.runtime-mode' = 'batch';

CREATE TABLE flights (departure TIMESTAMP(3), origin STRING, destination STRING, delay_minutes INT, distance_miles INT)
WITH (
  'connector' = 'filesystem', 'path' = '${DATA}/flights.csv',
  'format' = 'csv', 'csv.header' = 'true', 'csv.timestamp-format.standard' = 'ISO-8601'
);

CREATE MODEL trees INPUT (origin STRING, distance_miles FLOAT, hour_of_day FLOAT) OUTPUT (by_trees FLOAT)
WITH ('provider' = 'xgboost', 'path' = '${MODELS}/trees.ubj');

CREATE MODEL linear INPUT (origin STRING, distance_miles FLOAT, hour_of_day FLOAT) OUTPUT (by_linear ARRAY<FLOAT>)
WITH ('provider' = 'onnx', 'path' = '${MODELS}/linear.onnx');

CREATE VIEW march AS SELECT *, HOUR(departure) AS hour_of_day FROM flights WHERE MONTH(departure) = 3;
CREATE VIEW once AS SELECT * FROM ML_PREDICT(TABLE march, MODEL trees, DESCRIPTOR(origin, distance_miles, hour_of_day));
CREATE VIEW twice AS SELECT * FROM ML_PREDICT(TABLE once, MODEL linear, DESCRIPTOR(origin, distance_miles, hour_of_day));

SELECT
  hour_of_day / 3 * 3 AS from_hour,
  COUNT(*) AS flights,
  CAST(100 * AVG(by_trees) AS DECIMAL(4, 1)) AS xgboost_percent,
  CAST(100 * AVG(by_linear[2]) AS DECIMAL(4, 1)) AS onnx_percent,
  CAST(100 * AVG(IF(delay_minutes > 15, 1e0, 0e0)) AS DECIMAL(4, 1)) AS late_percent
FROM twice
GROUP BY hour_of_day / 3 * 3
ORDER BY from_hour;
