-- Joins and subqueries that cannot run.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE TABLE customers (id INT, name STRING, town STRING)
WITH ('connector' = 'filesystem', 'path' = '${IN}/customers.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE changes (item STRING, cost INT, grade INT, since TIMESTAMP(3), PRIMARY KEY (item) NOT ENFORCED,
  WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.jsonl', 'format' = 'debezium-json');

SELECT s.id FROM sales s LEFT JOIN payments p ON p.sale IN (SELECT id FROM customers c WHERE c.id = s.customer);
SELECT s.id FROM sales s JOIN payments p USING (id);
SELECT s.id FROM sales s RIGHT JOIN changes FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item;
SELECT s.id FROM sales s JOIN changes FOR SYSTEM_TIME AS OF s.ts + INTERVAL '1' HOUR c ON s.item = c.item;
SELECT s.id FROM sales s JOIN payments FOR SYSTEM_TIME AS OF s.ts p ON p.sale = s.id;
SELECT s.id FROM sales s JOIN customers FOR SYSTEM_TIME AS OF s.ts c ON s.customer = c.id;
SELECT s.id FROM sales s JOIN changes FOR SYSTEM_TIME AS OF PROCTIME() c ON s.item = c.item;
SELECT id FROM sales WHERE customer IN (SELECT id, name FROM customers);
SELECT id FROM sales WHERE (id, qty) > SOME (SELECT id, id FROM customers);
