-- The rows that remain are sent from the middle of a task, where a call cannot wait for room.
SET 'execution.runtime-mode' = 'batch';
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');

CREATE TABLE paid (id BIGINT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/paid', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO paid
SELECT id, n FROM sales JOIN (SELECT sale, COUNT(*) AS n FROM payments GROUP BY sale) ON id = sale;
END;
