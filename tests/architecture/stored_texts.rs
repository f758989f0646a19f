//! Every text that a command carries is declared in `stored_texts.txt`, so that nobody stores a secret in clear by
//! oversight. The texts are found from the table of commands, through the definitions of their types.

use super::source_scanner::{SourceFile, root, rust};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
};

const COMMANDS: &str = "registry/src/engine/command.rs";
const DECLARATIONS: &str = "tests/architecture/stored_texts.txt";
const CLEAR_TYPES: [&str; 4] = ["String", "Box<str>", "Vec<u8>", "Box<[u8]>"];
const SEALED_TYPES: [&str; 2] = ["Sealed", "Document"];

struct Definition<'s> {
    source: &'s SourceFile,
    name: String,
    /// Each field or variant: its name, and the rest of its line.
    members: Vec<(String, String)>,
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

/// The first word after the visibility, and what follows it.
fn split_name(line: &str) -> (&str, &str) {
    let visibilities = ["pub ", "pub(crate) ", "pub(super) "];
    let line = visibilities.iter().find_map(|it| line.strip_prefix(it)).unwrap_or(line);
    line.split_at(line.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(line.len()))
}

/// A tuple struct or an alias has the member `0`.
fn definitions(source: &SourceFile) -> Vec<Definition<'_>> {
    let mut definitions = Vec::new();
    let code = source.code();
    let mut lines = code.lines();
    while let Some(line) = lines.next() {
        let ("struct" | "enum" | "type", rest) = split_name(line) else { continue };
        let (name, rest) = split_name(rest.trim());
        let members = if rest.ends_with('{') {
            let body = lines.by_ref().take_while(|line| *line != "}").map(|line| split_name(line.trim()));
            body.filter(|(name, _)| !name.is_empty()).map(|(name, rest)| (name.into(), rest.into())).collect()
        } else {
            vec![("0".into(), rest.into())]
        };
        definitions.push(Definition { source, name: name.into(), members });
    }
    definitions
}

/// Of two types with one name, the nearer one is meant: in the same file, in a module that it names, or beside it.
fn nearness(path: &str, used_in: &SourceFile) -> (bool, bool, usize) {
    let module = path.split('/').nth(2).unwrap();
    let common = path.bytes().zip(used_in.path.bytes()).take_while(|(a, b)| a == b).count();
    (path == used_in.path, used_in.text.contains(&format!("{module}::")), common)
}

/// Each text as `Type.member`, and whether its type is one of ciphertext.
fn texts(sources: &[&SourceFile]) -> BTreeMap<String, bool> {
    let types: Vec<Definition<'_>> = sources.iter().copied().flat_map(definitions).collect();
    let table = sources.iter().copied().find(|source| source.path == COMMANDS).unwrap();
    let rows = table.text.lines().filter(|line| line.contains("\" since "));
    let carried = rows.filter_map(|row| row.split(['(', ')']).nth(1));
    let mut queue: Vec<_> = carried.flat_map(words).map(|name| (name, table)).collect();

    let mut seen = BTreeSet::new();
    let mut texts = BTreeMap::new();
    while let Some((name, used_in)) = queue.pop() {
        let found =
            types.iter().filter(|it| it.name == name).max_by_key(|it| nearness(&it.source.path, used_in));
        let Some(found) =
            found.filter(|it| !SEALED_TYPES.contains(&name) && seen.insert((name, &it.source.path)))
        else {
            continue;
        };

        for (member, rest) in &found.members {
            queue.extend(words(rest).map(|word| (word, found.source)));
            let is_sealed = words(rest).any(|word| SEALED_TYPES.contains(&word));
            if is_sealed || CLEAR_TYPES.iter().any(|clear| rest.contains(clear)) {
                *texts.entry(format!("{name}.{member}")).or_insert(true) &= is_sealed;
            }
        }
    }
    texts
}

fn faults(sources: &[&SourceFile], declarations: &str) -> Vec<String> {
    let mut texts = texts(sources);
    let mut faults = Vec::new();
    for line in declarations.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let mut words = words(line);
        let owner = words.next().unwrap();
        let mut class = "";
        for word in words {
            if matches!(word, "PUBLIC" | "INTERNAL" | "SEALED") {
                class = word;
                continue;
            }
            match texts.remove(&format!("{owner}.{word}")) {
                None => faults.push(format!("no command has {owner}.{word}")),
                Some(is_sealed) if class.is_empty() || is_sealed != (class == "SEALED") => {
                    faults.push(format!("the type of {owner}.{word} doesn't fit {class}"));
                }
                Some(_) => {}
            }
        }
    }
    faults.extend(texts.keys().map(|text| format!("{text} is not declared")));
    faults
}

#[test]
fn every_text_of_a_command_is_declared_public_internal_or_sealed() {
    let sources: Vec<_> = rust().iter().filter(|source| source.in_crate("registry/src")).collect();
    let faults = faults(&sources, &fs::read_to_string(root().join(DECLARATIONS)).unwrap());
    assert!(faults.is_empty(), "correct {DECLARATIONS}:\n{}", faults.join("\n"));
}

#[test]
fn a_new_text_and_a_sealed_one_in_clear_are_found() {
    let code = "    Add(Box<Add>) \"add\" since 5;\npub struct Add {\n    pub url: String,\n    pub note: Option<Note>,\n}\n\
                pub struct Note(Box<str>);\n";
    assert_eq!(
        faults(&[&SourceFile::new(COMMANDS.into(), code.into())], "Add SEALED url"),
        ["the type of Add.url doesn't fit SEALED", "Note.0 is not declared"]
    );
}
