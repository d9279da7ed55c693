-- A statement that writes a table does not show its rows to the statement before it.
CREATE TABLE seeds (n INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/seeds', 'format' = 'json');
CREATE TABLE copies (n INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/copies', 'format' = 'json');
INSERT INTO seeds VALUES (1), (2);
INSERT INTO copies SELECT n FROM seeds;
INSERT INTO seeds VALUES (3);
