-- q23 with the columns of the C++ query.
CREATE TABLE q23 WITH ('connector' = 'blackhole') AS
SELECT b.auction AS bid_auction, b.bidder, p.name, b.price, a.id AS auction
FROM bids b JOIN persons p ON p.id = b.bidder JOIN auctions a ON a.seller = b.bidder;
