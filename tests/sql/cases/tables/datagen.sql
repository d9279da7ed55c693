-- The shortest sequence ends the table. Random values keep to their bounds.
CREATE TABLE made (
  n INT, word STRING, big BIGINT, half DOUBLE, seven TINYINT, fixed DOUBLE, price DECIMAL(5, 2), never STRING,
  letters VARCHAR(6), few STRING, box ROW<size INT, tags ARRAY<SMALLINT>>, pairs MAP<INT, BIGINT>, `at` TIMESTAMP(3), flag BOOLEAN
) WITH (
  'connector' = 'datagen', 'number-of-rows' = '100',
  'fields.n.kind' = 'sequence', 'fields.n.start' = '-3', 'fields.n.end' = '36',
  'fields.word.kind' = 'sequence', 'fields.word.start' = '1', 'fields.word.end' = '40',
  'fields.big.kind' = 'sequence', 'fields.big.start' = '5000000000', 'fields.big.end' = '5000000039',
  'fields.half.kind' = 'sequence', 'fields.half.start' = '1', 'fields.half.end' = '40',
  'fields.seven.min' = '7', 'fields.seven.max' = '7', 'fields.fixed.min' = '-2.5', 'fields.fixed.max' = '-2',
  'fields.price.min' = '1', 'fields.price.max' = '3', 'fields.never.null-rate' = '1', 'fields.few.length' = '4', 'fields.few.var-len' = 'true',
  'fields.box.size.min' = '1', 'fields.box.size.max' = '1', 'fields.box.tags.element.min' = '2', 'fields.box.tags.element.max' = '2',
  'fields.pairs.key.min' = '5', 'fields.pairs.key.max' = '5', 'fields.pairs.value.min' = '6', 'fields.pairs.value.max' = '7',
  'fields.at.max-past' = '1 h');

CREATE TABLE seen WITH ('connector' = 'filesystem', 'path' = '${OUT}/seen', 'format' = 'json') AS
SELECT n, word, big, half, seven, never, box, pairs[5] IN (6, 7) AS five, CARDINALITY(pairs) AS pair_count, CHAR_LENGTH(letters) AS letters,
  fixed BETWEEN -2.5 AND -2 AND price BETWEEN 1 AND 3 AND CHAR_LENGTH(few) BETWEEN 1 AND 4 AND flag IS NOT NULL
    AND `at` > TIMESTAMP '2020-01-01 00:00:00' AS in_bounds
FROM made;
