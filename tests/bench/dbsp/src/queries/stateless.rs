//! Projections and filters of the bids.

use crate::events::{Bid, CHANNEL, EXTRA, NO_STRINGS, URL};
use crate::output::Output;
use crate::tables::Tables;
use crate::text::Text;
use crate::time::{DAY, HOUR, timestamp_text};
use dbsp::utils::{Tup2, Tup3, Tup4};
use serde_json::{Value, json};

pub fn q0(tables: &mut Tables, output: &Output) {
    output.write(
        &tables.bids(EXTRA),
        |b, ()| json!({"auction": b.auction, "bidder": b.bidder, "price": b.price, "ts": timestamp_text(b.date_time), "extra": b.extra}),
    );
}

/// The price of the result is in thousandths.
fn in_euros(bid: &Bid) -> Bid {
    Bid { price: bid.price * 908, ..bid.clone() }
}

fn euro_columns(b: &Bid) -> Value {
    let euros: Value = format!("{}.{:03}", b.price / 1000, b.price % 1000).parse().expect("a decimal is JSON");
    json!({"auction": b.auction, "bidder": b.bidder, "euros": euros, "ts": timestamp_text(b.date_time), "extra": b.extra})
}

pub fn q1(tables: &mut Tables, output: &Output) {
    output.write(&tables.bids(EXTRA).map(in_euros), |bid, ()| euro_columns(&bid));
}

pub fn q2(tables: &mut Tables, output: &Output) {
    let result = tables.bids(NO_STRINGS).flat_map(|bid| (bid.auction % 123 == 0).then_some(Tup2(bid.auction, bid.price)));
    output.write(&result, |Tup2(auction, price), ()| json!({"auction": auction, "price": price}));
}

pub fn q14(tables: &mut Tables, output: &Output) {
    let [day, other, night] = ["dayTime", "otherTime", "nightTime"].map(Text::from);
    let result = tables.bids(EXTRA).flat_map(move |bid| {
        (bid.price * 908 > 1_000_000_000 && bid.price * 908 < 50_000_000_000).then(|| {
            let time_of_day = match bid.date_time % DAY / HOUR {
                8..=18 => &day,
                7 | 19 => &other,
                _ => &night,
            };
            Tup3(in_euros(bid), time_of_day.clone(), bid.extra.bytes().filter(|&letter| letter == b'c').count() as i64)
        })
    });
    output.write(&result, |Tup3(bid, time_of_day, c_count), ()| {
        let mut row = euro_columns(&bid);
        row["time_of_day"] = json!(time_of_day);
        row["c_count"] = json!(c_count);
        row
    });
}

pub fn q21(tables: &mut Tables, output: &Output) {
    let known = [("apple", "0"), ("google", "1"), ("facebook", "2"), ("baidu", "3")].map(|(name, id)| (name, Text::from(id)));
    let result = tables.bids(CHANNEL | URL).flat_map(move |bid| {
        let id = match known.iter().find(|(name, _)| bid.channel.eq_ignore_ascii_case(name)) {
            Some((_, id)) => id.clone(),
            None => bid.url.split('&').find_map(|parameter| parameter.strip_prefix("channel_id="))?.into(),
        };
        Some(Tup2(without_url(bid), id))
    });
    output.write(
        &result,
        |Tup2(b, id), ()| json!({"auction": b.auction, "bidder": b.bidder, "price": b.price, "channel": b.channel, "channel_id": id}),
    );
}

pub fn q22(tables: &mut Tables, output: &Output) {
    let result = tables.bids(CHANNEL | URL).map(|bid| {
        let mut folders = bid.url.split('/').skip(3).map(Text::from);
        Tup4(without_url(bid), folders.next(), folders.next(), folders.next())
    });
    output.write(&result, |Tup4(b, dir1, dir2, dir3), ()| {
        json!({"auction": b.auction, "bidder": b.bidder, "price": b.price, "channel": b.channel, "dir1": dir1, "dir2": dir2, "dir3": dir3})
    });
}

fn without_url(bid: &Bid) -> Bid {
    Bid { channel: bid.channel.clone(), url: Text::default(), extra: Text::default(), ..*bid }
}
