-- Partitions by a DATE outside of the years 0 to 9999 are read back.
SET 'table.dml-sync' = 'true';
CREATE TABLE by_day (id INT, `day` DATE) PARTITIONED BY (`day`) WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_day', 'format' = 'csv');
INSERT INTO by_day VALUES
  (1, TIMESTAMPADD(DAY, -1000000, DATE '1970-01-01')),
  (2, TIMESTAMPADD(DAY, 2932897, DATE '1970-01-01')),
  (3, TIMESTAMPADD(DAY, 20250506, DATE '1970-01-01'));
SELECT id FROM by_day WHERE `day` = TIMESTAMPADD(DAY, -1000000, DATE '1970-01-01');
SELECT id FROM by_day WHERE `day` = TIMESTAMPADD(DAY, 2932897, DATE '1970-01-01');
SELECT id FROM by_day WHERE `day` = TIMESTAMPADD(DAY, 20250506, DATE '1970-01-01');
