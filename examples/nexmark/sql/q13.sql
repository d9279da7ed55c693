-- Bids with a value from a bounded table. Flink looks up in no such table.
CREATE TABLE side (id BIGINT, label AS CAST(id AS STRING))
WITH ('connector' = 'datagen', 'fields.id.kind' = 'sequence', 'fields.id.start' = '0', 'fields.id.end' = '9999', 'rows-per-second' = '1000000000');

CREATE VIEW clocked AS SELECT *, PROCTIME() AS seen FROM bids;

CREATE TABLE q13 WITH ('connector' = 'blackhole') AS
SELECT b.auction, b.bidder, b.price, b.ts, s.label
FROM clocked b JOIN side FOR SYSTEM_TIME AS OF b.seen s ON s.id = MOD(b.auction, 10000);
