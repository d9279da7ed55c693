-- INSERT casts to the table's types, fills what a list of columns leaves out, and takes constant partitions.
SET 'table.exec.sink.not-null-enforcer' = 'DROP';
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE cut (shop VARCHAR(3), padded CHAR(5), seconds TIMESTAMP(0), price DECIMAL(3, 1), qty BIGINT, share DOUBLE)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cut', 'format' = 'json');
CREATE TABLE required (id BIGINT, customer INT NOT NULL, note STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/required', 'format' = 'json');
CREATE TABLE parted (id BIGINT, twice AS id * 2, year_of INT, shop STRING) PARTITIONED BY (year_of, shop)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/parted', 'format' = 'json');
EXECUTE STATEMENT SET BEGIN
INSERT INTO cut SELECT shop, 'ab', ts, price, qty, price FROM sales WHERE id < 12;
INSERT INTO required (customer, id) SELECT customer, id FROM sales;
INSERT INTO parted PARTITION (year_of = 2025) SELECT id, shop FROM sales WHERE id < 9;
INSERT INTO parted PARTITION (year_of = 1999, shop = 'none') SELECT id FROM sales WHERE id < 3;
END;
