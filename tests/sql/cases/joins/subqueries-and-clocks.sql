-- Subqueries and the clock in and above outer joins, and the names that a subquery sees.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE TABLE baskets (id INT, tags ARRAY<STRING>)
WITH ('connector' = 'filesystem', 'path' = '${IN}/baskets.jsonl', 'format' = 'json');
CREATE VIEW few AS SELECT * FROM sales WHERE id <= 20;

CREATE TABLE largest (id BIGINT, kind STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/largest', 'format' = 'debezium-json');
CREATE TABLE stamped (id BIGINT, kind STRING, past BOOLEAN)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/stamped', 'format' = 'debezium-json');
CREATE TABLE long_paid (id BIGINT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/long_paid', 'format' = 'debezium-json');
CREATE TABLE tagged (id INT, tag STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tagged', 'format' = 'debezium-json');
CREATE TABLE hidden_table (id BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hidden_table', 'format' = 'debezium-json');
CREATE TABLE kinds (kind STRING, shop STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/kinds', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO largest
SELECT s.id, p.kind FROM few s LEFT JOIN payments p
  ON s.id = p.sale AND p.amount = (SELECT MAX(amount) FROM payments q WHERE q.sale = s.id);

INSERT INTO stamped
SELECT s.id, p.kind, CURRENT_TIMESTAMP > s.ts FROM few s LEFT JOIN payments p ON s.id = p.sale;

INSERT INTO long_paid
SELECT s.id, p.n FROM few s LEFT JOIN (SELECT sale, COUNT(*) AS n, MAX(ts) AS ts FROM payments GROUP BY sale) p
  ON s.id = p.sale AND p.ts < LOCALTIMESTAMP - INTERVAL '1' DAY;

INSERT INTO tagged
SELECT id, tag FROM baskets LEFT JOIN UNNEST(tags) AS t (tag) ON tag <> 'bag' WHERE id <= 20;

INSERT INTO hidden_table
SELECT amount.id FROM few amount WHERE NOT EXISTS (SELECT 1 FROM payments p WHERE p.sale = amount.id);

INSERT INTO kinds
SELECT x.kind, x.shop FROM few s, LATERAL (SELECT DISTINCT p.kind, s.shop FROM payments p WHERE p.sale = s.id) x;
END;
