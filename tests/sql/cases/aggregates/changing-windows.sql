-- Windows over rows that are updated and deleted. A window whose rows have all gone gives no row.
CREATE TABLE orders (
  id INT, shop STRING, item STRING, qty INT, price DOUBLE, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '5' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/orders.debezium.jsonl', 'format' = 'debezium-json');

CREATE TABLE tumbled (shop STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, qty INT, most INT, items BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tumbled', 'format' = 'json');
CREATE TABLE hopped (shop STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, qty INT, most INT, items BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');
CREATE TABLE cumulated (shop STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, qty INT, most INT, items BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cumulated', 'format' = 'json');
CREATE TABLE sessions (shop STRING, s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT, qty INT, most INT, items BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/sessions', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO tumbled
SELECT shop, window_start, window_end, COUNT(*), SUM(qty), MAX(qty), COUNT(DISTINCT item)
FROM TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '2' MINUTE) GROUP BY shop, window_start, window_end;
INSERT INTO hopped
SELECT shop, window_start, window_end, COUNT(*), SUM(qty), MAX(qty), COUNT(DISTINCT item)
FROM HOP(TABLE orders, DESCRIPTOR(ts), INTERVAL '2' MINUTE, INTERVAL '6' MINUTE) GROUP BY shop, window_start, window_end;
INSERT INTO cumulated
SELECT shop, window_start, window_end, COUNT(*), SUM(qty), MAX(qty), COUNT(DISTINCT item)
FROM CUMULATE(TABLE orders, DESCRIPTOR(ts), INTERVAL '2' MINUTE, INTERVAL '6' MINUTE) GROUP BY shop, window_start, window_end;
INSERT INTO sessions
SELECT shop, window_start, window_end, COUNT(*), SUM(qty), MAX(qty), COUNT(DISTINCT item)
FROM SESSION(TABLE orders PARTITION BY shop, DESCRIPTOR(ts), INTERVAL '1' MINUTE) GROUP BY shop, window_start, window_end;
END;
