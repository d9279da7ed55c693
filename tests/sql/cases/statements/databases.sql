-- Names in other databases and catalogs; a view keeps the database that it was written in; a temporary table hides a lasting one.
CREATE TABLE found (what STRING, n INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'json');
CREATE VIEW numbers AS SELECT 1 AS n;
CREATE VIEW of_numbers AS SELECT n FROM numbers;
CREATE DATABASE IF NOT EXISTS other COMMENT 'beside the default one';
USE other;
CREATE VIEW numbers AS SELECT 2 AS n;
CREATE CATALOG far WITH ('type' = 'generic_in_memory', 'default-database' = 'home');
USE CATALOG far;
CREATE VIEW numbers AS SELECT 3 AS n;
CREATE TEMPORARY VIEW numbers AS SELECT 4 AS n;
CREATE VIEW IF NOT EXISTS default_catalog.other.numbers AS SELECT 5 AS n;
INSERT INTO default_catalog.default_database.found
SELECT 'hidden', n FROM numbers UNION ALL SELECT 'other', n FROM default_catalog.other.numbers
UNION ALL SELECT 'through a view', n FROM default_catalog.default_database.of_numbers;
DROP TEMPORARY VIEW numbers;
USE CATALOG default_catalog;
ALTER VIEW other.numbers AS SELECT 6 AS n;
ALTER VIEW numbers RENAME TO renamed;
INSERT INTO found SELECT 'no longer hidden', n FROM far.home.numbers UNION ALL SELECT 'altered', n FROM other.numbers
UNION ALL SELECT 'renamed', n FROM renamed;
DROP DATABASE other CASCADE;
DROP VIEW IF EXISTS other.numbers;
