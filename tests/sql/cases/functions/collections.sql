-- Arrays and maps: NULL elements equal each other, and places count from 1.
-- modes: 1
CREATE TABLE collections (id INT, a ARRAY<INT>, b ARRAY<INT>, s ARRAY<STRING>, m MAP<STRING, INT>, n INT, x DOUBLE, t TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${HERE}/collections.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  CARDINALITY(a) AS cardinality_1, CARDINALITY(m) AS cardinality_2, ELEMENT(ARRAY_SLICE(a, 1, 1)) AS element_1,
  ARRAY_MAX(a) AS array_max_1, ARRAY_MIN(s) AS array_min_1, ARRAY_CONTAINS(a, n) AS array_contains_1,
  ARRAY_CONTAINS(s, 'a') AS array_contains_2, ARRAY_CONTAINS(ARRAY[1, 0], id) AS array_contains_3,
  ARRAY_POSITION(a, n) AS array_position_1, ARRAY_POSITION(a, 2) AS array_position_2,
  ARRAY_REMOVE(a, n) AS array_remove_1, ARRAY_APPEND(a, n) AS array_append_1, ARRAY_PREPEND(s, 'first') AS array_prepend_1,
  ARRAY_CONCAT(a, b, ARRAY[9]) AS array_concat_1, ARRAY_DISTINCT(a) AS array_distinct_1, ARRAY_UNION(a, b) AS array_union_1,
  ARRAY_INTERSECT(a, b) AS array_intersect_1, ARRAY_EXCEPT(a, b) AS array_except_1, ARRAY_REVERSE(s) AS array_reverse_1,
  ARRAY_SLICE(a, n) AS array_slice_1, ARRAY_SLICE(a, 2, n) AS array_slice_2, ARRAY_SLICE(a, -9, -2) AS array_slice_3,
  ARRAY_SORT(a) AS array_sort_1, ARRAY_SORT(s, FALSE) AS array_sort_2, ARRAY_SORT(a, TRUE, FALSE) AS array_sort_3,
  ARRAY_SORT(a, FALSE, TRUE) AS array_sort_4, ARRAY_JOIN(s, '+') AS array_join_1, ARRAY_JOIN(s, ', ', '?') AS array_join_2,
  MAP_KEYS(m) AS map_keys_1, MAP_VALUES(m) AS map_values_1, MAP_ENTRIES(m) AS map_entries_1,
  MAP_FROM_ARRAYS(ARRAY['id', 'n'], ARRAY[id, n]) AS map_from_arrays_1, MAP_UNION(m, MAP['k', n, 'z', 0]) AS map_union_1,
  JSON_STRING(a) AS json_string_1, JSON_STRING(m) AS json_string_2, JSON_STRING(x) AS json_string_3, JSON_STRING(t) AS json_string_4,
  JSON_STRING(CAST(n AS DECIMAL(5, 2))) AS json_string_5, JSON_STRING(CAST((n, s) AS ROW<z INT, a ARRAY<STRING>>)) AS json_string_6,
  JSON_OBJECT('n' VALUE n, 'a' VALUE a, KEY 'id' VALUE id > 2) AS json_object_1,
  JSON_OBJECT('n' VALUE n, 't' VALUE t ABSENT ON NULL) AS json_object_2, JSON_OBJECT() AS json_object_3,
  JSON_ARRAY(n, x, 'a"b') AS json_array_1, JSON_ARRAY(n, JSON_ARRAY(1), JSON_OBJECT('k' VALUE 'v'), '[1]' NULL ON NULL) AS json_array_2,
  JSON_OBJECT('raw' VALUE JSON(JSON_STRING(a)), 'text' VALUE JSON_STRING(a)) AS json_object_4
FROM collections;
