-- Bids with their bidder, and the auctions that the bidder sells.
CREATE TABLE q23 WITH ('connector' = 'blackhole') AS
SELECT b.bidder, b.price, b.channel, b.url, b.extra AS bid_extra, p.id, p.name, p.emailAddress, p.creditCard, p.city, p.state,
  p.extra AS person_extra, a.itemName, a.description, a.initialBid, a.reserve, CAST(a.ts AS TIMESTAMP(3)) AS auction_ts, a.expires, a.seller,
  a.category, a.extra AS auction_extra
FROM bids b JOIN persons p ON p.id = b.bidder JOIN auctions a ON a.seller = b.bidder;
