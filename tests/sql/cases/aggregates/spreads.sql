-- Variances, deviations and percentiles.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE spreads (shop STRING, a INT, b INT, c DECIMAL(38, 6), d DECIMAL(38, 6), e DOUBLE, f DOUBLE, g FLOAT, h BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/spreads', 'format' = 'debezium-json');
CREATE TABLE of_one (id BIGINT, a INT, b INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_one', 'format' = 'debezium-json');
CREATE TABLE percentiles (shop STRING, middle DOUBLE, several ARRAY<DOUBLE>, weighted DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/percentiles', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO spreads
SELECT shop, VAR_POP(qty), STDDEV(qty), VARIANCE(price), STDDEV_POP(price), VAR_SAMP(CAST(price AS DOUBLE)),
  STDDEV_SAMP(CAST(qty AS DOUBLE)), VAR_POP(CAST(qty AS FLOAT)), VAR_POP(id) FILTER (WHERE item = 'rye')
FROM sales GROUP BY shop;
INSERT INTO of_one
SELECT id, VAR_POP(qty), VAR_SAMP(qty) FROM sales WHERE id BETWEEN 6 AND 7 GROUP BY id;
INSERT INTO percentiles
SELECT shop, PERCENTILE(qty, 0.5), PERCENTILE(price, ARRAY[0.0, 0.33, 1.0]), PERCENTILE(price, 0.9, qty) FROM sales GROUP BY shop;
END;
