-- Every two seconds, the auctions with the most bids in the last ten.
CREATE VIEW counts AS
SELECT window_start, window_end, auction, COUNT(*) AS num
FROM TABLE(HOP(TABLE bids, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND))
GROUP BY window_start, window_end, auction;

CREATE VIEW most AS SELECT window_start, window_end, MAX(num) AS num FROM counts GROUP BY window_start, window_end;

CREATE TABLE q5 WITH ('connector' = 'blackhole') AS
SELECT c.auction, c.num
FROM counts c JOIN most m ON c.window_start = m.window_start AND c.window_end = m.window_end AND c.num >= m.num;
