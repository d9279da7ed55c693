-- LIKE, SIMILAR TO and regular expressions on non-ASCII text.
-- Row 16 has the line terminators U+0085, U+2028 and U+2029, which are in differences.sql for three of the calls.
-- modes: 1
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  s LIKE '%' || p || '%' AS like_1, s LIKE p || '_%' AS like_2, p LIKE '_' AS like_3, p LIKE '__' AS like_4, s LIKE '_a%' AS like_5,
  s LIKE '%é' AS like_6, s LIKE '%_b_%' AS like_7, s || '%' LIKE '%§%' ESCAPE '§' AS like_8,
  IF(id = 16, '', p) SIMILAR TO '_' AS similar_1, s SIMILAR TO '%[à-ÿ]%' AS similar_2, s SIMILAR TO '(😀|😁)+' AS similar_3,
  s SIMILAR TO '[[:ALPHA:]]+' AS similar_4, s SIMILAR TO '[^a-z]+' AS similar_5,
  REGEXP(s, p) AS regexp_1, REGEXP(s, '^\S+$') AS regexp_2, REGEXP_COUNT(s, p) AS regexp_count_1, REGEXP_COUNT(s, '\X') AS regexp_count_2,
  REGEXP_INSTR(s, p) AS regexp_instr_1, REGEXP_INSTR(s, '\s') AS regexp_instr_2, REGEXP_SUBSTR(s, '\P{ASCII}+') AS regexp_substr_1,
  REGEXP_EXTRACT(s, '^(\S+)\s(\S+)', 2) AS regexp_extract_1, REGEXP_EXTRACT_ALL(s, '(\p{L}+)') AS regexp_extract_all_1,
  REGEXP_REPLACE(s, p, '→') AS regexp_replace_1, REGEXP_REPLACE(IF(id = 16, '', s), '.', '_') AS regexp_replace_2,
  REGEXP_REPLACE(s, '(?s).', '_') AS regexp_replace_3, REGEXP_REPLACE(IF(id = 16, '', s), '(?m)^.|.$', '_') AS regexp_replace_4,
  REGEXP_REPLACE(s, '\R', '_') AS regexp_replace_5,
  REGEXP_REPLACE(s, '\s', '_') AS class_1, REGEXP_REPLACE(s, '\S', '_') AS class_2, REGEXP_REPLACE(s, '\w', '_') AS class_3,
  REGEXP_REPLACE(s, '\W', '_') AS class_4, REGEXP_REPLACE(s, '\d', '_') AS class_5, REGEXP_REPLACE(s, '\D', '_') AS class_6,
  REGEXP_REPLACE(s, '[\W\d]', '_') AS class_7, REGEXP_REPLACE(s, '[^\S ]', '_') AS class_8, REGEXP_REPLACE(s, '\h', '_') AS class_9,
  REGEXP_REPLACE(s, '\v', '_') AS class_10, REGEXP_REPLACE(s, '[😀-😎а-я]', '_') AS class_11,
  REGEXP_REPLACE(s, '\p{Lu}', '_') AS property_1, REGEXP_REPLACE(s, '\p{M}', '_') AS property_2,
  REGEXP_REPLACE(s, '\p{IsHan}', '_') AS property_3, REGEXP_REPLACE(s, '\p{Alpha}', '_') AS property_4,
  REGEXP_REPLACE(s, '\P{Alpha}', '_') AS property_5, REGEXP_REPLACE(s, '\p{IsAlphabetic}', '_') AS property_6,
  REGEXP_REPLACE(s, '\p{javaWhitespace}', '_') AS property_7, REGEXP_REPLACE(s, '\p{javaLowerCase}', '_') AS property_8,
  REGEXP_REPLACE(s, '\p{javaUpperCase}', '_') AS property_9,
  REGEXP_REPLACE(s, '(?U)\w', '_') AS unicode_1, REGEXP_REPLACE(s, '(?U)\s', '_') AS unicode_2,
  REGEXP_REPLACE(s, '(?U)\d', '_') AS unicode_3, REGEXP_REPLACE(s, '(?iu)ä|σ|мир|k', '_') AS unicode_4,
  REGEXP_REPLACE(s, '\b', '|') AS boundary_1,
  STR_TO_MAP(s) AS str_to_map_1, MAP_KEYS(STR_TO_MAP(s, '[ 、]', '[é😀と]')) AS str_to_map_2
FROM texts;
