//! The command tree has one grammar: `NOUN list`, `NOUN show`, `NOUN history`, and the same options for every list.

use crate::{command_line, guesses};
use clap::{Args, Command};

/// Commands with subcommands that are no kind of object, by reason.
const NO_OBJECTS: [(&str, &[&str]); 4] = [
    (
        "there is one, which `status` or `show` describes",
        &["branding", "clock", "cluster", "data", "jobs", "mail", "move", "restore-hold", "settings", "tmch"],
    ),
    (
        "it groups actions on other objects",
        &["billing", "duty set", "history", "privacy", "registrar api", "report"],
    ),
    ("`user show` has them", &["user certificate", "user unix-user"]),
    ("it is a tool", &["doctor", "epp", "rst"]),
];
/// Lists that neither their last word nor their help gives away.
const OTHER_LISTS: [&str; 4] = ["billing statement", "journal", "tld show", "undo show"];

/// The options that a command has, with their kinds of values.
fn list_options(command: &Command) -> Vec<String> {
    let find = |long: &str| command.get_arguments().find(|arg| arg.get_long() == Some(long));
    let found = ["limit", "cursor", "columns", "format"].into_iter().filter_map(find);
    found.map(|arg| format!("{} {:?}", arg.get_id(), arg.get_value_parser().type_id())).collect()
}

fn collect_gaps(command: &Command, path: &str, gaps: &mut Vec<String>) {
    if !command.has_subcommands() {
        let is_list =
            ["list", "search", "history"].iter().any(|verb| path.split(' ').any(|word| word == *verb))
                || command.get_about().is_some_and(|about| about.to_string().starts_with("List "))
                || OTHER_LISTS.contains(&path);
        let common = crate::output::list::ListOptions::augment_args(Command::new("list"));
        if is_list && list_options(command) != list_options(&common) {
            gaps.push(format!("{path} lacks ListOptions"));
        }
        return;
    }

    let is_object = NO_OBJECTS.iter().all(|(_, all)| !all.contains(&path));
    for verb in ["list", "show"] {
        if is_object && command.find_subcommand(verb).is_none() {
            gaps.push(format!("{path} lacks {verb}"));
        }
    }
    // Its commands are those of the protocol.
    if path != "epp" {
        for subcommand in command.get_subcommands() {
            collect_gaps(subcommand, &format!("{path} {}", subcommand.get_name()), gaps);
        }
    }
}

#[test]
fn every_kind_of_object_has_list_and_show_and_every_list_the_common_options() {
    let program = command_line();
    let mut gaps = Vec::new();
    for command in program.get_subcommands() {
        collect_gaps(command, command.get_name(), &mut gaps);
    }
    for kind in program.find_subcommand("history").unwrap().get_subcommands().map(Command::get_name) {
        if program.find_subcommand(kind).and_then(|noun| noun.find_subcommand("history")).is_none() {
            gaps.push(format!("{kind} lacks history"));
        }
    }
    assert!(gaps.is_empty(), "{}", gaps.join("\n"));

    let planted = Command::new("auction").subcommand(Command::new("list"));
    collect_gaps(&planted, "auction", &mut gaps);
    assert_eq!(gaps, ["auction lacks show", "auction list lacks ListOptions"]);
}

