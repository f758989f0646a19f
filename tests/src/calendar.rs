//! Dates for tests on the real clock, where any fixed date would pass one day.

use registry::Timestamp;
use std::time::UNIX_EPOCH;

/// The machine's time.
pub fn now() -> Timestamp {
    let elapsed = UNIX_EPOCH.elapsed().expect("a clock after 1970");
    Timestamp(i64::try_from(elapsed.as_millis()).expect("a time that fits"))
}

/// Today's date in a later year, such as `2028-03-01`. 29 February becomes the 28th if that year has no 29th.
pub fn date_in_years(years: u8) -> String {
    now().plus_years(years).date()
}
