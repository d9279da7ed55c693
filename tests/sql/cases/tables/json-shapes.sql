-- Rows that are no JSON are left out, an array gives several, of a repeated member the last counts, and any value is a STRING.
CREATE TABLE doubles (n INT, s STRING, i INT, r ROW<x INT>, a ARRAY<INT>, m MAP<STRING, INT>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.jsonl', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE doubles_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/doubles', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE doubles (EXCLUDING OPTIONS);

CREATE TABLE decimals (n INT, s STRING, i INT, r ROW<x INT>, a ARRAY<INT>, m MAP<STRING, INT>, unused DECIMAL(5, 2))
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/shapes.jsonl', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE decimals_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/decimals', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE decimals (EXCLUDING OPTIONS);

EXECUTE STATEMENT SET BEGIN
INSERT INTO doubles_out SELECT * FROM doubles;
INSERT INTO decimals_out SELECT * FROM decimals;
END;
