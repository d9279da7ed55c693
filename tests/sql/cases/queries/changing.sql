-- Filters, projections and UNION ALL of rows that change, beside rows that only append.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE stock (id INT, shelf STRING, kilos INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');
CREATE TABLE heavy (id BIGINT, kilos INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/heavy', 'format' = 'debezium-json');
CREATE TABLE shelves (shelf STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/shelves', 'format' = 'debezium-json');
CREATE TABLE keyed (id BIGINT, shelf STRING, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/keyed', 'format' = 'debezium-json');
EXECUTE STATEMENT SET BEGIN
INSERT INTO heavy
SELECT id, kilos * 2 FROM stock WHERE kilos >= 20
UNION ALL SELECT id + 100, qty FROM sales WHERE id < 5
UNION ALL VALUES (0, 0);
INSERT INTO shelves SELECT shelf FROM stock;
INSERT INTO keyed SELECT id, LOWER(shelf) FROM stock;
END;
