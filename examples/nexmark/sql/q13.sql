-- Bids with a label from a file of lines such as 17,seventeen.
CREATE TABLE side (id BIGINT, label STRING) WITH ('connector.type' = 'filesystem', 'connector.path' = '${SIDE}', 'format.type' = 'csv');

CREATE VIEW clocked AS SELECT *, PROCTIME() AS seen FROM bids;

CREATE TABLE q13 WITH ('connector' = 'blackhole') AS
SELECT b.auction, b.bidder, b.price, b.ts, s.label
FROM clocked b JOIN side FOR SYSTEM_TIME AS OF b.seen s ON s.id = MOD(b.auction, 10000);
