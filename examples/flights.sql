-- Where flights are delayed most: the ten airports with the worst mean delay of each day, with their names. flights.cpp is the same job.
--   weir sql examples/flights.sql --DATA examples/data --OUT build/demo
CREATE TABLE flights (
  departure TIMESTAMP(3), origin STRING, destination STRING, delay_minutes INT, distance_miles INT,
  WATERMARK FOR departure AS departure - INTERVAL '1' HOUR
) WITH (
  'connector' = 'filesystem', 'path' = '${DATA}/flights.csv',
  'format' = 'csv', 'csv.header' = 'true', 'csv.timestamp-format.standard' = 'ISO-8601'
);

CREATE TABLE airports (iata STRING, name STRING, city STRING, state STRING, country STRING, latitude DOUBLE, longitude DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${DATA}/airports.csv', 'format' = 'csv', 'csv.header' = 'true');

CREATE VIEW delays AS
SELECT window_start, window_end, origin, AVG(CAST(delay_minutes AS DOUBLE)) AS mean_delay, COUNT(*) AS departures
FROM TABLE(TUMBLE(TABLE flights, DESCRIPTOR(departure), INTERVAL '1' DAY))
GROUP BY window_start, window_end, origin
HAVING COUNT(*) >= 3;

CREATE VIEW worst AS
SELECT *, PROCTIME() AS seen FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY mean_delay DESC, origin) AS place FROM delays
) WHERE place <= 10;

CREATE VIEW named AS
SELECT w.window_end AS day_end, w.place, w.origin AS airport, a.name, a.city, a.state, w.mean_delay, w.departures
FROM worst w LEFT JOIN airports FOR SYSTEM_TIME AS OF w.seen a ON a.iata = w.origin;

CREATE TABLE worst_origins WITH ('connector' = 'filesystem', 'path' = '${OUT}/worst_origins', 'format' = 'csv', 'csv.header' = 'true')
AS SELECT * FROM named;

SELECT * FROM named;
