-- A table that is created from a query does not pad the empty string.
-- options: --quiet
CREATE TABLE shown WITH ('connector' = 'print') AS
SELECT '' AS a, ARRAY[''] AS b, MAP['', ''] AS c, ROW('', 1) AS d, x'' AS e, CAST('' AS CHAR(2)) AS f;
