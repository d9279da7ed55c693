-- In batch mode a sink that only appends gets the last rows, and no row is late.
SET 'execution.runtime-mode' = 'batch';
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE totals (shop STRING, qty INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/totals', 'format' = 'json');
CREATE TABLE counted (window_end TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/counted', 'format' = 'json');
EXECUTE STATEMENT SET BEGIN
INSERT INTO totals SELECT shop, SUM(qty) FROM sales GROUP BY shop;
INSERT INTO counted
SELECT window_end, COUNT(*) FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '10' SECOND)) GROUP BY window_start, window_end;
END;
