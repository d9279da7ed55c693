-- Values as Java shows them, and the four kinds of changes.
-- options: --quiet
CREATE TABLE events (
  n INT, person ROW<id BIGINT, `at` TIMESTAMP(3), home ROW<town STRING, zip INT>>,
  bid ROW<price DECIMAL(8, 2), ratio DOUBLE, `at` TIMESTAMP(3), tags ARRAY<STRING>>
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/events.jsonl', 'format' = 'json');
CREATE TABLE stock (id INT, kilos INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');
SET 'table.dml-sync' = 'true';

CREATE TABLE shown WITH ('connector' = 'print') AS SELECT * FROM events WHERE n < 8;
CREATE TABLE kinds WITH ('connector' = 'print', 'print-identifier' = 'kinds') AS
SELECT TRUE AS a, x'80FF01' AS b, DATE '2025-05-06' AS c, TIME '08:00:00' AS d, TIMESTAMP '2025-05-06 08:00:00' AS e,
  TIMESTAMP '2025-05-06 08:00:01.0001' AS f, CAST(TIMESTAMP '2025-05-06 08:00:00' AS TIMESTAMP_LTZ(3)) AS g, MAP['k', 1.50] AS h,
  CAST(0.00000001 AS DECIMAL(12, 10)) AS i, CAST(100 AS FLOAT) AS j, CAST(0 AS DECIMAL(5, 2)) AS k;
CREATE TABLE changes (id INT, kilos INT) WITH ('connector' = 'print');
INSERT INTO changes SELECT * FROM stock WHERE id < 5;
