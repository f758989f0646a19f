//! Damaged tables never crash the reader, and those that it accepts never crash the rules.
//!
//! At full size it runs for half a minute, with real tables too. `NAMINGO_SEED` chooses other mutations.

use crate::{DEMO, document, reference_data};
use registry::idn::VariantIndex;
use std::time::{Duration, Instant};
use test_support::Rng;

const ROUNDS: u64 = 2000;
const RULES: &str = r#"<class name="v" property="gc:Ll"/><union name="u"><class by-ref="v"/><class>0030-0039</class></union>
<rule name="a"><look-behind><class by-ref="u" count="1:3"/></look-behind><anchor/><look-ahead><end/></look-ahead></rule>
<rule name="b"><choice count="2+"><rule by-ref="a"/><char cp="00E4"/><complement><class from-tag="letter"/></complement></choice></rule>
<action disp="blocked" not-match="b" any-variant="x y"/><action disp="allocatable" only-variants="x"/>"#;
const DATA: &str =
    r#"<char cp="00E4" when="a"><var cp="0061 00E8" type="x" not-when="b"/><var cp="00E4" type="y"/></char>"#;
const WORDS: [&str; 16] = [
    "<",
    ">",
    "\"",
    "/>",
    "\n",
    "&#x0;",
    " count=\"0+\"",
    " count=\"63\"",
    "<rule>",
    "</rule>",
    "<anchor/>",
    "10FFFF",
    "-",
    "ß",
    "<!--",
    " 0301",
];

/// Changes bytes, or whole tags and values, which more often leaves the XML well-formed.
fn mutate(text: &str, donor: &str, random: &mut Rng) -> String {
    let separator = ['>', '"', ' '][random.index(3)];
    let mut parts: Vec<_> = text.split_inclusive(separator).map(str::to_owned).collect();
    let spare: Vec<_> = donor.split_inclusive(separator).collect();
    if parts.is_empty() {
        return donor.into();
    }
    let at = random.index(parts.len());
    let other = random.index(parts.len());
    match random.index(7) {
        0 => drop(parts.remove(at)),
        1 => parts.swap(at, other),
        2 => parts.insert(at, parts[other].repeat(1 + random.index(40))),
        3 => parts.insert(at, WORDS[random.index(WORDS.len())].into()),
        4 => parts[at] = spare[random.index(spare.len())].into(),
        5 => {
            parts[at] = parts[at].replacen(
                |c: char| c.is_ascii_digit(),
                &random.index(10).to_string(),
                1 + random.index(4),
            );
        }
        _ => {
            let mut bytes = std::mem::take(&mut parts[at]).into_bytes();
            let position = random.index(bytes.len());
            bytes[position] = random.index(256) as u8;
            parts[at] = String::from_utf8_lossy(&bytes).into_owned();
        }
    }
    parts.concat()
}

/// Returns whether the table was accepted.
fn exercise(file: &str, text: &str, random: &mut Rng) -> bool {
    let table = match lgr::compile(file, text) {
        Ok(table) => table,
        Err(error) => {
            assert!((1..=text.matches(['\n', '\r']).count() + 1).contains(&error.line), "{error} in {text}");
            return false;
        }
    };
    let entries: Vec<_> = table.repertoire.keys().collect();
    let label: String = (0..random.index(64)).map(|_| &**entries[random.index(entries.len())]).collect();
    let _ = (table.idna.validate(&label), table.validate(&label));
    if let Ok(variants) = VariantIndex::merge([&table]) {
        table.is_allocatable(&label, &variants.index_label(&label));
        assert_eq!(variants.index_label("strasse-0"), "strasse-0", "{text}");
    }
    true
}

#[test]
fn mutated_tables_are_accepted_or_refused_with_a_line() {
    let end = test_support::is_full_size().then(|| Instant::now() + Duration::from_secs(30));
    let mut seeds = vec![
        ("t.xml", DEMO.to_owned()),
        ("t.xml", document(DATA, RULES)),
        ("t.txt", "# list\na-z 0-9 - ä U+00DF 0430..044F\n".into()),
    ];
    let real = ["de", "th", "und-Hebr", "und-Taml"].into_iter().filter(|_| end.is_some());
    seeds.extend(real.filter_map(reference_data::source).map(|text| ("t.xml", text)));
    let mut random = Rng::new(test_support::seed());
    assert!(seeds.iter().all(|(file, text)| exercise(file, text, &mut random)));
    let mut rounds = 0;
    let mut accepted = 0;
    while end.map_or(rounds < ROUNDS, |end| Instant::now() < end) {
        let (file, mut text) = seeds[random.index(seeds.len())].clone();
        for _ in 0..=random.index(3) {
            let donor = &seeds[random.index(seeds.len())].1;
            text = mutate(&text, donor, &mut random);
        }
        accepted += u64::from(exercise(file, &text, &mut random));
        rounds += 1;
    }
    println!("{rounds} tables, {accepted} of them accepted");
    assert!(accepted > rounds / 20 && accepted < rounds, "the mutations must reach both outcomes");
}
