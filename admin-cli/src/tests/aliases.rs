//! Commands and flags with two names: the help shows one, and the other means the same.

use crate::{Cli, command_line};
use clap::Parser;

/// Command lines with each hidden word in the form `hidden|shown`.
const LINES: [&str; 39] = [
    "money|billing accounts",
    "billing billing|profile alpha --group volume",
    "billing book|adjust alpha 1 --of|--entry 1.0.0 --reason r",
    "billing check|reconcile",
    "billing seller --alone|--approval-threshold 1",
    "person|user list",
    "user change|update ada --role abuse",
    "user code|totp GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ",
    "user password ada --new-codes|--reset-totp",
    "user certificate withdraw|revoke ada 00",
    "history person|user ada --limit 5",
    "journal --person|--user ada --verb|--command domain_update --limit 5",
    "domain class|set-class a.example --to standard --reason r",
    "domain create a.example --registrar alpha --free|--waive-fee r",
    "domain renew a.example --free|--waive-fee r",
    "domain restore a.example --free|--waive-fee r",
    "domain list --zone|--tld example --rows|--limit 5",
    "domain search a --zone|--tld example",
    "domain count --zone|--tld example",
    "registrar update alpha --withdraw-certificate|--revoke-certificate 00",
    "registrar suspend alpha --reason|--note r",
    "tld reserve example nic --reason|--note r",
    "approval refuse|reject 1",
    "disclosure refuse|reject 1 --reason r",
    "disclosure propose 1 --give|--fields name --reason r",
    "zone thaw|unfreeze example",
    "zone provider change|update quay",
    "mail returned|bounce",
    "verification judge|review c --true|--verified name --false|--failed email --back|--insufficient phone --reason r",
    "verification distrust|revoke-attestations alpha --since 2027-01-01 --reason r",
    "verification rules|settings --quiet-days|--secrecy-days 1",
    "verification list --zone|--tld example",
    "verification extend c --zone|--tld example --days 1 --reason r",
    "verification hold c --zone|--tld example --reason r",
    "verification withdraw c --zone|--tld example --reason r",
    "import try|dry-run files --zone|--tld example --mend|--repair",
    "import run files --without-refused|--skip-refused --reason r",
    "import end|finish 1 --reason r",
    "export copy --form|--format deposit --zone|--tld example --reason r",
];

/// The first word of a command line that is accepted, but that the help does not show.
pub fn hidden_word<'w>(program: &clap::Command, words: impl IntoIterator<Item = &'w str>) -> Option<&'w str> {
    let mut command = program;
    for word in words {
        if let Some(flag) = word.strip_prefix("--") {
            if command
                .get_arguments()
                .any(|arg| arg.get_aliases().is_some_and(|hidden| hidden.contains(&flag)))
            {
                return Some(word);
            }
        } else if let Some(subcommand) = command.find_subcommand(word) {
            if subcommand.is_hide_set() || subcommand.get_name() != word {
                return Some(word);
            }
            command = subcommand;
        }
    }
    None
}

fn parse(words: &[&str]) -> String {
    let cli = Cli::try_parse_from([&["namingo-admin"], words].concat());
    format!("{:?}", cli.unwrap_or_else(|error| panic!("{words:?}: {error}")))
}

#[test]
fn a_hidden_word_means_the_same_as_the_shown_one() {
    let program = command_line();
    for line in LINES {
        let shown: Vec<&str> = line.split(' ').map(|word| word.rsplit('|').next().unwrap()).collect();
        assert_eq!(hidden_word(&program, shown.clone()), None, "{line}");
        for (at, word) in line.split(' ').enumerate() {
            let Some((hidden, _)) = word.split_once('|') else { continue };
            let mut words = shown.clone();
            words[at] = hidden;
            assert_eq!(parse(&words), parse(&shown), "{line}");
            assert_eq!(hidden_word(&program, words), Some(hidden), "{line}");
        }
    }
    for action in ["resume", "discard"] {
        parse(&["jobs", action]);
        assert_eq!(hidden_word(&program, ["jobs", action]), Some(action));
    }
}
