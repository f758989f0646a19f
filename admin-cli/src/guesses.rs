//! Names the right command after a wrong command line whose meaning is clear.

use clap::Command;

/// Words that mean something else here, each with what was probably meant.
const OTHER_MEANINGS: [(&[&str], &str); 6] = [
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
    (&["node", "list"], "The nodes are in `namingo-admin cluster status`."),
    (
        &["tld", "update"],
        "A TLD's policy is a file. To change it, begin with: `namingo-admin tld export TLD`",
    ),
];

/// Verbs that mean about the same. The first one that a noun has is suggested.
const SYNONYMS: [&[&str]; 5] = [
    &["list", "status", "ls"],
    &["show", "status", "view", "info", "get"],
    &["create", "add", "open", "schedule", "issue", "new", "register"],
    &["update", "set", "edit"],
    &["delete", "remove", "revoke", "cancel", "rm"],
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

    let mut command = program;
    let mut path = Vec::new();
    for word in words {
        if let Some(subcommand) = command.find_subcommand(word) {
            command = subcommand;
            path.push(subcommand.get_name());
            continue;
        }
        let synonyms = SYNONYMS.iter().filter(|verbs| verbs.contains(&word.as_str()));
        let mut verbs = synonyms.flat_map(|verbs| verbs.iter());
        if let Some(verb) = verbs.find(|verb| command.find_subcommand(verb).is_some()) {
            return Some(format!("The command for this is `{} {verb}`.", path.join(" ")));
        }
    }
    None
}
