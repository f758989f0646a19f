//! Names the right command after a wrong command line whose meaning is clear. In doubt, it names none, and leaves
//! similar spellings to the parser.

use clap::Command;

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
const FIRST_WORDS: &[(&str, &str)] = &[
    (
        "version",
        "The option `--version` shows that of this program. Those of the nodes are in `namingo-admin cluster status`.",
    ),
    ("node", LIST_NODES),
    ("nodes", LIST_NODES),
    ("nameserver", "Name servers are hosts: see `namingo-admin host --help`."),
    ("registrant", "Registrants are contacts: see `namingo-admin contact --help`."),
    ("reserve", RESERVE),
    ("restore", "See `namingo-admin backup restore --help`, or `namingo-admin domain restore --help`."),
    ("escrow", "Escrow deposits are a duty: see `namingo-admin duty --help`."),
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
        break;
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
    let is_replaceable = !SPECIFIC_VERBS.contains(&word);
    let groups = SYNONYMS.iter().filter(move |verbs| is_replaceable && verbs.contains(&word));
    groups.flat_map(|verbs| verbs.iter().copied())
}
