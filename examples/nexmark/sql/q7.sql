-- The highest bids of every ten seconds.
CREATE VIEW highest AS
SELECT window_end, MAX(price) AS price
FROM TABLE(TUMBLE(TABLE bids, DESCRIPTOR(ts), INTERVAL '10' SECOND))
GROUP BY window_start, window_end;

CREATE TABLE q7 WITH ('connector' = 'blackhole') AS
SELECT b.auction, b.bidder, b.price, b.ts, b.extra
FROM bids b JOIN highest h ON b.price = h.price AND b.ts BETWEEN h.window_end - INTERVAL '10' SECOND AND h.window_end;
