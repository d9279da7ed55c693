-- What was written to partitions by DATE is read back, also where a filter picks the folder.
SET 'table.dml-sync' = 'true';
CREATE TABLE by_day (id INT, `day` DATE) PARTITIONED BY (`day`) WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_day', 'format' = 'csv');
INSERT INTO by_day VALUES (1, DATE '2025-05-06'), (2, DATE '1969-12-30'), (3, CAST(NULL AS DATE));
SELECT * FROM by_day WHERE `day` = DATE '2025-05-06';
SELECT * FROM by_day WHERE id = 2;
SELECT * FROM by_day WHERE id = 3;
