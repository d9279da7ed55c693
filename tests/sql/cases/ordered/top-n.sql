-- Top-n of rows that append. Of equal rows the first to arrive ranks first.
CREATE TABLE t (
  id INT, k STRING, v INT, price DECIMAL(6, 2), word STRING, ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '10' SECOND
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/readings.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE numbered (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/numbered', 'format' = 'debezium-json');
CREATE TABLE plain (id INT, word STRING) WITH ('connector' = 'filesystem', 'path' = '${OUT}/plain', 'format' = 'debezium-json');
CREATE TABLE middle (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/middle', 'format' = 'debezium-json');
CREATE TABLE third (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/third', 'format' = 'debezium-json');
CREATE TABLE best (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/best', 'format' = 'debezium-json');
CREATE TABLE overall (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/overall', 'format' = 'debezium-json');
CREATE TABLE qualified (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/qualified', 'format' = 'debezium-json');
CREATE TABLE limited (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/limited', 'format' = 'debezium-json');
CREATE TABLE paged (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/paged', 'format' = 'debezium-json');
CREATE TABLE soonest (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/soonest', 'format' = 'debezium-json');
CREATE TABLE any_rows (id INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/any_rows', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO numbered SELECT id, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY v DESC) AS n FROM t) WHERE n <= 4;
INSERT INTO plain SELECT id, word FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY word, price DESC) AS n FROM t) WHERE n < 4;
INSERT INTO middle
SELECT id, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY v NULLS LAST) AS n FROM t) WHERE n BETWEEN 2 AND 5 AND id > 9;
INSERT INTO third SELECT id, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY price) AS n FROM t) WHERE n = 3;
INSERT INTO best
SELECT id, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k, MOD(id, 2) ORDER BY v DESC NULLS FIRST) AS n FROM t) WHERE 1 >= n;
INSERT INTO overall SELECT id, n FROM (SELECT *, ROW_NUMBER() OVER (ORDER BY v * price DESC) AS n FROM t) WHERE n <= 5;
INSERT INTO qualified SELECT id FROM t QUALIFY ROW_NUMBER() OVER (PARTITION BY word ORDER BY price) <= 2;
INSERT INTO limited SELECT id FROM t ORDER BY v DESC, word LIMIT 6;
INSERT INTO paged SELECT id FROM t ORDER BY price OFFSET 3 ROWS FETCH NEXT 4 ROWS ONLY;
INSERT INTO soonest SELECT id FROM t ORDER BY ts LIMIT 3;
INSERT INTO any_rows SELECT id FROM t LIMIT 5 OFFSET 2;
END;
