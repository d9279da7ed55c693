-- The last row of each key is a versioned table.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE costs (item STRING, cost INT, grade INT, since TIMESTAMP(3), WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW newest AS SELECT item, cost, since
FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY item ORDER BY since DESC) AS n FROM costs) WHERE n = 1;

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
INSERT INTO found
SELECT 'view', s.id, c.cost FROM sales s LEFT JOIN newest FOR SYSTEM_TIME AS OF s.ts c ON s.item = c.item;
