-- The bids of one category, with their auctions.
CREATE TABLE q20 WITH ('connector' = 'blackhole') AS
SELECT b.*, a.itemName, a.description, a.initialBid, a.reserve, a.ts AS auction_ts, a.expires, a.seller, a.category, a.extra AS auction_extra
FROM bids b JOIN auctions a ON a.id = b.auction WHERE a.category = 10;
