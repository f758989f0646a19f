//! Names the right command after a wrong command line whose meaning is clear, or else the nearest ones.

use clap::Command;
use std::cmp::Reverse;

const EDIT_POLICY: &str =
    "A TLD's policy is a file. To change it, begin with: `namingo-admin tld export TLD`";
const LIST_LABELS: &str =
    "To list the reserved, blocked and premium names of a TLD: `namingo-admin tld show TLD --names`";
const EDIT_PRICES: &str =
    "Prices are part of a TLD's policy. To change them, begin with: `namingo-admin tld export TLD`";
const UNHOLD: &str =
    "To put a held domain back into the zone: `namingo-admin domain unhold NAME --reason TEXT`";
const RESERVE: &str = "To reserve names: `namingo-admin tld reserve TLD LABEL`";
const UNRESERVE: &str = "To release reserved names: `namingo-admin tld unreserve TLD LABEL`";
/// How many of the nearest commands are named.
const NEAREST_MAX: usize = 4;
/// From this Jaro-Winkler similarity on, a word counts as a misspelling or another form of another.
const SIMILARITY_MIN: f64 = 0.9;

/// Words that mean something else here, each with what was probably meant.
const OTHER_MEANINGS: &[(&[&str], &str)] = &[
    (
        &["domain", "transfer", "--to"],
        "`domain transfer` answers a pending transfer. To give a domain to another registrar: \
         `namingo-admin domain move NAME --to CLID --reason TEXT`",
    ),
    (
        &["token", "list", "--registrar"],
        "`token` is about allocation tokens. For a registrar's API tokens: \
         `namingo-admin registrar api-token list CLID`",
    ),
    (
        &["domain", "suspend"],
        "To take a domain out of the zone: `namingo-admin domain hold NAME --reason TEXT`",
    ),
    (&["payment", "add"], "To post a payment, see `namingo-admin billing pay --help`."),
    (
        &["registrar", "credit"],
        "To credit a registrar, see `namingo-admin billing adjust --help`. `billing account` sets its credit limit.",
    ),
    (&["domain", "unsuspend"], UNHOLD),
    (&["domain", "resume"], UNHOLD),
    (
        &["domain", "undelete"],
        "To restore a deleted domain: `namingo-admin domain restore NAME --reason TEXT`",
    ),
    (&["registrar", "unsuspend"], "To end a suspension, see `namingo-admin registrar resume --help`."),
    (&["user", "unsuspend"], "To end a suspension, see `namingo-admin user resume --help`."),
    (&["reserved", "add"], RESERVE),
    (&["domain", "reserve"], RESERVE),
    (&["reserved", "remove"], UNRESERVE),
    (&["domain", "unreserve"], UNRESERVE),
    (
        &["domain", "block"],
        "To block free names: `namingo-admin tld block TLD LABEL`. For a registered one, see `domain hold`.",
    ),
    (
        &["domain", "unblock"],
        "To release blocked names: `namingo-admin tld unblock TLD LABEL`. For a registered one, see `domain unhold`.",
    ),
    (&["price", "set"], EDIT_PRICES),
    (&["price", "add"], EDIT_PRICES),
    (&["price", "update"], EDIT_PRICES),
    (
        &["node", "logs"],
        "A node logs to its standard error. For the service: `journalctl -u namingo`. Commands are in `namingo-admin audit list`.",
    ),
    (&["reserved", "list"], LIST_LABELS),
    (&["reserved", "show"], LIST_LABELS),
    (&["blocked", "list"], LIST_LABELS),
    (&["premium", "list"], LIST_LABELS),
    (
        &["registrar", "statement"],
        "For a registrar's statement: `namingo-admin billing statement CLID CURRENCY`",
    ),
    (&["registrar", "invoices"], "A registrar's invoices are in `namingo-admin billing invoices`."),
    (&["tld", "set"], EDIT_POLICY),
    (&["node", "list"], "The nodes are in `namingo-admin cluster status`."),
    (&["tld", "update"], EDIT_POLICY),
];

/// Verbs that mean about the same. The first one that a noun has is suggested.
const SYNONYMS: [&[&str]; 5] = [
    &["list", "status", "ls"],
    &["show", "status", "view", "info", "get"],
    &["create", "add", "open", "schedule", "issue", "new", "register"],
    &["update", "set", "edit"],
    &["delete", "remove", "revoke", "cancel", "rm"],
];

/// After a noun that has a `history`, these mean that. Elsewhere they mean the audit log.
const HISTORY_WORDS: [&str; 5] = ["log", "logs", "audit", "events", "changes"];

/// Words of other programs, each with the words that this one has for it.
const OTHER_WORDS: [(&[&str], &[&str]); 9] = [
    (&["nameserver", "ns", "glue"], &["host"]),
    (&["node", "health", "leader"], &["cluster", "doctor"]),
    (&["log", "event"], &["audit"]),
    (&["whois", "lookup"], &["domain"]),
    (&["abuse", "complaint"], &["case"]),
    (&["dns", "dnssec"], &["zone"]),
    (&["payment", "deposit", "topup"], &["pay"]),
    (&["reserved", "reservation", "blocked"], &["reserve", "block"]),
    (&["escrow", "rde"], &["duty"]),
];

