-- A GROUP BY is final above a union and a join of windows; and lists in windows that merge.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW w AS SELECT * FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '10' MINUTE);

CREATE TABLE united (e TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/united', 'format' = 'json');
CREATE TABLE joined (e TIMESTAMP(3), shop STRING, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/joined', 'format' = 'json');
CREATE TABLE cumulated (e TIMESTAMP(3), ids STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cumulated', 'format' = 'json');
CREATE TABLE sessions (e TIMESTAMP(3), ids ARRAY<BIGINT>)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/sessions', 'format' = 'json');
CREATE TABLE nothing_but (n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/nothing_but', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO united
SELECT window_end, COUNT(*) FROM (
  SELECT window_start, window_end FROM w WHERE qty > 4 UNION ALL SELECT window_start, window_end FROM w WHERE shop = 'mill')
GROUP BY window_start, window_end;
INSERT INTO joined
SELECT a.window_end, a.shop, COUNT(*) FROM w a JOIN w b ON a.item = b.item AND a.window_start = b.window_start AND a.window_end = b.window_end
GROUP BY a.window_start, a.window_end, a.shop;
INSERT INTO cumulated
SELECT window_end, LISTAGG(CAST(id AS STRING))
FROM CUMULATE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE, INTERVAL '15' MINUTE) GROUP BY window_start, window_end;
INSERT INTO sessions
SELECT window_end, ARRAY_AGG(id) FROM SESSION(TABLE sales, DESCRIPTOR(ts), INTERVAL '90' SECOND) GROUP BY window_start, window_end;
INSERT INTO nothing_but
SELECT COUNT(*) FROM w GROUP BY window_start, window_end;
END;
