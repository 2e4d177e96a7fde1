//! Options for the information that log dates may omit: year, time zone and field order. Shared by
//! all commands that read logs.

use clap::Args;
use host::clock::{self, Clock as _, SystemClock};
use parsers::DateOrder;

#[derive(Args, Default)]
pub struct DateArgs {
    /// Year for syslog dates that lack one [default: the current year, or the previous year if the
    /// date would be in the future]
    #[arg(long)]
    year: Option<i16>,
    /// UTC offset for times that lack one, such as +02:00 or -0500
    #[arg(long, value_name = "OFFSET", default_value = "Z", value_parser = parse_offset)]
    #[arg(allow_hyphen_values = true)]
    timezone: i32,
    /// Field order of dates like 05/12/2026 in tables: dmy or mdy [default: detected from the first
    /// rows]
    #[arg(long, value_name = "ORDER", value_parser = parse_date_order)]
    date_order: Option<DateOrder>,
}

impl DateArgs {
    pub fn options(&self) -> parsers::DecoderOptions {
        let mut options = parsers::DecoderOptions {
            utc_offset_seconds: self.timezone,
            date_order: self.date_order,
            ..parsers::DecoderOptions::default()
        };
        match self.year {
            Some(year) => options.reference_year = year,
            None => clock::set_reference_date(&mut options, SystemClock::start().wall()),
        }
        options
    }
}

fn parse_date_order(text: &str) -> Result<DateOrder, String> {
    DateOrder::parse(text).ok_or_else(|| "expected dmy (day first) or mdy (month first)".to_owned())
}

fn parse_offset(text: &str) -> Result<i32, &'static str> {
    host::timezone::parse_offset(text).ok_or(
        "expected an offset such as +02:00 or -0500; if the logs span a daylight saving change, \
         read each part with its own offset",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_offset_formats_parse() {
        for (text, seconds) in
            [("Z", 0), ("+02:00", 7_200), ("-0530", -19_800), ("+2", 7_200), ("+14:00", 50_400)]
        {
            assert_eq!(parse_offset(text), Ok(seconds), "{text}");
        }
        for text in ["", "2", "+", "+25:00", "+02:60", "Europe/Berlin", "+é1", "+-2"] {
            assert!(parse_offset(text).is_err(), "{text}");
        }
    }
}
