-- Without 'table.dml-sync' too, a statement waits for the bounded job that writes its input. A second INSERT adds to a folder.
CREATE TABLE seeds (n INT) WITH ('connector' = 'filesystem', 'path' = 'file://${OUT}/seeds', 'format' = 'json');
CREATE TABLE same_seeds (n INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/seeds/', 'format' = 'json');
CREATE TABLE grown (n INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/grown', 'format' = 'json');
INSERT INTO seeds VALUES (1), (2);
INSERT INTO seeds VALUES (3);
INSERT INTO grown SELECT n * 10 FROM same_seeds;
INSERT INTO seeds SELECT n + 1 FROM grown;
