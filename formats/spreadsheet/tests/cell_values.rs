//! Amounts and dates.

use spreadsheet::{DateOrder, parse_amount, parse_table_time, parse_time};

#[test]
fn amounts_with_one_meaning_are_read() {
    let cents: [(i64, &[&str]); 7] = [
        (25_000, &["250", "250.00", "+250,0", " 250.0000 ", "２５０"]),
        (1230, &["12.3", "12,30", "012.30"]),
        (
            125_050,
            &[
                "1250,50",
                "1.250,50",
                "1,250.50",
                "1 250,5",
                "1\u{202f}250,50",
                "1'250.50",
                "1250.500",
                "1.25050E+03",
            ],
        ),
        (123_456_700, &["1,234,567", "1.234.567", "12,34,567.00"]),
        (-500, &["-5", "\u{2212}5.00", "5,00-", "(5.00)", "- 5"]),
        (50, &[".5", "0,500"]),
        (0, &["0", "-0.00"]),
    ];
    for (units, texts) in cents {
        texts.iter().for_each(|text| assert_eq!(parse_amount(text, 2), Ok(units), "{text}"));
    }
    assert_eq!([parse_amount("1200.00", 0), parse_amount("1.250", 3)], [Ok(1200), Ok(1250)]);
}

#[test]
fn other_amounts_are_refused() {
    let invalid = [
        "",
        "-",
        ".",
        "5.",
        "1e3",
        "NaN",
        "--5",
        "(-5)",
        "1,25.00",
        "1.2.3",
        "12 50",
        "1.250.5",
        "1,250 000",
    ];
    let refused = invalid.map(|text| (text, 2, "is not an amount")).into_iter().chain([
        ("1.250", 2, "is ambiguous"),
        ("1,250", 0, "is ambiguous"),
        ("1,250", 3, "is ambiguous"),
        ("250.000", 2, "is ambiguous"),
        ("1.25E+03", 2, "with all its digits"),
        ("0.125", 2, "has more decimals"),
        ("12.5", 0, "has more decimals"),
        ("99999999999999999999", 2, "is too large"),
    ]);
    for (text, decimals, cause) in refused {
        let found = parse_amount(text, decimals).map_err(|error| error.to_string());
        assert!(found.as_ref().is_err_and(|reason| reason.contains(cause)), "{text}: {found:?}");
    }
}

#[test]
fn dates_with_one_meaning_are_read() {
    let days = [
        "2030-01-31",
        "2030/1/31",
        "20300131",
        "31.01.2030",
        "31. 1. 2030",
        "31/01/2030",
        "1/31/2030",
        "31-Jan-2030",
        "31 January 2030",
        "Jan 31st, 2030",
        "2030-JAN-31",
        "2030-01-31 UTC",
        "2030-01-31Z",
        "1/31/2030 12:00 AM",
    ];
    let noons = [
        "2030-01-31T12:00:00Z",
        "2030-01-31 12:00:00 UTC",
        "2030-01-31 13:00:00 +0100",
        "2030-01-31 07:00:00-05",
        "2030-01-31T17:30:00.000+05:30",
        "31.01.2030, 12:00",
        "1/31/2030 12:00:00\u{202f}PM",
        "20300131T120000Z",
        "Thu, 31 Jan 2030 12:00:00 GMT",
        "Thu Jan 31 12:00:00 UTC 2030",
        "Jan 31, 2030 at 1:00 pm GMT+1",
        "2030-01-31 13:00:00 +0100 CET",
    ];
    let all = days.map(|text| (text, "2030-01-31T00:00:00Z")).into_iter();
    for (text, expected) in all.chain(noons.map(|text| (text, "2030-01-31T12:00:00Z"))).chain([
        ("03.04.2030", "2030-04-03T00:00:00Z"),
        ("04/04/2030", "2030-04-04T00:00:00Z"),
        ("2030-01-31 12:00:00,25", "2030-01-31T12:00:00.25Z"),
    ]) {
        assert_eq!(parse_time(text).map(|time| time.to_string()).as_deref(), Ok(expected), "{text}");
    }
}

#[test]
fn other_dates_are_refused() {
    for (text, cause) in [
        ("03/04/2030", "the day or the month can come first"),
        ("03-04-2030 12:00", "the day or the month can come first"),
        ("31-Jan-30", "four digits"),
        ("47514", "is a number"),
        ("47514.5", "is a number"),
        ("2030-01-31 12:00:00 EST", "time zone"),
        ("2030-02-30", "that exists"),
        ("0000-00-00 00:00:00", "that exists"),
        ("2030-01-31 13:00 PM", "that exists"),
        ("2030-01-31-05:00", "is not a date"),
        ("2030-01", "is not a date"),
        ("", "is not a date"),
    ] {
        let found = parse_time(text).map_err(|error| error.to_string());
        assert!(found.as_ref().is_err_and(|reason| reason.contains(cause)), "{text}: {found:?}");
    }
}

#[test]
fn only_an_order_that_all_dates_fit_is_inferred() {
    for (dates, expected) in [
        (["03-04-2030", "25-04-2030", "31/31/2030"], Some(DateOrder::DayFirst)),
        (["03/04/30", "04/25/30", "25-Apr-30"], Some(DateOrder::MonthFirst)),
        (["03/04/2030", "25/04/2030", "04/25/2030"], None),
        (["03/04/2030", "04/25/2030", "03.04.2030"], None),
        (["27-04-03", "27-04-25", ""], None),
    ] {
        assert_eq!(DateOrder::infer(dates), expected, "{dates:?}");
    }
    assert_eq!(parse_table_time("25-Apr-98", None), parse_time("1998-04-25"));
    assert!(parse_table_time("04/25/2030", Some(DateOrder::DayFirst)).is_err());
}
