-- The letters of the script's own zone come before those of others.
-- modes: 1
CREATE VIEW texts (s) AS VALUES 'Sat Jul 06 08:00:00 CST 2024', 'Sat Jan 06 08:00:00 PST 2024', 'Sat Jul 06 08:00:00 GMT 2024';
SET 'table.local-time-zone' = 'Asia/Shanghai';
CREATE TABLE shanghai WITH ('connector' = 'filesystem', 'path' = '${OUT}/shanghai', 'format' = 'json')
AS SELECT s, UNIX_TIMESTAMP(s, 'EEE MMM dd HH:mm:ss zzz yyyy') AS seconds FROM texts;
SET 'table.local-time-zone' = 'Europe/London';
CREATE TABLE london WITH ('connector' = 'filesystem', 'path' = '${OUT}/london', 'format' = 'json')
AS SELECT s, UNIX_TIMESTAMP(REPLACE(REPLACE(s, 'PST', 'BST'), 'CST', 'AEST'), 'EEE MMM dd HH:mm:ss zzz yyyy') AS seconds FROM texts;
