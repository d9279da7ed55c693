-- Interval joins only append, and keep their time attributes.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
INSERT INTO found
SELECT 'commas', s.id, p.sale FROM sales s, payments p WHERE p.sale = s.id AND p.ts > s.ts AND p.ts < s.ts + INTERVAL '2' MINUTE
UNION ALL SELECT 'right', s.id, p.sale FROM sales s RIGHT JOIN payments p
  ON p.sale = s.id AND s.ts BETWEEN p.ts - INTERVAL '1' MINUTE AND p.ts AND p.kind = 'card'
UNION ALL SELECT 'full', s.id, p.sale FROM sales s FULL JOIN payments p
  ON p.sale = s.customer AND p.ts BETWEEN s.ts - INTERVAL '5' MINUTE AND s.ts + INTERVAL '1' MINUTE
UNION ALL SELECT 'same time', s.id, p.sale FROM sales s LEFT JOIN payments p ON p.sale = s.id AND p.ts = s.ts
UNION ALL SELECT 'later', a.id, b.id FROM sales a LEFT JOIN sales b
  ON a.shop = b.shop AND b.ts BETWEEN a.ts + INTERVAL '1' MINUTE AND TIMESTAMPADD(MINUTE, 2, a.ts)
UNION ALL SELECT 'no key', s.id, p.sale FROM sales s LEFT JOIN payments p ON p.ts BETWEEN s.ts AND s.ts + INTERVAL '10' SECOND
UNION ALL SELECT 'empty', s.id, p.sale FROM sales s LEFT JOIN payments p
  ON p.sale = s.id AND p.ts BETWEEN s.ts + INTERVAL '1' MINUTE AND s.ts WHERE s.id < 4
UNION ALL SELECT 'windows', MINUTE(TUMBLE_START(ts, INTERVAL '5' MINUTE)), COUNT(*) FROM (
  SELECT s.ts FROM sales s LEFT JOIN payments p ON p.sale = s.id AND p.ts BETWEEN s.ts AND s.ts + INTERVAL '3' MINUTE
) GROUP BY TUMBLE(ts, INTERVAL '5' MINUTE);
