-- Keeps the sales of each shop in an Iceberg table, and reads the table back. Each run replaces the rows of the run before.
--   weir sql examples/iceberg_upserts.sql --WAREHOUSE /tmp/warehouse
CREATE CATALOG lake WITH ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '${WAREHOUSE}');
CREATE DATABASE IF NOT EXISTS lake.shop;
CREATE TABLE IF NOT EXISTS lake.shop.totals (shop INT PRIMARY KEY NOT ENFORCED, sales BIGINT) PARTITIONED BY (bucket(2, shop));

CREATE TEMPORARY TABLE sales (shop INT)
WITH ('connector' = 'datagen', 'number-of-rows' = '1000', 'fields.shop.min' = '1', 'fields.shop.max' = '3');

INSERT INTO lake.shop.totals SELECT shop, COUNT(*) FROM sales GROUP BY shop;

SELECT * FROM lake.shop.totals;
