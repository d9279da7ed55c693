-- Keys of a MAP that are NULL, plain decimals, and numbers that JSON lacks.
CREATE TABLE sales (id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW odd AS
SELECT id, MAP[CAST(customer AS STRING), qty] AS by_customer, price * 100 AS cents, CAST(qty - 3 AS DOUBLE) / 0 AS endless FROM sales WHERE id < 20;
CREATE TABLE dropped (id BIGINT, by_customer MAP<STRING, INT>, cents DECIMAL(12, 2), endless DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/dropped', 'format' = 'json', 'json.map-null-key.mode' = 'DROP');
CREATE TABLE named WITH ('path' = '${OUT}/named', 'json.map-null-key.mode' = 'LITERAL', 'json.map-null-key.literal' = 'nobody',
  'json.encode.decimal-as-plain-number' = 'true') LIKE dropped;

EXECUTE STATEMENT SET BEGIN
INSERT INTO dropped SELECT * FROM odd;
INSERT INTO named SELECT * FROM odd;
END;
