-- A temporal join goes by the primary key.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE changes (item STRING, cost INT, grade INT, since TIMESTAMP(3), PRIMARY KEY (item) NOT ENFORCED,
  WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.jsonl', 'format' = 'debezium-json');
SELECT s.id FROM sales s JOIN changes FOR SYSTEM_TIME AS OF s.ts c ON s.qty = c.grade;
