-- Classes of regular expressions, the negated ones above all, on text beyond ASCII.
-- modes: 1
CREATE TABLE texts (id INT, s STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/unicode-classes.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  REGEXP_EXTRACT(s, '^a (\S+) b', 1) AS between_blanks, REGEXP(s, '^\W$') AS one_non_word, REGEXP(s, '^\D{2}') AS two_non_digits,
  REGEXP_REPLACE(s, '\S', '#') AS non_space, REGEXP_REPLACE(s, '\W', '#') AS non_word, REGEXP_REPLACE(s, '\D+?', '#') AS non_digit,
  REGEXP_REPLACE(s, '\H', '#') AS non_horizontal, REGEXP_REPLACE(s, '\V+', '#') AS non_vertical, REGEXP_REPLACE(s, '\h', '#') AS horizontal,
  REGEXP_REPLACE(s, '[\S]', '#') AS in_class, REGEXP_REPLACE(s, '[^\S]', '#') AS in_negated_class,
  REGEXP_REPLACE(s, '[\W&&[^ ]]', '#') AS in_intersection, REGEXP_REPLACE(s, '[a\D]', '#') AS beside_letter,
  REGEXP_REPLACE(s, '(?i)\W', '#') AS ignoring_case, REGEXP_REPLACE(s, '(?U)\W', '#') AS unicode_non_word,
  REGEXP_REPLACE(s, '(?U)\D', '#') AS unicode_non_digit, REGEXP_REPLACE(s, '(?<=\W)\s', '#') AS looking_behind,
  REGEXP_REPLACE(s, '\B\S', '#') AS within_word, REGEXP_REPLACE(s, '\P{Alpha}', '#') AS non_alpha,
  REGEXP_COUNT(s, '\S') AS counted, REGEXP_INSTR(s, '\W') AS first_place, REGEXP_EXTRACT_ALL(s, '(\S+)') AS words,
  STR_TO_MAP(s, '\s', '\W') AS pairs
FROM texts;
