-- Regular expressions for which PCRE2 needs a translation to match as Java 17 does.
CREATE FUNCTION marked(s STRING, p STRING) AS TRANSLATE(REGEXP_REPLACE(TRANSLATE(s, 'RN', U&'\000D\000A'), p, '_'), U&'\000D\000A', 'RN');

SELECT marked('ab、中😀', '[^\W\p{Lu}]'), marked('a 、', '[^\S\p{L}]'), marked('a1中', '[\D\p{Alpha}]');
SELECT marked('aRNbRN', '(?m)^'), marked('aRNbRN', '(?m)$'), marked('aRN', '$'), marked('aRN', '\Z'), marked('', '(?m)^');
SELECT marked('aRNb', '\sb'), marked('aRbNc', '(?dm)$'), marked('ab', '\A?b'), marked('ab', 'a\z*');
SELECT marked('aÄ1', '(?i)\p{Lu}'), marked('aAaa', '(?i:\p{Lu})\p{Lu}'), marked('aA', '(?i)(?-i)\p{Lu}'), marked('aA', '(?i)\P{Ll}');
SELECT marked('$!', '(?U)\p{Punct}'), marked('a b', '(?x)[ a]');
