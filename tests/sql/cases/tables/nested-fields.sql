-- Rows of several shapes, of which each INSERT reads other fields.
-- modes: 1 3
CREATE TABLE events (
  kind INT, n INT,
  person ROW<id BIGINT, name STRING, `at` TIMESTAMP(3), home ROW<town STRING, zip INT>>,
  auction ROW<id BIGINT, `at` TIMESTAMP(6), `open` BOOLEAN>,
  bid ROW<price DECIMAL(8, 2), ratio DOUBLE, `at` TIMESTAMP(3), tags ARRAY<STRING>, big BIGINT>
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/events.jsonl', 'format' = 'json');
SET 'table.dml-sync' = 'true';

CREATE TABLE whole WITH ('connector' = 'filesystem', 'path' = '${OUT}/whole', 'format' = 'json') AS SELECT * FROM events;
CREATE TABLE bids WITH ('connector' = 'filesystem', 'path' = '${OUT}/bids', 'format' = 'csv') AS
SELECT n, bid.price, bid.`at`, bid.big FROM events WHERE kind = 2;
CREATE TABLE homes WITH ('connector' = 'filesystem', 'path' = '${OUT}/homes', 'format' = 'json') AS
SELECT n, person.home.zip, person.home, auction IS NULL AS no_auction FROM events WHERE kind < 2;
CREATE TABLE ones WITH ('connector' = 'filesystem', 'path' = '${OUT}/ones', 'format' = 'csv') AS SELECT 1 AS `one` FROM events;
