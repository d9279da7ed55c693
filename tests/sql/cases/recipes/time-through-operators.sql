-- Event time stays usable behind windows, unions, joins, first rows and patterns.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '10' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE TABLE costs (item STRING, cost DECIMAL(6, 2), since TIMESTAMP(3), WATERMARK FOR since AS since - INTERVAL '1' HOUR, PRIMARY KEY (item) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/costs.debezium.jsonl', 'format' = 'debezium-json');

CREATE TABLE two_steps (window_start TIMESTAMP(3), window_end TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/two_steps', 'format' = 'debezium-json');
CREATE TABLE two_group_steps (s TIMESTAMP(3), a BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/two_group_steps', 'format' = 'debezium-json');
CREATE TABLE over_union (window_start TIMESTAMP(3), v DECIMAL(38, 2), d BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/over_union', 'format' = 'debezium-json');
CREATE TABLE over_interval_join (window_end TIMESTAMP(3), shop STRING, a DECIMAL(38, 2))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/over_interval_join', 'format' = 'debezium-json');
CREATE TABLE unpaid (window_start TIMESTAMP(3), unpaid BIGINT, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/unpaid', 'format' = 'debezium-json');
CREATE TABLE margins (window_start TIMESTAMP(3), item STRING, m DECIMAL(38, 2))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/margins', 'format' = 'debezium-json');
CREATE TABLE first_payments (window_start TIMESTAMP(3), a DECIMAL(38, 2))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/first_payments', 'format' = 'debezium-json');
CREATE TABLE rises (window_start TIMESTAMP(3), d INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/rises', 'format' = 'debezium-json');
CREATE TABLE falls (shop STRING, a INT, b INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/falls', 'format' = 'debezium-json');
CREATE TABLE trend (wt TIMESTAMP(3), shop STRING, q INT, p INT, d INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/trend', 'format' = 'debezium-json');
CREATE TABLE last_window (id BIGINT, q INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/last_window', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO two_steps
WITH timed AS (SELECT window_time AS wt, shop, COUNT(*) n
  FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '1' MINUTE))
  GROUP BY window_start, window_end, window_time, shop) SELECT window_start, window_end, SUM(n) n
  FROM TABLE(TUMBLE(TABLE timed, DESCRIPTOR(wt), INTERVAL '5' MINUTES)) GROUP BY window_start, window_end;

INSERT INTO two_group_steps
SELECT TUMBLE_START(rt, INTERVAL '5' MINUTE) s, AVG(n) a
  FROM (SELECT TUMBLE_ROWTIME(ts, INTERVAL '1' MINUTE) rt, COUNT(*) n FROM sales
  GROUP BY TUMBLE(ts, INTERVAL '1' MINUTE), shop) GROUP BY TUMBLE(rt, INTERVAL '5' MINUTE);

INSERT INTO over_union
WITH u AS (SELECT ts, price AS v FROM sales UNION ALL SELECT ts, amount FROM payments)
  SELECT window_start, SUM(v) v, COUNT(DISTINCT v) d
  FROM TABLE(HOP(TABLE u, DESCRIPTOR(ts), INTERVAL '2' MINUTE, INTERVAL '6' MINUTE)) GROUP BY window_start, window_end;

INSERT INTO over_interval_join
WITH j AS (SELECT s.shop, s.ts, p.amount FROM sales s JOIN payments p
  ON s.id = p.sale AND p.ts BETWEEN s.ts AND s.ts + INTERVAL '5' MINUTE) SELECT window_end, shop, SUM(amount) a
  FROM TABLE(CUMULATE(TABLE j, DESCRIPTOR(ts), INTERVAL '5' MINUTE, INTERVAL '20' MINUTE))
  GROUP BY window_start, window_end, shop;

INSERT INTO unpaid
WITH j AS (SELECT s.id, s.ts, p.amount FROM sales s LEFT JOIN payments p
  ON s.id = p.sale AND p.ts BETWEEN s.ts AND s.ts + INTERVAL '1' MINUTE)
  SELECT window_start, COUNT(*) FILTER (WHERE amount IS NULL) unpaid, COUNT(*) n
  FROM TABLE(TUMBLE(TABLE j, DESCRIPTOR(ts), INTERVAL '5' MINUTE)) GROUP BY window_start, window_end;

INSERT INTO margins
WITH timed AS (SELECT s.*, c.cost FROM sales s LEFT JOIN costs FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item)
  SELECT window_start, s.item, SUM(qty * (price - cost)) m
  FROM TABLE(TUMBLE(TABLE timed, DESCRIPTOR(ts), INTERVAL '10' MINUTE)) s GROUP BY window_start, window_end, s.item;

INSERT INTO first_payments
WITH f AS (SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY sale ORDER BY ts) rn FROM payments) WHERE rn = 1)
  SELECT window_start, SUM(amount) a FROM TABLE(TUMBLE(TABLE f, DESCRIPTOR(ts), INTERVAL '5' MINUTES))
  GROUP BY window_start, window_end;

INSERT INTO rises
WITH m AS (SELECT * FROM sales MATCH_RECOGNIZE (PARTITION BY shop ORDER BY ts
  MEASURES MATCH_ROWTIME() AS mt, B.qty - A.qty AS d PATTERN (A B) DEFINE B AS B.qty > A.qty))
  SELECT window_start, SUM(d) d FROM TABLE(TUMBLE(TABLE m, DESCRIPTOR(mt), INTERVAL '10' MINUTE))
  GROUP BY window_start, window_end;

INSERT INTO falls
SELECT * FROM (SELECT window_time wt, shop, SUM(qty) q
  FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '2' MINUTE))
  GROUP BY window_start, window_end, window_time, shop) MATCH_RECOGNIZE (PARTITION BY shop ORDER BY wt
  MEASURES A.q AS a, B.q AS b AFTER MATCH SKIP TO NEXT ROW PATTERN (A B) DEFINE B AS B.q < A.q);

INSERT INTO trend
SELECT wt, shop, q, LAG(q, 1) OVER w p, q - AVG(q) OVER w d FROM (SELECT window_time wt, shop, SUM(qty) q
  FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '2' MINUTE))
  GROUP BY window_start, window_end, window_time, shop) WINDOW w AS (PARTITION BY shop ORDER BY wt);

INSERT INTO last_window
WITH w AS (SELECT window_time wt, shop, SUM(qty) q FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE))
  GROUP BY window_start, window_end, window_time, shop), v AS (SELECT shop, q, wt
  FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY wt DESC) rn FROM w) WHERE rn = 1) SELECT s.id, v.q
  FROM sales s LEFT JOIN v FOR SYSTEM_TIME AS OF s.ts ON s.shop = v.shop;
END;
