//! Joins without windows. A side keeps its rows forever unless the join condition bounds their time.

use crate::events::{AUCTION_STRINGS, Auction, Bid, CHANNEL, CITY_AND_STATE, EXTRA, NAME, NO_STRINGS, PERSON_DETAILS, URL};
use crate::output::Output;
use crate::tables::{Table, Tables, waterline};
use crate::time::timestamp_text;
use dbsp::utils::{Tup2, Tup3};
use dbsp::{DBData, OrdIndexedZSet, RootCircuit, Stream};
use serde_json::json;

pub fn q3(tables: &mut Tables, output: &Output) {
    let auctions = tables.auctions(NO_STRINGS).flat_map_index(|auction| (auction.category == 10).then_some((auction.seller, auction.id)));
    let persons = tables.persons(NAME | CITY_AND_STATE);
    let persons = persons.flat_map_index(|person| matches!(&*person.state, "OR" | "ID" | "CA").then(|| (person.id, person.clone())));
    let result = auctions.join(&persons, |_, &id, person| Tup2(id, person.clone()));
    output.write(&result, |Tup2(id, p), ()| json!({"name": p.name, "city": p.city, "state": p.state, "id": id}));
}

/// Joins each auction with the bids that were placed while it was open, for q4, q6 and q9. Of a bid, the state holds its time and `keep`.
/// A bid is discarded when all future auctions open after it, and an auction when all future bids come after its expiry.
pub fn valid_bids<Kept: DBData, K: DBData, V: DBData>(
    auctions: &Table<Auction>,
    bids: &Table<Bid>,
    keep: impl Fn(&Bid) -> Kept + 'static,
    pair: impl Fn(&Auction, i64, &Kept) -> (K, V) + Clone + 'static,
) -> Stream<RootCircuit, OrdIndexedZSet<K, V>> {
    let auctions_by_id = auctions.map_index(|auction| (auction.id, auction.clone()));
    let bids_by_auction = bids.map_index(move |bid| (bid.auction, Tup2(bid.date_time, keep(bid))));
    auctions_by_id.accumulate_integrate_trace_retain_values(&waterline(bids, |bid| bid.date_time), |a, line| a.expires >= *line);
    bids_by_auction.accumulate_integrate_trace_retain_values(&waterline(auctions, |auction| auction.date_time), |b, line| b.0 >= *line);
    auctions_by_id.join_index(&bids_by_auction, move |_, auction, Tup2(time, bid)| {
        (auction.date_time..=auction.expires).contains(time).then(|| pair(auction, *time, bid))
    })
}

pub fn q4(tables: &mut Tables, output: &Output) {
    let (auctions, bids) = (tables.auctions(NO_STRINGS), tables.bids(NO_STRINGS));
    let result = valid_bids(&auctions, &bids, |bid| bid.price, |auction, _, &price| (Tup2(auction.id, auction.category), price))
        .chain_aggregate(|&price, _| price, |highest, &price, _| highest.max(price))
        .map_index(|(&Tup2(_, category), &price)| (category, price))
        .aggregate_linear_postprocess(|&price| Tup2(price, 1_i64), |Tup2(sum, count)| sum / count);
    output.write(&result, |category, average| json!({"category": category, "average": average}));
}

/// The side table is complete after the first transaction, so no bid has to be retained.
pub fn q13(tables: &mut Tables, output: &Output) {
    let bids = tables.bids(NO_STRINGS);
    let bids_by_key = bids.map_index(|bid| (bid.auction % 10_000, bid.clone()));
    bids_by_key.accumulate_integrate_trace_retain_keys(&waterline(&bids, |bid| bid.date_time), |_, _| false);
    let labels = tables.side().map_index(|Tup2(id, label)| (*id, label.clone()));
    let result = bids_by_key.join(&labels, |_, bid, label| Tup2(bid.clone(), label.clone()));
    output.write(&result, |Tup2(b, label), ()| {
        json!({"auction": b.auction, "bidder": b.bidder, "price": b.price, "ts": timestamp_text(b.date_time), "label": label})
    });
}

pub fn q20(tables: &mut Tables, output: &Output) {
    let auctions = tables.auctions(AUCTION_STRINGS).flat_map_index(|a| (a.category == 10).then(|| (a.id, a.clone())));
    let bids = tables.bids(CHANNEL | URL | EXTRA).map_index(|bid| (bid.auction, bid.clone()));
    let result = bids.join(&auctions, |_, bid, auction| Tup2(bid.clone(), auction.clone()));
    output.write(&result, |Tup2(b, a), ()| {
        json!({
            "auction": b.auction, "bidder": b.bidder, "price": b.price, "channel": b.channel, "url": b.url,
            "ts": timestamp_text(b.date_time), "extra": b.extra, "itemName": a.item_name, "description": a.description,
            "initialBid": a.initial_bid, "reserve": a.reserve, "auction_ts": timestamp_text(a.date_time),
            "expires": timestamp_text(a.expires), "seller": a.seller, "category": a.category, "auction_extra": a.extra,
        })
    });
}

/// Joins the two small tables first, so that each bid is stored once. The script's order would store it twice.
pub fn q23(tables: &mut Tables, output: &Output) {
    let persons = tables.persons(NAME | CITY_AND_STATE | PERSON_DETAILS).map_index(|person| (person.id, person.clone()));
    let auctions = tables.auctions(AUCTION_STRINGS).map_index(|auction| (auction.seller, auction.clone()));
    let sellers = auctions.join_index(&persons, |&id, auction, person| Some((id, Tup2(auction.clone(), person.clone()))));
    let bids = tables.bids(CHANNEL | URL | EXTRA).map_index(|bid| (bid.bidder, bid.clone()));
    // With the two IDs as the key, sorting the result compares no strings.
    let result = bids.join_index(&sellers, |_, bid, Tup2(auction, person)| {
        Some((Tup2(bid.position, auction.id), Tup3(bid.clone(), auction.clone(), person.clone())))
    });
    output.write(&result, |_, Tup3(b, a, p)| {
        json!({
            "bidder": b.bidder, "price": b.price, "channel": b.channel, "url": b.url, "bid_extra": b.extra, "id": p.id, "name": p.name,
            "emailAddress": p.email_address, "creditCard": p.credit_card, "city": p.city, "state": p.state, "person_extra": p.extra,
            "itemName": a.item_name, "description": a.description, "initialBid": a.initial_bid, "reserve": a.reserve,
            "auction_ts": timestamp_text(a.date_time), "expires": timestamp_text(a.expires), "seller": a.seller, "category": a.category,
            "auction_extra": a.extra,
        })
    });
}
