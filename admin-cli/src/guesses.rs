//! Names the right command after a wrong command line whose meaning is clear, or else the nearest ones. In doubt, it
//! names none.

use clap::{
    Command,
    error::{ContextKind, ContextValue},
};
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
const SUSPEND_USER: &str = "To end a user's access for a while, see `namingo-admin user suspend --help`.";
const RESUME_USER: &str = "To end a suspension, see `namingo-admin user resume --help`.";
const ADD_NODE: &str =
    "To add a node, see `namingo-admin cluster add-node --help`. `cluster invite` lets it join with a token.";
const LIST_NODES: &str = "The nodes are in `namingo-admin cluster status`.";
const FAIL_OVER: &str = "To move the leadership: `namingo-admin cluster transfer-leader`. To test a failover, see \
                         `namingo-admin drill --help`.";
const RUN_NODE: &str = "A node is the program `namingo-node run`, or the service `namingo`. Before you stop one, see \
                        `namingo-admin cluster drain --help`.";
/// If more commands fit equally well, none is named.
const NEAREST_MAX: usize = 4;
/// The Jaro-Winkler similarity that a misspelling needs. It keeps short words apart, such as `node` and `note`.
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
    (
        &["registrar", "disable"],
        "To end a registrar's access for a while, see `namingo-admin registrar suspend --help`.",
    ),
    (&["user", "unsuspend"], RESUME_USER),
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
        "A node logs to its standard error. For the service: `journalctl -u namingo`. Commands are in `namingo-admin journal`.",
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
    (&["node", "list"], LIST_NODES),
    (&["edge", "list"], LIST_NODES),
    (&["voter", "list"], LIST_NODES),
    (&["node", "add"], ADD_NODE),
    (&["edge", "add"], ADD_NODE),
    (&["voter", "add"], ADD_NODE),
    (&["replica", "list"], LIST_NODES),
    (&["cluster", "failover"], FAIL_OVER),
    (&["cluster", "start"], RUN_NODE),
    (&["cluster", "restart"], RUN_NODE),
    (&["node", "start"], RUN_NODE),
    (&["node", "restart"], RUN_NODE),
    (&["user", "disable"], SUSPEND_USER),
    (&["user", "lock"], SUSPEND_USER),
    (&["user", "enable"], RESUME_USER),
    (
        &["payment", "list"],
        "Payments from bank statements are in `namingo-admin billing transactions`. All payments of a registrar are in \
         `namingo-admin billing statement CLID CURRENCY`.",
    ),
    (
        &["config", "show"],
        "A node's configuration is its `cluster.toml`. For a TLD's policy: `namingo-admin tld export TLD`",
    ),
    (&["tld", "update"], EDIT_POLICY),
];

/// The same for the first word. Further on, these are commands or values.
const FIRST_WORDS: [(&str, &str); 14] = [
    (
        "version",
        "The option `--version` shows that of this program. Those of the nodes are in `namingo-admin cluster status`.",
    ),
    ("nodes", LIST_NODES),
    ("policy", EDIT_POLICY),
    ("failover", FAIL_OVER),
    ("switchover", FAIL_OVER),
    ("promote", FAIL_OVER),
    ("health", "The state of the nodes is in `namingo-admin status`. For all checks: `namingo-admin doctor`"),
    ("whois", "To look up a domain: `namingo-admin domain show NAME`"),
    ("balance", "The registrars' balances are in `namingo-admin billing accounts`."),
    (
        "account",
        "The registrars' accounts are in `namingo-admin billing accounts`. `billing account` opens or changes one.",
    ),
    (
        "invoice",
        "Invoices are in `namingo-admin billing invoices`. `billing invoice` writes one as XML or PDF.",
    ),
    ("transaction", "The transactions from bank statements are in `namingo-admin billing transactions`."),
    ("audit", "The audit log is `namingo-admin journal`. `outcome` shows one command by its svTRID."),
    ("refund", "To credit a registrar, see `namingo-admin billing adjust --help`."),
];

/// Verbs that mean about the same. The first one that a noun has is suggested.
const SYNONYMS: [&[&str]; 5] = [
    &["list", "status", "ls"],
    &["show", "status", "view", "info", "get"],
    &["create", "add", "open", "schedule", "issue", "new", "register"],
    &["update", "set", "edit"],
    &["delete", "remove", "revoke", "cancel", "rm"],
];

/// These may be suggested, but are never replaced: to open a domain or to schedule a backup is not to create one.
const SPECIFIC_VERBS: [&str; 3] = ["open", "schedule", "cancel"];

/// After a noun that has a `history`, these mean that. Elsewhere they mean the audit log.
const HISTORY_WORDS: [&str; 5] = ["log", "logs", "audit", "events", "changes"];

/// Words of other programs, each with the words that this one has for it.
const OTHER_WORDS: [(&[&str], &[&str]); 11] = [
    (&["nameserver", "ns", "glue"], &["host"]),
    (&["node", "leader"], &["cluster"]),
    (&["registrant"], &["contact"]),
    (&["passwd"], &["password"]),
    (&["log", "event"], &["journal"]),
    (&["lookup"], &["domain"]),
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
    if let Some((_, hint)) = FIRST_WORDS.iter().find(|(word, _)| words.first() == Some(word)) {
        return Some((*hint).to_owned());
    }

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
        path.push(word);
        // After an unknown noun, the next word is probably its verb, unless it looks like a name or a number.
        if let ([_], Some(next)) = (path.as_slice(), words.get(1))
            && next.bytes().all(|byte| byte.is_ascii_lowercase())
        {
            path.push(next);
        }
        return nearest(program, &path);
    }
    None
}

