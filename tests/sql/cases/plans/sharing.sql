-- Statements share what is equal, however it is written. No filter goes into what is shared.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE a (shop STRING, n BIGINT) WITH ('connector' = 'print');
CREATE TABLE b (shop STRING, n BIGINT) WITH ('connector' = 'blackhole');
EXPLAIN STATEMENT SET BEGIN
  INSERT INTO a SELECT shop, COUNT(*) FROM sales WHERE qty > 1 GROUP BY shop;
  INSERT INTO b SELECT * FROM (SELECT s.shop AS store, COUNT(*) AS many FROM sales s WHERE s.qty > 1 GROUP BY s.shop) WHERE store <> 'mill';
  INSERT INTO a SELECT item, id FROM sales;
END;
