-- Window joins of every kind only append.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE payments (sale BIGINT, kind STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE VIEW a AS SELECT * FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE));
CREATE VIEW b AS SELECT * FROM TABLE(TUMBLE(TABLE payments, DESCRIPTOR(ts), INTERVAL '5' MINUTE));

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
INSERT INTO found
SELECT 'full', a.id, b.sale FROM a FULL JOIN b ON a.customer = b.sale AND a.window_start = b.window_start AND a.window_end = b.window_end
UNION ALL SELECT 'right', a.id, b.sale FROM a RIGHT JOIN b ON a.id = b.sale AND a.price * 4 < b.amount AND a.window_start = b.window_start AND a.window_end = b.window_end
UNION ALL SELECT 'in', id, qty FROM a WHERE id IN (SELECT sale FROM b WHERE a.window_start = b.window_start AND a.window_end = b.window_end)
UNION ALL SELECT 'exists', id, qty FROM a WHERE EXISTS (SELECT * FROM b WHERE b.amount < a.qty AND a.window_start = b.window_start AND a.window_end = b.window_end)
UNION ALL SELECT 'not exists', id, qty FROM a WHERE NOT EXISTS (SELECT * FROM b WHERE b.sale = a.id AND a.window_start = b.window_start AND a.window_end = b.window_end)
UNION ALL SELECT 'not in', id, customer FROM a WHERE customer NOT IN (SELECT sale FROM b WHERE a.window_start = b.window_start AND a.window_end = b.window_end)
UNION ALL SELECT 'counts', a.n, b.n
  FROM (SELECT window_start, window_end, shop, COUNT(*) n FROM a GROUP BY window_start, window_end, shop) a
  LEFT JOIN (SELECT window_start, window_end, COUNT(*) n FROM b GROUP BY window_start, window_end) b ON a.window_start = b.window_start AND a.window_end = b.window_end AND a.n * 3 < b.n
UNION ALL SELECT 'counted after', MINUTE(a.window_end), COUNT(b.sale) FROM a LEFT JOIN b ON a.id = b.sale AND a.window_start = b.window_start AND a.window_end = b.window_end
  GROUP BY a.window_start, a.window_end;
