CREATE TABLE sales (
  id BIGINT COMMENT 'as the till counts', shop VARCHAR(20), price DECIMAL(8, 2), tags ARRAY<STRING>, ts TIMESTAMP(3),
  `file` STRING METADATA FROM 'file.name' VIRTUAL, twice AS price * 2, arrived AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE, PRIMARY KEY (id) NOT ENFORCED
) COMMENT 'of all shops' PARTITIONED BY (shop) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'json');
CREATE TEMPORARY VIEW dear (which, cost) AS SELECT id, price FROM sales WHERE price > 3 AND NOT shop IN ('a', 'b');
CREATE TABLE stock (item STRING) WITH ('connector' = 'jdbc', 'username' = 'me', 'password' = 'hunter2');
CREATE MATERIALIZED VIEW totals AS SELECT 1 AS n;
CREATE FUNCTION gross(net DECIMAL(8, 2)) AS net * 1.19;
DESCRIBE sales;
DESC dear;
SHOW COLUMNS FROM sales LIKE 't%';
SHOW CREATE TABLE sales;
SHOW CREATE TABLE stock;
SHOW CREATE VIEW dear;
SHOW TABLES;
SHOW TABLES NOT LIKE 's%';
SHOW VIEWS;
SHOW USER FUNCTIONS;
CREATE DATABASE archive;
SHOW DATABASES;
SHOW TABLES FROM archive;
USE archive;
SHOW CURRENT DATABASE;
SHOW CATALOGS;
