-- The order of joins, and the filters that the planner derives.
CREATE TABLE a (k INT, x INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');
CREATE TABLE b (k INT, x INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');
CREATE TABLE c (k INT, x INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');
CREATE TABLE d (k INT PRIMARY KEY NOT ENFORCED, x INT) WITH ('connector' = 'datagen');

-- A connected order replaces the cross product, also below a left join and in a view with two readers.
EXPLAIN SELECT a.x FROM a, b, c WHERE a.k = c.k AND b.x = c.x;
EXPLAIN SELECT d.x FROM a CROSS JOIN b LEFT JOIN d ON a.x = d.k JOIN c ON a.k = c.k AND b.x = c.x;
CREATE VIEW pairs AS SELECT a.k, b.x FROM a, b;
EXPLAIN SELECT c.x FROM pairs p, c WHERE p.k = c.k AND p.x = c.x UNION ALL SELECT d.x FROM pairs p, d WHERE p.k = d.k AND p.x = d.x;

-- The join of a and c is still a regular join.
EXPLAIN SELECT a.x FROM a, b, c WHERE a.k = c.k AND b.x = c.x AND c.ts BETWEEN a.ts AND a.ts + INTERVAL '1' SECOND;

-- A cross product that cannot be avoided gets a condition. Joins with TTL hints stay as written.
EXPLAIN SELECT a.x FROM a, b, c WHERE a.k = c.k AND b.x < c.x;
EXPLAIN SELECT /*+ STATE_TTL('a' = '1d', 'b' = '2d') */ a.x FROM a, b, c WHERE a.k = c.k AND b.x = c.x;

-- A filter on the unique side would keep the rows of the other side in state.
EXPLAIN SELECT a.x FROM a JOIN d ON a.k = d.k WHERE a.x = 1 AND d.x = 2 OR a.x = 3 AND d.x = 4;

SET 'execution.runtime-mode' = 'batch';
CREATE TABLE facts (item INT, shop INT) WITH ('connector' = 'datagen', 'number-of-rows' = '1000000',
  'fields.item.min' = '1', 'fields.item.max' = '10000', 'fields.shop.min' = '1', 'fields.shop.max' = '100');
CREATE TABLE items (id INT, kind INT) WITH ('connector' = 'datagen',
  'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '10000', 'fields.kind.min' = '1', 'fields.kind.max' = '500');
CREATE TABLE shops (id INT, size INT) WITH ('connector' = 'datagen',
  'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '100', 'fields.size.min' = '1', 'fields.size.max' = '10');

-- The most selective join comes first, and a semi join moves to its table.
EXPLAIN SELECT size FROM shops s, facts f, items i WHERE s.id = f.shop AND f.item = i.id AND kind = 7 AND size > 2;
EXPLAIN SELECT shop FROM facts f, items i WHERE f.item = i.id AND kind IN (SELECT id FROM shops WHERE size = 1);

-- Constants follow equalities, and an equality that all arms have is a key.
EXPLAIN SELECT kind FROM facts f, items i WHERE f.item = i.id AND i.id = 5;
EXPLAIN SELECT kind FROM facts f, items i WHERE f.item = i.id AND kind = 1 AND shop = 2 OR i.id = f.item AND kind = 3 AND shop = 4;

SET 'table.optimizer.join-reorder-enabled' = 'false';
EXPLAIN SELECT size FROM shops s, items i, facts f WHERE s.id = f.shop AND f.item = i.id;
