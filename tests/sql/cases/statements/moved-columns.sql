-- Columns are moved and renamed, tables replaced, and rare spellings read.
-- modes: 1
CREATE DATABASE other;
ALTER DATABASE other SET ('owner' = 'bakery');
DROP FUNCTION IF EXISTS missing.f;
CREATE FUNCTION f AS 'some.Function' WITH ('size' = '1');

CREATE TABLE moved (b STRING, d INT, CONSTRAINT by_d PRIMARY KEY (d) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/moved', 'format' = 'json');
ALTER TABLE moved RENAME d TO e;
ALTER TABLE moved DROP CONSTRAINT by_d;
ALTER TABLE moved ADD PRIMARY KEY (b, e) NOT ENFORCED;
ALTER TABLE moved DROP CONSTRAINT PK_b_e;
ALTER TABLE moved ADD (a INT FIRST, c STRING AFTER b);
ALTER TABLE moved MODIFY e BIGINT AFTER a;
INSERT INTO moved VALUE (1, 2, _LATIN1'three', _UTF-16LE'four');

CREATE TABLE replaced (old_column INT) WITH ('connector' = 'blackhole');
REPLACE TABLE replaced WITH ('connector' = 'filesystem', 'path' = '${OUT}/replaced', 'format' = 'debezium-json')
AS SELECT n AS U&"gr\00f6\00dfe", COUNT(*) AS times FROM (VALUES 1, 2, 1) AS t (n) GROUP BY ALL n;
