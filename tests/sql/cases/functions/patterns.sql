-- LIKE has no escape character of its own, and regular expressions are Java's: a bad one gives NULL or FALSE.
-- modes: 1
CREATE TABLE patterns (id INT, s STRING, l STRING, r STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/patterns.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  s LIKE l AS like_1, s NOT LIKE '%r%' AS not_1, s LIKE 'a%' AS like_2, s LIKE '%e' AS like_3, s LIKE '%!_f%' ESCAPE '!' AS like_4,
  s LIKE '%b_a%c' AS like_5, s LIKE '' AS like_6,
  s SIMILAR TO '(a|b|c)+' AS similar_1, s SIMILAR TO '%[[:DIGIT:]]{2}%' AS similar_2, s SIMILAR TO '%#%%' ESCAPE '#' AS similar_3,
  s NOT SIMILAR TO '[^0-9]*' AS not_2, s SIMILAR TO 'a_b%' AS similar_4,
  REGEXP(s, r) AS regexp_1, REGEXP_EXTRACT(s, r) AS regexp_extract_1, REGEXP_EXTRACT(s, r, 1) AS regexp_extract_2,
  REGEXP_EXTRACT(s, r, 2) AS regexp_extract_3, REGEXP_SUBSTR(s, r) AS regexp_substr_1, REGEXP_COUNT(s, r) AS regexp_count_1,
  REGEXP_INSTR(s, r) AS regexp_instr_1, REGEXP_REPLACE(s, r, '$0') AS regexp_replace_1, REGEXP_EXTRACT_ALL(s, r) AS regexp_extract_all_1,
  REGEXP_EXTRACT_ALL(s, r, 0) AS regexp_extract_all_2,
  REGEXP_EXTRACT(s, '(&|^)channel_id=([^&]*)', 2) AS regexp_extract_4, REGEXP_REPLACE(s, '\s+|\p{Punct}', '_') AS regexp_replace_2,
  REGEXP_EXTRACT(s, '.rd?e+r') AS regexp_extract_5, REGEXP_EXTRACT(s, '\d+, order') AS regexp_extract_6,
  REGEXP_REPLACE(s, '^.|.$', '') AS regexp_replace_3,
  STR_TO_MAP(s) AS str_to_map_1, MAP_KEYS(STR_TO_MAP(s, '[ &,]', '[=1]')) AS map_keys_1,
  STR_TO_MAP(s, '&', '=')['channel_id'] AS str_to_map_2
FROM patterns;
