-- Changing rows and nested values go through ranks, joins, subqueries and groups.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '10' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE TABLE customers (id INT, name STRING, town STRING)
WITH ('connector' = 'filesystem', 'path' = '${IN}/customers.csv', 'format' = 'csv');
CREATE TABLE stock (id INT, shelf STRING, kilos INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');
CREATE TABLE baskets (id INT, buyer ROW<town STRING, card ROW<level INT>>, lines ARRAY<ROW<item STRING, qty INT>>, tags ARRAY<STRING>, extras MAP<STRING, INT>)
WITH ('connector' = 'filesystem', 'path' = '${IN}/baskets.jsonl', 'format' = 'json');

CREATE TABLE best_items (shop STRING, item STRING, total DECIMAL(38, 2), rn BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/best_items', 'format' = 'debezium-json');
CREATE TABLE towns (town STRING, a DECIMAL(38, 2), m TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/towns', 'format' = 'debezium-json');
CREATE TABLE ordered_items (id INT, item STRING, qty INT, sid BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/ordered_items', 'format' = 'debezium-json');
CREATE TABLE buyers (buyer ROW<town STRING, card ROW<level INT>>, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/buyers', 'format' = 'debezium-json');
CREATE TABLE baskets_of_towns (id INT, buyer ROW<town STRING, card ROW<level INT>>, lines ARRAY<ROW<item STRING, qty INT>>, tags ARRAY<STRING>, extras MAP<STRING, INT>, name STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/baskets_of_towns', 'format' = 'debezium-json');
CREATE TABLE items_of_shops (shop STRING, x STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/items_of_shops', 'format' = 'debezium-json');
CREATE TABLE heaviest (id INT, shelf STRING, kilos INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/heaviest', 'format' = 'debezium-json');
CREATE TABLE how_often (n BIGINT, c BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/how_often', 'format' = 'debezium-json');
CREATE TABLE null_versions (id BIGINT, newest BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/null_versions', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO best_items
SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY total DESC, item) rn
  FROM (SELECT shop, item, SUM(qty * price) total FROM sales GROUP BY shop, item)) WHERE rn <= 2;

INSERT INTO towns
SELECT c.town, SUM(p.amount) a, MAX(p.ts) m FROM (SELECT *
  FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY sale ORDER BY ts DESC) rn FROM payments) WHERE rn = 1) p JOIN sales s
  ON s.id = p.sale LEFT JOIN customers c ON c.id = s.customer GROUP BY c.town;

INSERT INTO ordered_items
SELECT b.id, l.item, l.qty, s.id sid FROM baskets b CROSS JOIN UNNEST(b.lines) AS l (item, qty) JOIN sales s
  ON s.item = l.item AND s.qty = l.qty;

INSERT INTO buyers
SELECT buyer, COUNT(*) n FROM baskets GROUP BY buyer;

INSERT INTO baskets_of_towns
SELECT b.*, c.name FROM baskets b FULL JOIN customers c ON b.buyer.town = c.town;

INSERT INTO items_of_shops
SELECT shop, x FROM (SELECT shop, ARRAY_AGG(DISTINCT item) c FROM sales GROUP BY shop) CROSS JOIN UNNEST(c) AS t (x);

INSERT INTO heaviest
SELECT * FROM stock a WHERE NOT EXISTS (SELECT 1 FROM stock b WHERE a.shelf = b.shelf AND b.kilos > a.kilos);

INSERT INTO how_often
SELECT n, COUNT(*) c FROM (SELECT customer, COUNT(*) n FROM sales GROUP BY customer) GROUP BY n;

INSERT INTO null_versions
WITH latest AS (SELECT customer, id, ts FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY customer ORDER BY ts DESC) rn
  FROM sales) WHERE rn = 1) SELECT s.id, latest.id AS newest FROM sales s LEFT JOIN latest FOR SYSTEM_TIME AS OF s.ts
  ON s.customer = latest.customer;
END;
