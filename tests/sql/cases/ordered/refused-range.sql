-- A distance must fit what rows are sorted by.
CREATE TABLE t (id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');
SELECT SUM(v) OVER (ORDER BY ts RANGE 5 PRECEDING) FROM t;
