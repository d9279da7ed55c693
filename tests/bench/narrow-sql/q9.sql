-- q9 with the columns of the C++ query.
CREATE VIEW placed AS
SELECT a.id, a.seller, a.category, b.bidder, b.price, b.ts AS bid_ts, ROW_NUMBER() OVER (PARTITION BY a.id ORDER BY b.price DESC, b.ts) AS place
FROM auctions a JOIN bids b ON b.auction = a.id AND b.ts BETWEEN a.ts AND a.expires;

CREATE TABLE q9 WITH ('connector' = 'blackhole') AS
SELECT id, seller, category, bidder, price, bid_ts FROM placed WHERE place = 1;
