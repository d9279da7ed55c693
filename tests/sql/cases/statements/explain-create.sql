-- The table is not made, so it can be made afterwards.
EXPLAIN CREATE TABLE copied WITH ('connector' = 'print') AS SELECT 1 AS one;
SHOW TABLES;
CREATE TABLE copied WITH ('connector' = 'print') AS SELECT 2 AS two;
