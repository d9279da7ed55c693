-- What a list, HAVING and ORDER BY may say behind GROUP BY; UNION without ALL.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE baskets (
  id INT, buyer ROW<town STRING, card ROW<level INT>>, lines ARRAY<ROW<item STRING, qty INT>>,
  tags ARRAY<STRING>, extras MAP<STRING, INT>
) WITH ('connector' = 'filesystem', 'path' = '${IN}/baskets.jsonl', 'format' = 'json');
CREATE TABLE groups_of (why STRING, a STRING, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/groups_of', 'format' = 'debezium-json');
INSERT INTO groups_of
SELECT 'within', UPPER(s.shop || item) || '!', MAX(qty) - MIN(qty) + CHAR_LENGTH(shop || s.item) FROM sales s GROUP BY shop || item
UNION ALL SELECT 'having', shop, 1 FROM sales GROUP BY shop HAVING COUNT(*) > 3 AND shop <> 'x' AND SUM(qty) > 0
UNION ALL SELECT 'conjunct', CAST((qty > 3 AND price > 3) AND id > 9 AS STRING), COUNT(*) FROM sales GROUP BY qty > 3 AND price > 3, id > 9
UNION ALL SELECT 'field', buyer.town, COUNT(*) FROM baskets GROUP BY buyer.town
UNION ALL SELECT 'star', * FROM (SELECT * FROM (SELECT shop, customer FROM sales) GROUP BY customer, shop)
UNION ALL SELECT 'union', * FROM (SELECT shop, 1 FROM sales UNION SELECT item, 1 FROM sales UNION VALUES ('rye', 1));
