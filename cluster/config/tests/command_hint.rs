//! Tests how printed commands get their options.

use config::command_hint::{ConnectionOptions, quote};

#[test]
fn commands_get_the_options_in_use_once() {
    let node = ConnectionOptions {
        config: Some("my files/cluster.toml".into()),
        data_dir: Some("my $data".into()),
        node: Some(2),
        ..ConnectionOptions::default()
    };
    let remote = ConnectionOptions {
        endpoint: Some("https://[::1]:7091".into()),
        admin_cert_dir: Some("admin-ada".into()),
        ..ConnectionOptions::default()
    };
    for (options, text, expected) in [
        (
            &node,
            "see `namingo-admin mail status`",
            "see `namingo-admin --data-dir 'my $data' --node 2 mail status`",
        ),
        (
            &node,
            "`namingo-admin cluster replace-node 12`",
            "`namingo-admin cluster replace-node 12 --config 'my files/cluster.toml'`",
        ),
        (
            &node,
            "namingo-admin: namingo-admin --node 1 keys list",
            "namingo-admin: namingo-admin --node 1 keys list",
        ),
        (
            &remote,
            "namingo-admin keys list\nnamingo-admin approval approve 7",
            "namingo-admin --endpoint 'https://[::1]:7091' --admin-cert-dir admin-ada keys list\n\
             namingo-admin --endpoint 'https://[::1]:7091' approval approve 7",
        ),
    ] {
        assert_eq!(options.complete(text), expected);
        assert_eq!(options.complete(expected), expected);
    }
}

#[test]
fn a_shell_reads_quoted_values_back() {
    for word in ["plain.toml", "", "two words", "Ada's", "$HOME `x` \"y\"", "a\\b*", "münchen;"] {
        let script = format!("printf '[%s]' {}", quote(word));
        let output = std::process::Command::new("sh").args(["-c", &script]).output().unwrap();
        assert_eq!(String::from_utf8(output.stdout).unwrap(), format!("[{word}]"));
    }
}

#[test]
fn text_that_looks_like_a_command_can_stay_as_it_is() {
    let options =
        ConnectionOptions { config: Some("c.toml".into()), node: Some(2), ..ConnectionOptions::default() };
    assert_eq!(
        options.complete_command("namingo-admin registrar api-token revoke alpha 'namingo-admin doctor'"),
        "namingo-admin --node 2 registrar api-token revoke alpha 'namingo-admin doctor'"
    );

    for (text, note) in [
        ("see `namingo-admin doctor`", Some(" (add the options --node 2)")),
        ("`namingo-admin cluster replace-node 2`", Some(" (add the options --config c.toml)")),
        ("see `namingo-admin --node 2 doctor`", None),
    ] {
        assert_eq!(options.note(text).as_deref(), note);
    }
}
