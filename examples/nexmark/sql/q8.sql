-- Who joined and sold within the same ten seconds.
CREATE VIEW joined AS
SELECT window_start, window_end, id, name FROM TABLE(TUMBLE(TABLE persons, DESCRIPTOR(ts), INTERVAL '10' SECOND))
GROUP BY window_start, window_end, id, name;

CREATE VIEW sold AS
SELECT window_start, window_end, seller FROM TABLE(TUMBLE(TABLE auctions, DESCRIPTOR(ts), INTERVAL '10' SECOND))
GROUP BY window_start, window_end, seller;

CREATE TABLE q8 WITH ('connector' = 'blackhole') AS
SELECT j.id, j.name, j.window_start AS since
FROM joined j JOIN sold s ON s.seller = j.id AND s.window_start = j.window_start AND s.window_end = j.window_end;
