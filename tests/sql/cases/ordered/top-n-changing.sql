-- Top-n of rows that change: a row that leaves lets the next one in.
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE stock (id INT, shelf STRING, kilos INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');

CREATE TABLE numbered (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/numbered', 'format' = 'debezium-json');
CREATE TABLE plain (id INT, kilos INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/plain', 'format' = 'debezium-json');
CREATE TABLE heaviest (shelf STRING, kilos INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/heaviest', 'format' = 'debezium-json');
CREATE TABLE totals (k STRING, word STRING, total DECIMAL(38, 2), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/totals', 'format' = 'debezium-json');
CREATE TABLE limited (word STRING, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/limited', 'format' = 'debezium-json');
CREATE TABLE summed (total BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/summed', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO numbered
SELECT id, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY shelf ORDER BY kilos DESC, id) AS n FROM stock) WHERE n <= 2;
INSERT INTO plain SELECT id, kilos FROM (SELECT *, ROW_NUMBER() OVER (ORDER BY kilos, id) AS n FROM stock) WHERE n <= 3;
INSERT INTO heaviest
SELECT shelf, kilos FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY shelf ORDER BY kilos DESC) AS n FROM stock) WHERE n = 1;
INSERT INTO totals
SELECT * FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY total DESC) AS n FROM (SELECT k, word, SUM(price) AS total FROM t GROUP BY k, word))
WHERE n <= 2;
INSERT INTO limited SELECT word, COUNT(*) AS n FROM t GROUP BY word ORDER BY n DESC, word LIMIT 3;
INSERT INTO summed SELECT SUM(id * n) FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY price) AS n FROM t) WHERE n <= 3;
END;
