-- Quotes, escapes, comments, blanks, empty rows, rows with too few and too many fields, and nested values.
CREATE TABLE plain (n INT, s STRING, i INT, a ARRAY<INT>, r ROW<x STRING, y INT>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
CREATE TABLE plain_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/plain', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE plain (EXCLUDING OPTIONS);

CREATE TABLE escaped (n INT, s STRING, i INT, a ARRAY<INT>, r ROW<x STRING, y INT>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true', 'csv.null-literal' = 'n/a', 'csv.allow-comments' = 'true', 'csv.escape-character' = '\');
CREATE TABLE escaped_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/escaped', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE escaped (EXCLUDING OPTIONS);

CREATE TABLE trimmed (n INT, s STRING, i INT, a ARRAY<INT>, r ROW<x STRING, y INT>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true', 'csv.trim-spaces' = 'true', 'csv.empty-string-as-null' = 'true', 'csv.ignore-trailing-unmappable' = 'true');
CREATE TABLE trimmed_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/trimmed', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE trimmed (EXCLUDING OPTIONS);

CREATE TABLE empty_null (n INT, s STRING, i INT, a ARRAY<INT>, r ROW<x STRING, y INT>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true', 'csv.null-literal' = '');
CREATE TABLE empty_null_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/empty_null', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE empty_null (EXCLUDING OPTIONS);

CREATE TABLE unquoted (a STRING, b STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true', 'csv.disable-quote-character' = 'true', 'csv.field-delimiter' = ';');
CREATE TABLE unquoted_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/unquoted', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE unquoted (EXCLUDING OPTIONS);

CREATE TABLE written (n INT, s STRING, i INT, a ARRAY<INT>, r ROW<x STRING, y INT>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true', 'csv.null-literal' = 'n/a');
CREATE TABLE written_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/written', 'format' = 'csv', 'csv.null-literal' = 'none', 'csv.escape-character' = '\', 'csv.array-element-delimiter' = '|')
LIKE written (EXCLUDING OPTIONS);

EXECUTE STATEMENT SET BEGIN
INSERT INTO plain_out SELECT * FROM plain;
INSERT INTO escaped_out SELECT * FROM escaped;
INSERT INTO trimmed_out SELECT * FROM trimmed;
INSERT INTO empty_null_out SELECT * FROM empty_null;
INSERT INTO unquoted_out SELECT * FROM unquoted;
INSERT INTO written_out SELECT * FROM written;
END;
