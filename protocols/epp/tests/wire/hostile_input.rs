//! Tests the parser with hostile input: it never panics, and its limits refuse frames that would take it long.
//!
//! Set `NAMINGO_SEED` for other frames.

use std::fmt::Write;

use epp::{
    error::EppError,
    request_parser::parse,
    response::Response,
    xml::{ParseStage, XmlLimits, parse_document},
};
use registry::{Refusal, SvTrid};

use crate::schema_conformance::golden;
use test_support::Rng;

/// Pieces of markup, valid and broken.
const TOKENS: [&str; 56] = [
    "\u{FEFF}",
    "\u{FFFE}",
    "\0",
    "\r",
    "\n",
    "\t",
    " ",
    "<",
    ">",
    "</",
    "/>",
    "<>",
    "</>",
    "<a",
    "<a>",
    "</a>",
    "<a/>",
    "<é>",
    "</é>",
    "=",
    "\"",
    "'",
    " a=\"1\"",
    " xmlns=\"u\"",
    " xmlns:a=\"u\"",
    " xmlns:=''",
    "<a:b",
    ":",
    "/",
    "&",
    ";",
    "&#",
    "&#x",
    "&#65;",
    "&amp;",
    "&\u{FEFF};",
    "<!",
    "<!-",
    "<!--",
    "--",
    "-->",
    "--->",
    "<![CDATA[",
    "<![",
    "]",
    "]]>",
    "<?",
    "?>",
    "<??>",
    "<?>",
    "<?xml",
    "<?xml version=\"1.0\"?>",
    "<!DOCTYPE",
    "<!DOCTYPE a [",
    "😀",
    "text",
];

/// Returns a valid frame with a few random changes.
fn damaged(frame: &[u8], rng: &mut Rng) -> Vec<u8> {
    let mut bytes = frame.to_vec();
    for _ in 0..=rng.index(4) {
        let at = rng.index(bytes.len() + 1);
        let end = (at + rng.index(9)).min(bytes.len());
        match rng.index(5) {
            0 => drop(bytes.splice(at..end, rng.choose(&TOKENS).bytes())),
            1 => drop(bytes.splice(at..at, rng.choose(&TOKENS).bytes())),
            2 => bytes.truncate(at.max(1)),
            3 => drop(bytes.splice(at..end, [u8::try_from(rng.index(256)).unwrap()])),
            _ => drop(bytes.splice(0..0, rng.choose(&TOKENS).bytes())),
        }
    }
    bytes
}

#[test]
fn no_bytes_make_the_parser_panic() {
    let count: u64 = 20_000;
    let mut rng = Rng::new(test_support::seed());
    let golden = golden();
    for nth in 0..count {
        let bytes = match nth % 2 {
            0 => (0..rng.index(12)).flat_map(|_| rng.choose(&TOKENS).bytes()).collect(),
            _ => damaged(&rng.choose(&golden).1, &mut rng),
        };
        let read = std::panic::catch_unwind(|| parse(&bytes).cltrid);
        assert!(read.is_ok(), "{:?}", String::from_utf8_lossy(&bytes));
    }
}

#[test]
fn a_second_byte_order_mark_is_refused() {
    let root = "<a/>";
    let read = |marks: usize| {
        parse_document(format!("{}{root}", "\u{FEFF}".repeat(marks)).as_bytes(), &XmlLimits::default())
            .is_ok()
    };
    assert!(read(0) && read(1));
    assert!(!read(2) && !read(3));
}

/// Builds a frame of 1 MiB that is slow to parse: each attribute has a prefix that was declared `depth` elements
/// further out, so each look-up has to search all declarations.
fn bomb(depth: usize) -> String {
    let mut frame = String::new();
    for level in 0..depth {
        frame.push_str("<a");
        for nth in 0..32 {
            write!(frame, " xmlns:n{:04}='u'", level * 32 + nth).unwrap();
        }
        frame.push('>');
    }
    let attributes: String = (10..42).map(|nth| format!(" n0000:a{nth}=''")).collect();
    let end = "</a>".repeat(depth);
    while frame.len() + attributes.len() + 4 + end.len() < 1 << 20 {
        write!(frame, "<a{attributes}/>").unwrap();
    }
    frame.push_str(&end);
    frame
}

#[test]
fn a_frame_of_too_many_namespaces_is_refused() {
    // A frame at the limit is parsed, and then refused because it is not EPP.
    assert_eq!(parse(bomb(2).as_bytes()).request.unwrap_err().stage, ParseStage::Schema);

    let refused = parse(bomb(31).as_bytes()).request.unwrap_err();
    assert_eq!(refused.stage, ParseStage::WellFormed, "{refused}");
    assert_eq!(refused.reason, "more than 64 namespace declarations are in force at once");

    // The refusal comes before the slow look-ups: the frame's first kilobytes cause it alone.
    let beginning = &bomb(31)[..4096];
    assert_eq!(parse(beginning.as_bytes()).request.unwrap_err(), refused);
}

/// A frame may have 1 MiB. The response that refuses it is short, even if the text it repeats must be escaped.
#[test]
fn a_refusal_is_short_whatever_the_frame() {
    let answer = |refused: EppError| {
        let svtrid = SvTrid { node: 1, boot: 1, seq: 1 };
        Response { result: Err(refused), cltrid: None, svtrid }.to_xml().len()
    };
    let much = |text: &str| text.repeat((1 << 20) / text.len());
    for frame in [
        format!("<x xmlns='{}'/>", much("\"")),
        format!("<{}/>", much("x")),
        format!("<x a='{}'/>", much("&")),
        format!("<x></{}>", much("&")),
        format!("<x>&{};</x>", much(">")),
        format!(
            "<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><command><poll op='{}'/></command></epp>",
            much(">")
        ),
    ] {
        let bytes = answer(parse(frame.as_bytes()).request.unwrap_err().into());
        assert!(bytes < 16 << 10, "{bytes} bytes for {}", &frame[..20]);
    }
    let bytes = answer(EppError::refused(&Refusal::MessageNotFound { id: much("&") }));
    assert!(bytes < 16 << 10, "{bytes} bytes for a message that is not there");
}
