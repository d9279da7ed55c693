-- What each kind of join keeps, and for how long.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE TABLE customers (id INT, name STRING, town STRING, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/customers.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE changes (item STRING, cost INT, grade INT, since TIMESTAMP(3), PRIMARY KEY (item) NOT ENFORCED,
  WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.jsonl', 'format' = 'debezium-json');
CREATE VIEW a AS SELECT * FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE));
CREATE VIEW b AS SELECT * FROM TABLE(TUMBLE(TABLE payments, DESCRIPTOR(ts), INTERVAL '5' MINUTE));

EXPLAIN SELECT s.id, c.name FROM sales s LEFT JOIN customers c ON s.customer = c.id WHERE c.town = 'north' AND s.qty > 1;
EXPLAIN SELECT s.id FROM sales s, payments p WHERE p.sale = s.id AND p.ts BETWEEN s.ts AND s.ts + INTERVAL '2' MINUTE;
EXPLAIN SELECT a.id, b.kind FROM a FULL JOIN b ON a.id = b.sale AND a.window_start = b.window_start AND a.window_end = b.window_end;
EXPLAIN SELECT s.id, c.cost FROM sales s JOIN changes FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item WHERE c.grade = 1;
EXPLAIN SELECT s.id, c.name FROM (SELECT *, PROCTIME() AS seen FROM sales) s JOIN payments p ON p.sale = s.id
JOIN customers FOR SYSTEM_TIME AS OF s.seen c ON s.customer = c.id;
EXPLAIN SELECT id FROM sales WHERE price = (SELECT MAX(amount) FROM payments) AND customer NOT IN (SELECT sale FROM payments);
EXPLAIN SELECT s.id FROM sales s JOIN (SELECT MAX(qty) AS m, window_start, window_end, window_time
  FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE) GROUP BY window_start, window_end, window_time) w
  ON s.qty = w.m WHERE s.ts BETWEEN w.window_end - INTERVAL '5' MINUTE AND w.window_end;
EXPLAIN SELECT /*+ STATE_TTL('s' = '3d', 'p' = '90s') */ s.id FROM sales s JOIN payments p ON p.sale = s.id;
SET 'late-rows' = 'none';
EXPLAIN SELECT s.id FROM sales s JOIN payments p ON p.sale = s.id AND p.ts <= s.ts + INTERVAL '1' HOUR;
