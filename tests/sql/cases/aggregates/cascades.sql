-- Windows over the results of windows, and GROUP BY of windows that rows have already.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW fine AS
SELECT window_start AS s, window_end AS e, window_time AS t, shop, SUM(qty) AS qty
FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '2' MINUTE) GROUP BY window_start, window_end, window_time, shop;

CREATE TABLE coarse (s TIMESTAMP(3), e TIMESTAMP(3), qty INT, most INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/coarse', 'format' = 'json');
CREATE TABLE regrouped (s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3), shops BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/regrouped', 'format' = 'json');
CREATE TABLE different (s TIMESTAMP(3), e TIMESTAMP(3), item STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/different', 'format' = 'json');
CREATE TABLE by_bound (e TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_bound', 'format' = 'json');
CREATE TABLE listed (e TIMESTAMP(3), shop STRING, ids STRING, spread DECIMAL(38, 6))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/listed', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO coarse
SELECT window_start, window_end, SUM(qty), MAX(qty) FROM TUMBLE(TABLE fine, DESCRIPTOR(t), INTERVAL '10' MINUTE)
GROUP BY window_start, window_end;
INSERT INTO regrouped
SELECT s, e, t, COUNT(*) FROM fine GROUP BY s, e, t;
INSERT INTO different
SELECT DISTINCT window_start, window_end, item FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE);
INSERT INTO by_bound
SELECT window_end, COUNT(*) FROM HOP(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE, INTERVAL '10' MINUTE)
WHERE ts > window_start + INTERVAL '7' MINUTE GROUP BY window_start, window_end HAVING COUNT(*) > 2;
INSERT INTO listed
SELECT window_end, shop, LISTAGG(CAST(id AS STRING)), VAR_POP(price)
FROM HOP(TABLE sales, DESCRIPTOR(ts), INTERVAL '10' MINUTE, INTERVAL '20' MINUTE) GROUP BY window_start, window_end, shop;
END;
