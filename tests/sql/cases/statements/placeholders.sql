-- options: --TABLE "odd name; --" --LEAST -1.5 --WORD "it's" --SUFFIX b
-- A value is a name, a number or a part of a text, never SQL. In a comment ${NOTHING} means nothing.
CREATE VIEW ${TABLE} AS SELECT * FROM (VALUES (-2, 1), (-1, 2)) AS t (n, column_b);
SELECT n, column_${SUFFIX}, 'so ${WORD}', '$${WORD}', '${not a name}' FROM `odd name; --` WHERE n > ${LEAST};
