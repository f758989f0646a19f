//! Tests that an edge gets only its own part of `cluster.toml`.

use config::{
    ClusterFile,
    join::{Invitation, join},
};
use std::{fs, net::TcpListener, path::Path, thread, time::Duration};

/// Whatever an edge must not get has the word `secret`. Node 2 has no certificate, and node 3 orders one.
const WHOLE: &str = "# a secret in a comment
[cluster]
name = 'example'
data_dir = 'data'
state_cache_mib = 77
translations_dir = 'texts'
invoice_fonts = ['secret.ttf']
heartbeat_url_file = 'secret.url'
[repository]
name = 'main'
roid_suffix = 'X'
terms = \"Two\\n'lines'\"
[access]
refused = ['203.0.113.0/24']
[limits.whois]
idle_s = 7
[dns_checks]
scan_rate = 3
[webhooks]
ca_file = 'secret.pem'
[http_proxy]
url = 'http://secret-user:secret-password@127.0.0.1:3128'
[backup]
to = 'secret-backups'
[mail]
server = 'secret.invalid'
user = 'secret-user'
password_file = 'secret.password'
from = 'secret@nic.example'
returns = 'secret-returns@nic.example'
staff = 'secret-staff@nic.example'
pages = 'https://panel.nic.example/'
[service]
url = 'https://secret.invalid/cases'
secret_file = 'secret.service'
[feed.secret]
url = 'https://feeds.invalid/secret-key'
category = 'phishing'
header_file = 'secret.header'
[stripe]
key_file = 'secret.stripe'
amount_max = ['5000.00 EUR']
[acme]
directory = 'https://127.0.0.1:1/'
agree_to_terms = true
eab_key_id = 'account'
eab_key_file = 'account.key'
[node.1]
role = 'voter'
raft = '127.0.0.1:7001'
admin = '127.0.0.1:7091'
epp = '127.0.0.1:7700'
epp_acme = 'epp.nic.example'
panel = '127.0.0.1:7070'
panel_certificate = 'secret.crt'
panel_key = 'secret.key'
acme_http = '127.0.0.1:7080'
[node.2]
role = 'edge'
raft = '127.0.0.1:7101'
admin = '127.0.0.1:7191'
whois = '127.0.0.1:7143'
label = 'Sydney'
memory_mib = 256
[node.3]
role = 'edge'
raft = '127.0.0.1:7201'
admin = '127.0.0.1:7291'
rdap_https = '127.0.0.1:7243'
rdap_acme = 'rdap.nic.example'
";

fn parse(text: &str) -> ClusterFile {
    ClusterFile::parse(Path::new("nowhere/cluster.toml"), text).unwrap()
}

#[test]
fn an_edge_gets_its_settings_and_its_peers_but_no_secret() {
    let whole = parse(WHOLE);
    for id in [2, 3] {
        let text = whole.edge_text(id).unwrap();
        assert!(!text.contains("secret"), "{text}");
        assert!(!text.contains("cluster init"), "{text}");

        let part = parse(&text);
        assert_eq!(part.nodes[&id], whole.nodes[&id]);
        assert_eq!(part.nodes[&1].addresses.raft, whole.nodes[&1].addresses.raft);
        assert_eq!(part.terms, whole.terms);
        assert_eq!(part.access, whole.access);
        assert_eq!(part.limits, whole.limits);
        assert_eq!(part.memory_budget(id), whole.memory_budget(id));
        assert_eq!(part.translations_dir, whole.translations_dir);
        assert_eq!(part.panel_url(), whole.panel_url());
        assert_eq!(part.login_hosts(), whole.login_hosts());
        assert_eq!(part.edge_text(id).unwrap(), text, "a second time changes nothing");
    }

    for other in [1, 9] {
        assert!(whole.edge_text(other).unwrap_err().to_string().contains("not an edge"));
    }
}

#[test]
fn only_an_edge_that_orders_a_certificate_gets_acme_and_the_proxy() {
    let whole = parse(WHOLE);
    let plain = parse(&whole.edge_text(2).unwrap());
    assert!(plain.acme.is_none() && plain.http_proxy.is_none());

    let ordering = parse(&whole.edge_text(3).unwrap());
    assert_eq!(ordering.acme, whole.acme);
    assert_eq!(ordering.http_proxy.unwrap().url.as_str(), "http://127.0.0.1:3128/");
}

#[test]
fn the_surplus_of_a_file_is_named_without_its_values() {
    let whole = parse(WHOLE);
    assert_eq!(
        Vec::from_iter(whole.surplus_for_edge(2)).join(" "),
        "acme backup cluster.heartbeat_url_file cluster.invoice_fonts dns_checks feed.secret http_proxy mail node.1 \
         node.3 service stripe webhooks"
    );

    // The edge's operator may give it a login of its own at the proxy.
    let own = whole.edge_text(3).unwrap().replace("http://127", "http://edge:own@127");
    assert!(parse(&own).surplus_for_edge(3).is_empty());
}

#[test]
fn a_password_in_a_url_is_a_secret() {
    let whole = parse(WHOLE);
    assert!(whole.has_secret_urls());

    let part = whole.edge_text(3).unwrap();
    assert!(!parse(&part).has_secret_urls());
    assert!(parse(&part.replace("http://127", "http://user:password@127")).has_secret_urls());
}

