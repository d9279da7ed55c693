-- The places where functions can be called. "name:" stands for a table that gets the rows of a query.
CREATE VIEW greeted AS SELECT *, greet(shop) AS greeting FROM sales;
scalars: SELECT id, loud, greeting, gross(price) AS g, swap(ROW(item, qty)) AS s, lengths(ARRAY[shop, item]) AS l,
  CASE WHEN qty > 1 THEN inverse(qty - 1) END AS i FROM greeted WHERE shout(item) NOT LIKE 'BUN%';
-- Flink 2.3 turns a NULL number beside an asynchronous call into -1 (AsyncCodeGenerator ignores its null flag), so this query has none.
awaited: SELECT id, remote(id) AS r FROM sales WHERE id < 20;
joined: SELECT a.id AS x, b.id AS y FROM sales a LEFT JOIN sales b ON shout(a.item) = b.loud AND inverse(CAST(a.id + b.id AS INT)) > 4;
laterals: SELECT id, p, n, u FROM sales LEFT JOIN LATERAL TABLE(pieces(item, 'e')) AS t(p, n) ON TRUE, LATERAL TABLE(upto(qty)) AS v(u)
  WHERE id < 20;
grouped: SELECT shout(shop) AS k, weightedavg(id, qty) AS w, spread(id) AS s, sortedlist(DISTINCT qty) AS d, runnerup(id) AS r,
  tally(item) FILTER (WHERE qty > 2) AS t, COUNT(*) AS n FROM sales GROUP BY shout(shop) HAVING spread(id) > 0;
changes: SELECT u, weightedavg(id, kilos) AS w, sortedlist(kilos) AS l, tally(DISTINCT shout(shelf)) AS t
  FROM stock, LATERAL TABLE(upto(kilos / 10)) AS v(u) GROUP BY u;
tumbling: SELECT window_end AS e, spread(id) AS s, sortedlist(qty) AS l
  FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '5' MINUTE)) GROUP BY window_start, window_end;
hopping: SELECT window_end AS e, weightedavg(id, qty) AS w, tally(item) AS t, runnerup(id) AS r
  FROM TABLE(HOP(TABLE sales, DESCRIPTOR(ts), INTERVAL '2' MINUTE, INTERVAL '6' MINUTE)) GROUP BY window_start, window_end;
cumulating: SELECT window_end AS e, weightedavg(DISTINCT id / 3, 1) AS w, sortedlist(id) AS l
  FROM TABLE(CUMULATE(TABLE sales, DESCRIPTOR(ts), INTERVAL '2' MINUTE, INTERVAL '6' MINUTE)) GROUP BY window_start, window_end;
sessions: SELECT SESSION_END(ts, INTERVAL '45' SECOND) AS e, weightedavg(id, qty) AS w, sortedlist(id) AS l, runnerup(id) AS r
  FROM sales GROUP BY SESSION(ts, INTERVAL '45' SECOND);
so_far: SELECT id, spread(id) OVER w AS s, tally(item) OVER w AS t FROM sales WINDOW w AS (PARTITION BY shop ORDER BY ts);
sliding: SELECT id, weightedavg(id, qty) OVER w AS a, sortedlist(id) OVER w AS l
  FROM sales WINDOW w AS (PARTITION BY shop ORDER BY ts ROWS BETWEEN 2 PRECEDING AND CURRENT ROW);
matched: SELECT * FROM sales MATCH_RECOGNIZE (PARTITION BY shop ORDER BY ts MEASURES spread(A.id) AS s, shout(B.item) AS i
  AFTER MATCH SKIP PAST LAST ROW PATTERN (A+ B) DEFINE A AS shout(item) < 'R', B AS shout(item) >= 'R');
