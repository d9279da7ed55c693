SET 'pipeline.global-job-parameters' = '"greeting:hello, dear",other:1';
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3), loud AS shout(item),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE stock (id BIGINT, shelf STRING, kilos INT)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');
