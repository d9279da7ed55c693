-- OVER by a column that is no time: results are corrected.
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE stock (id INT, shelf STRING, kilos INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');

CREATE TABLE so_far (id INT, s INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/so_far', 'format' = 'debezium-json');
CREATE TABLE peers (id INT, s INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/peers', 'format' = 'debezium-json');
CREATE TABLE one_by_one (id INT, s INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/one_by_one', 'format' = 'debezium-json');
CREATE TABLE changing (id INT, s INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/changing', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO so_far SELECT id, SUM(v) OVER w, COUNT(word) OVER w FROM t WINDOW w AS (PARTITION BY k ORDER BY price);
INSERT INTO peers SELECT id, SUM(id) OVER (PARTITION BY k ORDER BY v) FROM t;
INSERT INTO one_by_one SELECT id, SUM(id) OVER (PARTITION BY k ORDER BY v ROWS UNBOUNDED PRECEDING) FROM t;
INSERT INTO changing SELECT id, SUM(kilos) OVER (PARTITION BY shelf ORDER BY id) FROM stock;
END;