#[test]
fn a_guess_names_the_right_command() {
    let program = command_line();
    for (guess, expected) in [
        ("domain transfer a.example --to=beta", Some("domain move NAME --to")),
        ("--node 1 token list --registrar alpha", Some("registrar api-token list")),
        ("domain suspend a.example --reason r", Some("domain hold NAME")),
        ("payment add alpha 100", Some("billing pay")),
        ("domain info a.example", Some("`domain show`")),
        ("zone provider create quay", Some("`zone provider add`")),
        ("--data-dir data domain info a.example", Some("`domain show`")),
        ("jobs list", Some("`jobs status`")),
        ("registrar credit alpha 10", Some("billing adjust")),
        ("reserve shop.example", Some("namingo-admin tld reserve")),
        ("nameserver list", Some("namingo-admin host")),
        ("registrar statement alpha", Some("billing statement")),
        ("domain log a.example", Some("`domain history`")),
        ("registrar logs alpha", Some("`registrar history`")),
        ("reserved list", Some("tld show TLD --names")),
        ("domain unsuspend a.example", Some("domain unhold NAME")),
        ("registrar unsuspend alpha", Some("registrar resume")),
        ("domain reserve a.example", Some("tld reserve TLD")),
        ("price set example 12.00", Some("tld export TLD")),
        ("edge add", Some("cluster add-node")),
        ("edge list", Some("cluster status")),
        ("cluster failover", Some("cluster transfer-leader")),
        ("user disable ada", Some("user suspend")),
        ("payment list", Some("billing transactions")),
        ("config show", Some("cluster.toml")),
        ("version", Some("--version")),
        ("restore backup.tar", Some("namingo-admin backup restore")),
        ("promote n2", Some("cluster transfer-leader")),
        ("whois a.example", Some("domain show")),
        ("cluster start", Some("namingo-node run")),
        ("acount list", None),
        ("account open", Some("billing accounts")),
        ("invoice list", Some("billing invoices")),
        ("transaction list", Some("billing transactions")),
        ("audit list", Some("namingo-admin journal")),
        ("create account", None),
        ("registrant list", Some("namingo-admin contact")),
        ("start node", None),
        ("registrar login alpha", None),
        ("registrar block alpha", None),
        ("domain expire a.example", None),
        ("payment purge", None),
        ("dns delete", None),
        ("login", None),
        ("setup", None),
        ("domain open a.example", None),
        ("backup schedule", None),
        ("zone delete example", None),
        ("reservation remove", None),
        ("cluster xyzzy", None),
        ("promotion xyzzy", None),
        ("cluster invoice", None),
        ("xyzzy list", None),
        ("xyzzy", None),
        ("domain transfer a.example", None),
        ("domain show get", None),
    ] {
        let words: Vec<String> = guess.split(' ').map(str::to_owned).collect();
        match (guesses::hint(&program, &words), expected) {
            (Some(hint), Some(expected)) => assert!(hint.contains(expected), "{guess}: {hint}"),
            (hint, expected) => assert_eq!(hint.as_deref(), expected, "{guess}"),
        }
    }
}

#[test]
fn a_guess_names_no_command_that_only_sounds_alike() {
    let hint = guesses::hint(&command_line(), &["cluster".to_owned(), "restart".to_owned()]).unwrap();
    assert!(hint.contains("cluster drain") && !hint.contains("cluster recover"), "{hint}");
}

#[test]
fn the_parser_names_a_similar_command() {
    for (typed, expected) in [("domian renew", "'domain'"), ("cluster remove", "'remove-node'")] {
        let words = ["namingo-admin"].into_iter().chain(typed.split(' '));
        let message = command_line().try_get_matches_from(words).unwrap_err().render().to_string();
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn each_option_for_a_past_time_takes_a_printed_time_and_refuses_a_time_of_day() {
    let mut commands = vec![command_line()];
    let mut count = 0;
    while let Some(command) = commands.pop() {
        commands.extend(command.get_subcommands().cloned());
        for option in command.get_arguments() {
            if !option.get_help().is_some_and(|help| help.to_string().contains("a span back from now")) {
                assert_ne!(option.get_id(), "since", "{command}");
                continue;
            }

            let alone = Command::new("test")
                .arg(clap::Arg::new("time").value_parser(option.get_value_parser().clone()));
            let parse =
                |text| alone.clone().try_get_matches_from(["test", text]).map_err(|it| it.to_string());
            for text in ["25. März 2027, 14:02:07.000", "25 mars 2027 à 14:02 UTC", "14h"] {
                assert_eq!(parse(text).err(), None, "{command}");
            }
            for text in ["14:02:07", "14:02", "2:02:07.013", "14:02 UTC"] {
                assert!(parse(text).is_err_and(|it| it.contains("needs its date")), "{command} {text}");
            }
            count += 1;
        }
    }
    assert!(count > 20, "{count}");
    assert!(command_line().try_get_matches_from(["namingo-admin", "clock", "advance", "01:30:00"]).is_ok());
}
