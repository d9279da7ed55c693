-- A folder stands for all files below it but the hidden ones, also compressed ones. In the format raw an empty line is a row.
CREATE TABLE lines (line STRING, name STRING METADATA FROM 'file.name')
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/tree', 'format' = 'raw');
CREATE TABLE logs (line BYTES)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/tree', 'format' = 'raw', 'source.path.regex-pattern' = '.*/a/[a-z]*\.log');
CREATE TABLE all_lines (line STRING, name STRING) WITH ('connector' = 'filesystem', 'path' = '${OUT}/all_lines', 'format' = 'json');
CREATE TABLE all_logs (line BYTES) WITH ('connector' = 'filesystem', 'path' = '${OUT}/all_logs', 'format' = 'raw');

EXECUTE STATEMENT SET BEGIN
INSERT INTO all_lines SELECT * FROM lines;
INSERT INTO all_logs SELECT * FROM logs;
END;
