//! Compares the parser with the schemas. Sample frames of every command must be accepted. For thousands of random changes
//! to them, the parser and xmllint must agree.
//!
//! Known differences are excluded below, each with its reason. Set `NAMINGO_SEED` for other changes.

use std::{fmt::Write, fs, path::Path};

use epp::{
    request_parser::{CommandBody, EppRequest, parse},
    xml::{Element, Ns, XmlLimits, parse_document},
};

use crate::{
    random_xml_mutator::{Node, scramble},
    xmllint,
};
use test_support::Rng;

pub fn golden() -> Vec<(String, Vec<u8>)> {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/wire/frames");
    let mut frames: Vec<_> = fs::read_dir(dir)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .map(|path| (path.file_stem().unwrap().to_str().unwrap().to_owned(), fs::read(path).unwrap()))
        .collect();
    frames.sort();
    frames
}

/// Returns whether the parser accepts a frame. `None` if the two need not agree.
fn accepts(frame: &[u8]) -> Option<bool> {
    match parse(frame).request {
        // The schema accepts repeated extensions, because its `extension` allows any elements.
        Err(syntax) if syntax.reason == "an extension is given twice" => None,
        // libxml2 ignores invalid base64 instead of refusing it.
        Err(syntax) if syntax.reason == "'pubKey' is not base64" => None,
        // The schema allows any year. The parser has a documented limit.
        Err(syntax) if syntax.reason.contains("must have a year from 0001 to 9999") => None,
        // The launch extension refuses 24:00:00, and limits the length of its tokens.
        Err(syntax) if syntax.reason.starts_with("write the time as") => None,
        Err(syntax)
            if syntax.value.as_ref().is_some_and(|value| value.ns == Ns::Launch)
                && syntax.reason.contains("255") =>
        {
            None
        }
        Err(_) => Some(false),
        // XML Schema allows white space between elements, however it is written. libxml2 refuses every CDATA section there.
        Ok(_) if has_blank_cdata(frame) => None,
        Ok(EppRequest::Hello) => Some(true),
        Ok(EppRequest::Command(command)) => match &command.body {
            CommandBody::Foreign(_) => None,
            // The schema allows only version 1.0. The parser accepts others, which then get result 2100.
            CommandBody::Login(login) if login.version != "1.0" => None,
            // XML Schema accepts any text as a URI, but libxml2 is stricter.
            CommandBody::Login(login)
                if login.objects.iter().chain(&login.extensions).any(|uri| !is_known(uri)) =>
            {
                None
            }
            // The parser accepts what Net::EPP sends.
            _ if has_empty_contact_part(&parse_document(frame, &XmlLimits::default()).unwrap()) => None,
            _ if command.extension.unknown.is_some() => None,
            _ => Some(true),
        },
    }
}

fn has_blank_cdata(frame: &[u8]) -> bool {
    let text = String::from_utf8_lossy(frame);
    text.split("<![CDATA[").skip(1).any(|rest| rest.trim_ascii_start().starts_with("]]>"))
}

fn has_empty_contact_part(element: &Element<'_>) -> bool {
    let is_part = element.is(&Ns::Contact, "add") || element.is(&Ns::Contact, "rem");
    (is_part && element.children.is_empty()) || element.children.iter().any(has_empty_contact_part)
}

fn is_known(uri: &str) -> bool {
    !matches!(Ns::from_uri(uri), Ns::Other(_))
}

#[test]
fn golden_frames_parse_as_their_commands() {
    let expect = |name: &str| match name {
        "poll-req" => "poll:req".to_owned(),
        "poll-ack" => "poll:ack".to_owned(),
        name => name
            .replace("-attributes", "")
            .replace("-launch", "")
            .replace("-report", "")
            .replace("-security", "")
            .replacen('-', ":", 1),
    };
    let frames = golden();
    assert_eq!(frames.len(), 32);
    for (name, frame) in frames {
        let read = parse(&frame);
        match read.request {
            Ok(EppRequest::Hello) => assert_eq!(name, "hello"),
            Ok(EppRequest::Command(command)) => {
                assert_eq!(command.body.kind().as_str(), expect(&name));
                assert!(command.extension.unknown.is_none(), "{name}");
                assert_eq!(read.cltrid.as_deref(), Some("ABC-12345"), "{name}");
            }
            Err(syntax) => panic!("{name}: {syntax}"),
        }
    }
}

#[test]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
fn parser_and_schemas_agree_on_mutations() {
    let count = 3_000;
    let seed = test_support::seed();
    let golden = golden();
    let mut rng = Rng::new(seed);
    let mut frames = Vec::new();
    while frames.len() < count {
        let (_, frame) = rng.choose(&golden);
        let mut root = Node::from_element(&parse_document(frame, &XmlLimits::default()).unwrap());
        for _ in 0..=rng.index(2) {
            root.mutate(&mut rng);
        }
        let mutant = match rng.index(4) {
            0 => scramble(&String::from_utf8_lossy(frame), &mut rng),
            _ => root.xml(),
        };
        if let Some(verdict) = accepts(mutant.as_bytes()) {
            frames.push((verdict, mutant.into_bytes()));
        }
    }
    let (ours, documents): (Vec<bool>, Vec<Vec<u8>>) = frames.into_iter().unzip();
    let Some(theirs) = xmllint::valid(&documents) else { return };
    assert!(
        theirs.iter().filter(|valid| **valid).count() > documents.len() / 10,
        "the mutations are too wild"
    );
    let mut differ = String::new();
    for ((ours, theirs), document) in ours.iter().zip(&theirs).zip(&documents) {
        if ours != theirs {
            let output = parse(document).request.err().map(|syntax| syntax.to_string());
            let text = String::from_utf8_lossy(document);
            writeln!(differ, "parser {ours} ({output:?}), xmllint {theirs}:\n{text}\n").unwrap();
        }
    }
    assert!(differ.is_empty(), "{differ}");
}
