//! Options for the information that log dates may omit: year, time zone and field order. Shared by
//! all commands that read logs.

use clap::Args;
use host::clock::{self, Clock as _, SystemClock};
use intake::DateOrder;

#[derive(Args, Default)]
pub struct Dates {
    /// Year for syslog dates that lack one [default: the current year, or the previous year if the
    /// date would be in the future]
    #[arg(long)]
    year: Option<i16>,
    /// UTC offset for times that lack one, such as +02:00 or -0500
    #[arg(long, value_name = "OFFSET", default_value = "Z", value_parser = offset)]
    #[arg(allow_hyphen_values = true)]
    timezone: i32,
    /// Field order of dates like 05/12/2026 in tables: dmy or mdy [default: detected from the first
    /// rows]
    #[arg(long, value_name = "ORDER", value_parser = order)]
    date_order: Option<DateOrder>,
}

impl Dates {
    /// Returns the parser options for these date settings.
    pub fn options(&self) -> intake::Options {
        let mut options = intake::Options {
            utc_offset_seconds: self.timezone,
            date_order: self.date_order,
            ..intake::Options::default()
        };
        match self.year {
            Some(year) => options.reference_year = year,
            None => clock::date(&mut options, SystemClock::start().wall()),
        }
        options
    }
}

fn order(text: &str) -> Result<DateOrder, String> {
    DateOrder::parse(text).ok_or_else(|| "dmy (the day first) or mdy (the month first)".to_owned())
}

fn offset(text: &str) -> Result<i32, &'static str> {
    host::timezone::parse_offset(text).ok_or(
        "an offset such as +02:00 or -0500; if daylight saving time begins or ends within the \
         logs, read each part with its own",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offsets_are_read_as_people_write_them() {
        for (text, seconds) in
            [("Z", 0), ("+02:00", 7_200), ("-0530", -19_800), ("+2", 7_200), ("+14:00", 50_400)]
        {
            assert_eq!(offset(text), Ok(seconds), "{text}");
        }
        for text in ["", "2", "+", "+25:00", "+02:60", "Europe/Berlin", "+é1", "+-2"] {
            assert!(offset(text).is_err(), "{text}");
        }
    }
}
