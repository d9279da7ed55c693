//! The scripts with ROW_NUMBER. The input is append-only, so a top 1 is a chain aggregate, which stores only the best row of each key.

use super::joins::valid_bids;
use crate::events::{AUCTION_STRINGS, Bid, CHANNEL, EXTRA, NO_STRINGS, URL};
use crate::output::Output;
use crate::tables::Tables;
use crate::time::timestamp_text;
use dbsp::algebra::UnimplementedSemigroup;
use dbsp::operator::Fold;
use dbsp::utils::{Tup2, Tup3};
use dbsp::{DBData, OrdIndexedZSet, RootCircuit, Stream};
use serde_json::{Value, json};
use std::cmp::Reverse;

type Indexed<K, V> = Stream<RootCircuit, OrdIndexedZSet<K, V>>;

fn greatest_by<K: DBData, V: DBData, Order: Ord>(rows: &Indexed<K, V>, order: impl Fn(&V) -> Order + 'static) -> Indexed<K, V> {
    rows.chain_aggregate(|row, _| row.clone(), move |best, row, _| if order(row) > order(&best) { row.clone() } else { best })
}

fn bid_columns(b: &Bid) -> Value {
    json!({
        "auction": b.auction, "bidder": b.bidder, "price": b.price, "channel": b.channel, "url": b.url,
        "ts": timestamp_text(b.date_time), "extra": b.extra,
    })
}

pub fn q6(tables: &mut Tables, output: &Output) {
    let (auctions, bids) = (tables.auctions(NO_STRINGS), tables.bids(NO_STRINGS));
    let placed = valid_bids(
        &auctions,
        &bids,
        |bid| Tup2(bid.price, bid.position),
        |auction, time, &Tup2(price, position)| (Tup2(auction.id, auction.seller), Tup3(price, position, time)),
    );
    // A fold visits a seller's rows in ascending order, here by time and ID.
    let averages = Fold::<_, _, UnimplementedSemigroup<_>, _, _>::with_output(
        Vec::new(),
        |prices: &mut Vec<i64>, &Tup3(_, _, price): &Tup3<i64, i64, i64>, _| prices.push(price),
        |prices: Vec<i64>| {
            let frames = (0..prices.len()).map(|row| &prices[row.saturating_sub(10)..=row]);
            frames.map(|frame| frame.iter().sum::<i64>() / frame.len() as i64).collect::<Vec<_>>()
        },
    );
    let result = greatest_by(&placed, |&Tup3(price, position, _)| (price, Reverse(position)))
        .map_index(|(&Tup2(id, seller), &Tup3(price, _, time))| (seller, Tup3(time, id, price)))
        .aggregate(averages)
        .flat_map(|(&seller, averages)| averages.clone().into_iter().map(move |average| Tup2(seller, average)));
    output.write(&result, |Tup2(seller, average), ()| json!({"seller": seller, "average": average}));
}

pub fn q9(tables: &mut Tables, output: &Output) {
    let (auctions, bids) = (tables.auctions(AUCTION_STRINGS), tables.bids(EXTRA));
    let placed = valid_bids(&auctions, &bids, Bid::clone, |auction, _, bid| (auction.id, Tup2(bid.clone(), auction.clone())));
    let result = greatest_by(&placed, |Tup2(bid, _)| (bid.price, Reverse((bid.date_time, bid.position))));
    output.write(&result, |_, Tup2(b, a)| {
        json!({
            "id": a.id, "itemName": a.item_name, "description": a.description, "initialBid": a.initial_bid, "reserve": a.reserve,
            "ts": timestamp_text(a.date_time), "expires": timestamp_text(a.expires), "seller": a.seller, "category": a.category,
            "extra": a.extra, "auction": b.auction, "bidder": b.bidder, "price": b.price, "bid_ts": timestamp_text(b.date_time),
            "bid_extra": b.extra,
        })
    });
}

pub fn q18(tables: &mut Tables, output: &Output) {
    let bids = tables.bids(CHANNEL | URL | EXTRA).map_index(|bid| (Tup2(bid.auction, bid.bidder), bid.clone()));
    output.write(&greatest_by(&bids, |bid| (bid.date_time, bid.position)), |_, bid| bid_columns(&bid));
}

/// The ten best bids of an auction are one value of a chain aggregate, so the other bids are not stored.
pub fn q19(tables: &mut Tables, output: &Output) {
    let insert = |mut best: Vec<Bid>, bid: &Bid, _| {
        let place = best.partition_point(|other| (other.price, Reverse(other.position)) > (bid.price, Reverse(bid.position)));
        if place < 10 {
            best.truncate(9);
            best.insert(place, bid.clone());
        }
        best
    };
    let result = (tables.bids(CHANNEL | URL | EXTRA).map_index(|bid| (bid.auction, bid.clone())))
        .chain_aggregate(|bid, _| vec![bid.clone()], insert)
        .flat_map_index(|(&auction, best)| (1_i64..).zip(best.clone()).map(move |(place, bid)| (Tup2(auction, place), bid)));
    output.write(&result, |Tup2(_, place), bid| {
        let mut row = bid_columns(&bid);
        row["place"] = json!(place);
        row
    });
}
