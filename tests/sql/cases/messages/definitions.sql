CREATE TABLE sales (id INT, shop STRING, ts TIMESTAMP(3)) WITH ('connector' = 'blackhole');
CREATE TABLE sales (id INT);
CREATE TABLE twice (id INT, id BIGINT);
SELECT * FROM twice; -- follows from the error above, and is not told
CREATE TABLE keyed (id INT, PRIMARY KEY (idd) NOT ENFORCED);
CREATE TABLE wide (price DECIMAL(39, 2));
CREATE TABLE copy (shop INT) LIKE sales;
CREATE TABLE other WITH ('connector' = 'print') LIKE sales (INCLUDING OPTIONS);
DROP VIEW sales;
SELECT * FROM sails;
USE nowhere;
CREATE CATALOG lake WITH ('type' = 'hive');
