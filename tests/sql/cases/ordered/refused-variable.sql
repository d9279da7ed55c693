-- A misspelt variable.
CREATE TABLE t (id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');
SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES Dwn.id AS a PATTERN (A Down) DEFINE A AS v > 1);
