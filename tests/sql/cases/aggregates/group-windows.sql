-- The older windows in GROUP BY, whose slide need not divide their size.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE tumbled (shop STRING, s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3), a BIGINT, z STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tumbled', 'format' = 'json');
CREATE TABLE hopped (s TIMESTAMP(3), e TIMESTAMP(3), ids STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');
CREATE TABLE with_gaps (s TIMESTAMP(3), e TIMESTAMP(3), ids STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/with_gaps', 'format' = 'json');
CREATE TABLE of_sessions (e TIMESTAMP(3), sessions BIGINT, longest BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_sessions', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO tumbled
SELECT shop, TUMBLE_START(ts, INTERVAL '10' MINUTE), TUMBLE_END(ts, INTERVAL '10' MINUTE), TUMBLE_ROWTIME(ts, INTERVAL '10' MINUTE),
  FIRST_VALUE(id), LAST_VALUE(item)
FROM sales GROUP BY TUMBLE(ts, INTERVAL '10' MINUTE), shop;
INSERT INTO hopped
SELECT HOP_START(ts, INTERVAL '4' MINUTE, INTERVAL '6' MINUTE), HOP_END(ts, INTERVAL '4' MINUTE, INTERVAL '6' MINUTE), LISTAGG(CAST(id AS STRING))
FROM sales GROUP BY HOP(ts, INTERVAL '4' MINUTE, INTERVAL '6' MINUTE);
INSERT INTO with_gaps
SELECT HOP_START(ts, INTERVAL '6' MINUTE, INTERVAL '4' MINUTE), HOP_END(ts, INTERVAL '6' MINUTE, INTERVAL '4' MINUTE), LISTAGG(CAST(id AS STRING))
FROM sales GROUP BY HOP(ts, INTERVAL '6' MINUTE, INTERVAL '4' MINUTE);
INSERT INTO of_sessions
SELECT TUMBLE_END(t, INTERVAL '15' MINUTE), COUNT(*), MAX(n)
FROM (SELECT SESSION_ROWTIME(ts, INTERVAL '90' SECOND) AS t, COUNT(*) AS n FROM sales GROUP BY shop, SESSION(ts, INTERVAL '90' SECOND))
GROUP BY TUMBLE(t, INTERVAL '15' MINUTE);
END;
