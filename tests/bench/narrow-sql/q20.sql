-- q20 with the columns of the C++ query.
CREATE TABLE q20 WITH ('connector' = 'blackhole') AS
SELECT b.auction, b.bidder, b.price, b.ts, a.itemName, a.seller, a.category
FROM bids b JOIN auctions a ON a.id = b.auction WHERE a.category = 10;
