-- UNNEST of empty and missing lists, of computed ones, twice over, with ordinals, and of rows that change.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE baskets (
  id INT, buyer ROW<town STRING, card ROW<level INT>>, lines ARRAY<ROW<item STRING, qty INT>>,
  tags ARRAY<STRING>, extras MAP<STRING, INT>
) WITH ('connector' = 'filesystem', 'path' = '${IN}/baskets.jsonl', 'format' = 'json');
CREATE TABLE stock (id INT, shelf STRING, kilos INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'filesystem', 'path' = '${IN}/stock.debezium.jsonl', 'format' = 'debezium-json');
CREATE TABLE elements (why STRING, id BIGINT, word STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/elements', 'format' = 'json');
CREATE TABLE changing (id INT, n INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/changing', 'format' = 'debezium-json');
EXECUTE STATEMENT SET BEGIN
INSERT INTO elements
SELECT 'left', id, tag, 0 FROM baskets LEFT JOIN UNNEST(tags) AS t (tag) ON TRUE
UNION ALL SELECT 'left rows', id, item, qty FROM baskets LEFT JOIN UNNEST(lines) AS l ON TRUE
UNION ALL SELECT 'ordinal', id, tag, place FROM baskets CROSS JOIN UNNEST(tags) WITH ORDINALITY AS t (tag, place)
UNION ALL SELECT 'twice', id, tag, qty FROM baskets, UNNEST(tags) AS t (tag), UNNEST(lines) AS l WHERE qty > 1 AND id < 4
UNION ALL SELECT 'computed', id, word, qty FROM sales, UNNEST(ARRAY[shop, item]) AS word WHERE id < 4
UNION ALL SELECT 'alone', 0, 'x', n FROM UNNEST(ARRAY[3, 1, 3]) AS t (n)
UNION ALL SELECT 'map', id, e.`KEY`, e.`VALUE` FROM baskets, UNNEST(extras) AS e;
INSERT INTO changing SELECT id, n FROM stock, UNNEST(ARRAY[kilos, id]) AS t (n) WHERE n <> 3;
END;
