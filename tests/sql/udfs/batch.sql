rolled: SELECT shop, weightedavg(id, qty) AS w, spread(id) AS s, tally(loud) AS t FROM sales GROUP BY ROLLUP (shop);
nested: SELECT spread(n) AS s, sortedlist(n) AS l FROM (SELECT COUNT(*) AS n FROM sales, LATERAL TABLE(upto(qty)) GROUP BY item);
no_rows: SELECT weightedavg(id, qty) AS w, sortedlist(id) AS l FROM sales WHERE id < 0;
framed: SELECT id, spread(id) OVER (PARTITION BY shop ORDER BY id ROWS BETWEEN 1 PRECEDING AND 2 FOLLOWING) AS s,
  weightedavg(id, qty) OVER (PARTITION BY item) AS w FROM sales;