/// `words` is a command line that the parser refused, without the program's name.
pub fn hint(program: &Command, words: &[String]) -> Option<String> {
    let has_all = |wanted: &[&str]| {
        let mut rest = words.iter().filter_map(|word| word.split('=').next());
        wanted.iter().all(|wanted| rest.any(|word| word == *wanted))
    };
    if let Some((_, hint)) = OTHER_MEANINGS.iter().find(|(wanted, _)| has_all(wanted)) {
        return Some((*hint).to_owned());
    }

    let words = without_options(program, words);
    let mut command = program;
    let mut path = Vec::new();
    for word in &words {
        if !command.has_subcommands() {
            break;
        }
        if let Some(subcommand) = command.find_subcommand(word) {
            command = subcommand;
            path.push(subcommand.get_name());
            continue;
        }
        if !path.is_empty() && HISTORY_WORDS.contains(word) && command.find_subcommand("history").is_some() {
            return Some(format!("The command for this is `{} history`.", path.join(" ")));
        }
        if let Some(verb) =
            synonyms(word).find(|verb| !path.is_empty() && command.find_subcommand(verb).is_some())
        {
            return Some(format!("The command for this is `{} {verb}`.", path.join(" ")));
        }
        return nearest(program, &words[..words.len().min(path.len().max(1) + 2)]);
    }
    None
}

/// The words that are neither an option nor the value of a global one.
fn without_options<'w>(program: &Command, words: &'w [String]) -> Vec<&'w str> {
    let takes_value = |word: &str| {
        let is_it =
            |arg: &&clap::Arg| word.strip_prefix("--").is_some_and(|long| arg.get_long() == Some(long));
        program.get_arguments().find(is_it).is_some_and(|arg| arg.get_action().takes_values())
    };
    let mut rest = words.iter();
    let mut kept = Vec::new();
    while let Some(word) = rest.next() {
        if takes_value(word) {
            rest.next();
        } else if !word.starts_with('-') {
            kept.push(word.as_str());
        }
    }
    kept
}

fn synonyms(word: &str) -> impl Iterator<Item = &'static str> {
    SYNONYMS.iter().filter(move |verbs| verbs.contains(&word)).flat_map(|verbs| verbs.iter().copied())
}

/// The commands of the whole tree whose names or descriptions have most of these words.
fn nearest(program: &Command, words: &[&str]) -> Option<String> {
    let is_word = |word: &&str| word.len() > 1 && word.bytes().all(|byte| byte.is_ascii_lowercase());
    let words: Vec<&str> = words.iter().flat_map(|word| word.split('-')).filter(is_word).collect();

    let mut scored = Vec::new();
    let mut open: Vec<(String, &Command)> = vec![(String::new(), program)];
    while let Some((path, command)) = open.pop() {
        let visible = command.get_subcommands().filter(|it| !it.is_hide_set());
        open.extend(visible.map(|it| (format!("{path} {}", it.get_name()), it)));

        let about = command.get_about().map(ToString::to_string).unwrap_or_default();
        let scores: Vec<u32> = words.iter().map(|word| score(word, &path, &about)).collect();
        // A verb alone, such as `list`, would match half of all commands.
        let has_noun =
            words.iter().zip(&scores).any(|(word, score)| *score > 0 && synonyms(word).next().is_none());
        if has_noun && !command.has_subcommands() {
            scored.push((Reverse(scores.iter().sum::<u32>()), path.len(), path, about));
        }
    }

    scored.sort();
    let line = |(_, _, path, about): &(_, _, String, String)| {
        format!("\n  namingo-admin{path}: {}", about.split(". ").next().unwrap_or_default())
    };
    let lines: String = scored.iter().take(NEAREST_MAX).map(line).collect();
    (!lines.is_empty()).then(|| format!("The nearest commands are:{lines}"))
}

/// How well a word fits a command. Its names count more than its description, and a noun more than a common verb.
fn score(word: &str, path: &str, about: &str) -> u32 {
    let has = |text: &str, wanted: &str| {
        let mut all = text.split(|c: char| !c.is_ascii_alphabetic()).map(str::to_ascii_lowercase);
        // `unlock` resembles `lock`, but means the opposite.
        let is_opposite =
            |own: &str| wanted.strip_prefix("un") == Some(own) || own.strip_prefix("un") == Some(wanted);
        all.any(|own| !is_opposite(&own) && strsim::jaro_winkler(&own, wanted) >= SIMILARITY_MIN)
    };
    if synonyms(word).next().is_some() {
        return u32::from(has(path, word)) + u32::from(synonyms(word).any(|verb| has(path, verb)));
    }

    let others = OTHER_WORDS.iter().filter(|(theirs, _)| theirs.iter().any(|theirs| has(theirs, word)));
    let is_named = has(path, word) || others.flat_map(|(_, ours)| *ours).any(|ours| has(path, ours));
    4 * u32::from(is_named) + 2 * u32::from(has(about, word) && !is_named) + u32::from(has(about, word))
}
