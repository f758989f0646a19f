//! What the parsers of phone numbers, e-mail addresses, URLs and address lines accept. Released rules depend on it.

use registry::{
    AddressLine, EmailAddress, HttpUrl, PhoneNumber,
    types::{phone_number::PhoneNumberError, value_limits::ValueLimit},
};

#[test]
fn phone_numbers() {
    let parse = |text: &str| PhoneNumber::parse(text).map(|number| number.to_string());
    for text in ["+1.7035555555", "+31.1", "+39.0612345", "+999.12345678901234"] {
        assert_eq!(parse(text), Ok(text.to_owned()));
    }
    for text in ["", "+12345", "+1111.1", "55", "+1.", "+1.123456789012345", "+1.a", "+a.1", "1.1", "+0.a"] {
        assert_eq!(parse(text), Err(PhoneNumberError::Syntax), "{text}");
    }
    for text in ["+0.12345", "+01.5"] {
        assert_eq!(parse(text), Err(PhoneNumberError::CountryCode), "{text}");
    }
}

#[test]
fn email_addresses() {
    let parse = |text: &str| EmailAddress::parse(text).map(|address| address.to_string());
    let longest = format!("{}@example.com", "a".repeat(64));
    for text in ["A@Example.com", "first.last+tag@sub.example.co", "a@xn--bcher-kva.example", &longest] {
        assert_eq!(parse(text).as_deref(), Some(text));
    }
    assert_eq!(parse("a@bücher.example").as_deref(), Some("a@xn--bcher-kva.example"));
    assert!(EmailAddress::parse_ascii("a@bücher.example").is_none());

    for text in ["root@localhost", "a@192.0.2.1", "a..b@example.com", &format!("a{longest}")] {
        assert!(parse(text).is_none() && EmailAddress::parse_internal(text).is_some(), "{text}");
    }
    for text in [
        "",
        "example.com",
        "@example.com",
        "a@",
        "a@example.com.",
        "a b@example.com",
        "a@@example.com",
        "é@example.com",
    ] {
        assert!(parse(text).is_none() && EmailAddress::parse_internal(text).is_none(), "{text}");
    }
}

#[test]
fn urls() {
    let base = HttpUrl::parse("https://user@a.example:8443/rdap/").unwrap();
    assert_eq!(base.host(), "a.example");
    assert_eq!([base.is_https(), base.is_encoded(), base.is_plain(), base.is_base()], [true; 4]);

    let typed = HttpUrl::parse("http://[::1]/100% off?a#b#/").unwrap();
    assert_eq!(typed.to_string(), "http://[::1]/100%25%20off?a#b%23/");
    assert_eq!([typed.is_https(), typed.is_encoded(), typed.is_plain(), typed.is_base()], [false; 4]);

    for text in ["a.example", "ftp://a.example", "https://", "https:///a", "https://a:65536", "https://[a]"] {
        assert!(HttpUrl::parse(text).is_none(), "{text}");
    }
}

#[test]
fn address_lines() {
    assert_eq!(AddressLine::parse(&"é".repeat(255)).err(), None);
    assert_eq!(AddressLine::parse(&"a".repeat(256)).err(), Some(ValueLimit::Length { max: 255 }));
    assert_eq!(AddressLine::parse("a\u{ffff}").err(), Some(ValueLimit::Character));
}
