-- A delete ends the version that it names; an update does not. Conditions do not bring older versions back.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE changes (item STRING, cost INT, grade INT, since TIMESTAMP(3), PRIMARY KEY (item) NOT ENFORCED,
  WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.jsonl', 'format' = 'debezium-json');
CREATE TABLE keyed (item STRING, cost INT, grade INT, since TIMESTAMP(3), PRIMARY KEY (item) NOT ENFORCED,
  WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
INSERT INTO found
SELECT 'changes', s.id, c.cost FROM sales s LEFT JOIN changes FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item
UNION ALL SELECT 'appended', s.id, c.cost FROM sales s JOIN keyed FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item
UNION ALL SELECT 'condition', s.id, c.cost FROM sales s LEFT JOIN changes FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item AND c.grade = 1
UNION ALL SELECT 'where', s.id, c.cost FROM sales s JOIN keyed FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item WHERE c.grade = 1
UNION ALL SELECT 'wider key', s.id, c.cost FROM sales s LEFT JOIN keyed FOR SYSTEM_TIME AS OF s.ts c
  ON s.item = c.item AND MOD(s.qty, 2) + 1 = c.grade
UNION ALL SELECT 'windows', MINUTE(TUMBLE_START(s.ts, INTERVAL '10' MINUTE)), SUM(c.cost)
  FROM sales s JOIN keyed FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item GROUP BY TUMBLE(s.ts, INTERVAL '10' MINUTE);
