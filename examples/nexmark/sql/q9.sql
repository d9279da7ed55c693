-- Each auction with its winning bid.
CREATE VIEW placed AS
SELECT a.*, b.auction, b.bidder, b.price, b.ts AS bid_ts, b.extra AS bid_extra,
  ROW_NUMBER() OVER (PARTITION BY a.id ORDER BY b.price DESC, b.ts) AS place
FROM auctions a JOIN bids b ON b.auction = a.id AND b.ts BETWEEN a.ts AND a.expires;

CREATE TABLE q9 WITH ('connector' = 'blackhole') AS
SELECT id, itemName, description, initialBid, reserve, ts, expires, seller, category, extra, auction, bidder, price, bid_ts, bid_extra
FROM placed WHERE place = 1;