/// Keeps the parser's tip about similar commands only for a typo. By itself, it takes `node` for `notice`.
pub fn keep_only_typos(error: &mut clap::Error) {
    let typed = error.get(ContextKind::InvalidSubcommand).map(ToString::to_string).unwrap_or_default();
    let Some(ContextValue::Strings(mut similar)) = error.remove(ContextKind::SuggestedSubcommand) else {
        return;
    };
    // A letter in front makes another word: `lock` is no typo of `clock`, nor `block` of `lock`.
    let is_other_word = |name: &str| name.ends_with(&typed) || typed.ends_with(name);
    similar.retain(|name| strsim::damerau_levenshtein(name, &typed) <= 1 && !is_other_word(name));
    if !similar.is_empty() {
        error.insert(ContextKind::SuggestedSubcommand, ContextValue::Strings(similar));
    }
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

fn is_common_verb(word: &str) -> bool {
    SYNONYMS.iter().any(|verbs| verbs.contains(&word))
}

fn synonyms(word: &str) -> impl Iterator<Item = &'static str> {
    let is_replaceable = !SPECIFIC_VERBS.contains(&word);
    let groups = SYNONYMS.iter().filter(move |verbs| is_replaceable && verbs.contains(&word));
    groups.flat_map(|verbs| verbs.iter().copied())
}

/// The commands of the whole tree that have each typed word among their names. Descriptions don't count, because they
/// mention many things that their command doesn't do.
fn nearest(program: &Command, typed: &[&str]) -> Option<String> {
    let words: Vec<&str> = typed.iter().flat_map(|word| word.split('-')).collect();
    // A verb alone, such as `list`, would match half of all commands.
    if words.iter().all(|word| is_common_verb(word)) {
        return None;
    }

    // Such a verb acts on the noun next to it: `zone remove` doesn't mean `zone provider remove`.
    let has_common_verb = words.iter().any(|word| is_common_verb(word));
    let depth = if has_common_verb { typed.len() } else { usize::MAX };
    let total = |(path, _): &(String, String)| -> Option<(u32, Reverse<usize>)> {
        let last_words = path.split_whitespace().rev().take(depth);
        let names = Vec::from_iter(last_words.flat_map(|word| word.split('-')));
        let scores = Vec::from_iter(words.iter().map(|word| score(word, &names)));
        // `registrar list` fits better than `registrar api-token list`.
        let length = path.split([' ', '-']).count();
        (!scores.contains(&0)).then(|| (scores.iter().sum(), Reverse(length)))
    };

    let mut commands = leaves(program);
    // A noun of the first level keeps its meaning: `create account` doesn't mean `disclosure account open`.
    let mut nouns =
        program.get_subcommands().map(Command::get_name).chain(FIRST_WORDS.iter().map(|(word, _)| *word));
    if has_common_verb && nouns.any(|noun| typed.iter().any(|word| is_spelling_of(noun, word))) {
        commands.retain(|(path, _)| path.split_whitespace().count() <= typed.len());
    }

    let best = commands.iter().filter_map(total).max()?;
    let nearest = Vec::from_iter(commands.iter().filter(|command| total(command) == Some(best)));
    if nearest.len() > NEAREST_MAX {
        return None;
    }

    let line = |(path, about): &(String, String)| {
        format!("\n  namingo-admin{path}: {}", about.split(". ").next().unwrap_or_default())
    };
    Some(format!("The nearest commands are:{}", String::from_iter(nearest.into_iter().map(line))))
}

/// The path and the description of each command that has no subcommands.
fn leaves(program: &Command) -> Vec<(String, String)> {
    let mut found = Vec::new();
    let mut open = vec![(String::new(), program)];
    while let Some((path, command)) = open.pop() {
        open.extend(command.get_subcommands().map(|it| (format!("{path} {}", it.get_name()), it)));
        if !command.has_subcommands() {
            found.push((path, command.get_about().map(ToString::to_string).unwrap_or_default()));
        }
    }
    found.sort();
    found
}

/// How well a word fits the names of a command: 0 if not at all, and more for a verb itself than for its synonym.
fn score(word: &str, names: &[&str]) -> u32 {
    if is_common_verb(word) {
        return u32::from(names.contains(&word))
            + u32::from(synonyms(word).any(|verb| names.contains(&verb)));
    }

    let is_named = names.iter().any(|name| is_spelling_of(name, word));
    let others = OTHER_WORDS.iter().filter(|(theirs, _)| theirs.iter().any(|it| is_spelling_of(it, word)));
    let has_our_word = others.flat_map(|(_, ours)| *ours).any(|ours| names.contains(ours));
    u32::from(is_named || has_our_word)
}

/// Whether `word` is `name`, its plural, or has one typo. A letter in front makes another word: `block` is not `lock`.
fn is_spelling_of(name: &str, word: &str) -> bool {
    name.chars().next() == word.chars().next()
        && strsim::damerau_levenshtein(name, word) <= 1
        && strsim::jaro_winkler(name, word) >= SIMILARITY_MIN
}
