//! Timestamps are milliseconds since 1970. In JSON they are written as in `2015-07-15 00:00:00.01`.

use chrono::{DateTime, NaiveDate};

pub const SECOND: i64 = 1000;
pub const MINUTE: i64 = 60 * SECOND;
pub const HOUR: i64 = 60 * MINUTE;
pub const DAY: i64 = 24 * HOUR;

/// The start of the tumbling window of this length that contains the time.
pub fn floor(time: i64, length: i64) -> i64 {
    time - time.rem_euclid(length)
}

pub fn parse(text: &str) -> Option<i64> {
    let number = |from: usize, to: usize| {
        let digits = text.as_bytes().get(from..to)?;
        digits.iter().try_fold(0, |number, digit| digit.is_ascii_digit().then(|| number * 10 + u32::from(digit - b'0')))
    };
    let end = text.len().min(23);
    let millis = if end > 20 { number(20, end)? * 10_u32.pow(23 - end as u32) } else { 0 };
    let date = NaiveDate::from_ymd_opt(number(0, 4)? as i32, number(5, 7)?, number(8, 10)?)?;
    Some(date.and_hms_milli_opt(number(11, 13)?, number(14, 16)?, number(17, 19)?, millis)?.and_utc().timestamp_millis())
}

pub fn timestamp_text(time: i64) -> String {
    let text = DateTime::from_timestamp_millis(time).expect("the time is in range").naive_utc().to_string();
    if text.contains('.') { text.trim_end_matches('0').to_string() } else { text }
}

pub fn day_text(time: i64) -> String {
    timestamp_text(time)[..10].to_string()
}

pub fn minute_text(time: i64) -> String {
    timestamp_text(time)[11..16].to_string()
}
