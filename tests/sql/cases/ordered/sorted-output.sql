-- The order of the rows counts here. PREV and CLASSIFIER are more than Flink has.
SET 'table.dml-sync' = 'true';
CREATE TABLE t (id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL 1 HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');
SELECT ts, v, id FROM t WHERE k = 'b' ORDER BY ts, v DESC;
SELECT word, COUNT(*) AS n FROM t GROUP BY word ORDER BY n DESC, word;
SELECT * FROM t MATCH_RECOGNIZE (
  ORDER BY ts MEASURES A.id AS a, PREV(A.id) AS earlier, COUNT(B.*) AS n, CLASSIFIER() AS ended AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B{,2}?) DEFINE A AS A.v > PREV(A.v) + 4);