#[test]
fn each_secret_file_is_known_by_its_name() {
    assert_eq!(
        Vec::from_iter(parse(WHOLE).secret_file_names()).join(" "),
        "account.key s3-credentials secret.header secret.key secret.password secret.service secret.stripe secret.url"
    );
}

#[test]
fn an_edge_lists_what_it_does_not_need_but_not_the_template_of_the_package() {
    let machine = tempfile::tempdir().unwrap();
    let elsewhere = tempfile::tempdir().unwrap();
    let stripe = elsewhere.path().join("stripe");
    let whole = WHOLE.replace("secret.stripe", stripe.to_str().unwrap());
    let whole = ClusterFile::parse(&machine.path().join("cluster.toml"), &whole).unwrap();
    let part = ClusterFile::parse(&whole.path, &whole.edge_text(3).unwrap()).unwrap();
    let credentials = machine.path().join("s3-credentials");
    let account = machine.path().join("account.key");
    let header = machine.path().join("secret.header");

    fs::write(&credentials, "[default]\n#aws_secret_access_key =\n").unwrap();
    fs::write(&account, "its own binding\n").unwrap();
    assert!(whole.possible_secrets_at_edge(3).is_empty());
    assert_eq!(whole.possible_secrets_at_edge(2), [account].into());

    fs::write(&credentials, "[default]\naws_secret_access_key = secret\n").unwrap();
    fs::write(&header, "secret\n").unwrap();
    fs::write(&stripe, "secret\n").unwrap();
    assert_eq!(part.possible_secrets_at_edge(3), [credentials.clone(), header.clone()].into());
    assert_eq!(whole.possible_secrets_at_edge(3), [credentials, header, stripe].into());
}

#[test]
fn an_edges_own_key_is_not_listed_however_its_path_is_written() {
    let machine = tempfile::tempdir().unwrap();
    let own = "label = 'Sydney'\nrdap_https = '127.0.0.1:7144'\nrdap_certificate = 'rdap.crt'\nrdap_key = 'tls/../secret.key'";
    let part = parse(&WHOLE.replace("label = 'Sydney'", own)).edge_text(2).unwrap();
    let part = ClusterFile::parse(&machine.path().join("cluster.toml"), &part).unwrap();
    let copy = machine.path().join("tls/secret.key");

    fs::create_dir(machine.path().join("tls")).unwrap();
    fs::write(machine.path().join("secret.key"), "for RDAP\n").unwrap();
    fs::write(&copy, "for the panel\n").unwrap();
    assert_eq!(part.possible_secrets_at_edge(2), [copy].into());
    assert!(!part.secret_file_names().contains("secret.key"));
}

/// Lets a node of the cluster in `authority` join, with its file at `config`.
fn invite(authority: &Path, node: u64, config: &Path) {
    let free = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let lifetime = Duration::from_secs(60);
    let mut invitation = Invitation::open(authority, &[node], &free.into(), lifetime).unwrap();
    let token = invitation.tokens().next().unwrap().clone();
    thread::scope(|scope| {
        let joining =
            scope.spawn(|| join(&token, config, false).map(drop).map_err(|error| error.to_string()));
        invitation.next_event().unwrap();
        assert_eq!(joining.join().unwrap(), Ok(()));
    });
}

#[test]
fn a_join_leaves_no_secret_at_an_edge_and_keeps_the_file_of_the_authority() {
    let home = tempfile::tempdir().unwrap();
    let authority = home.path().join("cluster.toml");
    fs::write(&authority, WHOLE).unwrap();
    fs::write(home.path().join("secret.password"), "secret").unwrap();
    config::init(&ClusterFile::load(&authority).unwrap()).unwrap();

    // The machine has the files of an earlier join.
    let machine = tempfile::tempdir().unwrap();
    for name in ["cluster.toml", "cluster.toml.old"] {
        fs::write(machine.path().join(name), WHOLE).unwrap();
    }
    invite(&authority, 2, &machine.path().join("cluster.toml"));
    assert!(machine.path().join("data/node-2/node.key").exists());
    for path in test_support::files_below(machine.path()) {
        assert!(!fs::read_to_string(&path).unwrap().contains("secret"), "{}", path.display());
    }

    invite(&authority, 3, &authority);
    assert!(fs::read_to_string(&authority).unwrap().contains("secret-backups"));
}

#[test]
fn only_a_voter_gets_the_key_of_the_external_account() {
    let home = tempfile::tempdir().unwrap();
    let authority = home.path().join("cluster.toml");
    fs::write(&authority, WHOLE).unwrap();
    fs::write(home.path().join("account.key"), "shared").unwrap();
    config::init(&ClusterFile::load(&authority).unwrap()).unwrap();

    let voter = tempfile::tempdir().unwrap();
    invite(&authority, 1, &voter.path().join("cluster.toml"));
    assert_eq!(fs::read_to_string(voter.path().join("account.key")).unwrap(), "shared");

    let edge = tempfile::tempdir().unwrap();
    invite(&authority, 3, &edge.path().join("cluster.toml"));
    assert!(!edge.path().join("account.key").exists());
}
