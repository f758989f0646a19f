//! What an import leaves out is reserved, so no name of the old registry becomes free.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
    fs,
};
use test_support::Rng;

const SOA: &str = "$ORIGIN xa.\n@ IN SOA a.host.invalid. dns.host.invalid. 1 1 1 1 1\n";
const DEFAULTS: &str = "--default-registrar alpha --default-expiry 2030-01-31";

async fn start() -> Node {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "xa", "--open"]).await;
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha"]).await;
    node
}

fn write(node: &Node, name: &str, text: &str) {
    let path = node.data_dir().join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

/// Returns all that the command prints. An import that refuses something ends with 1.
async fn text(node: &Node, line: &str) -> String {
    let output = run_on(node, &Vec::from_iter(line.split(' '))).await;
    output.out + &output.err
}

/// Returns what `import run` and `import finish` print.
async fn import(node: &Node, number: u64, files: &str) -> String {
    let run = text(node, &format!("import run {files} --skip-refused --reason test")).await;
    let finish = text(node, &format!("import finish {number} --force --reason test")).await;
    assert!(finish.contains("is finished"), "{run}{finish}");
    run + &finish
}

/// A table of an export. The first cell names a row.
#[derive(Clone)]
struct Table {
    header: Vec<String>,
    rows: Vec<Vec<String>>,
}

impl Table {
    fn column(&self, title: &str) -> usize {
        self.header.iter().position(|cell| cell == title).unwrap()
    }

    fn cell(&self, key: &str, title: &str) -> Option<&str> {
        self.rows.iter().find(|row| row[0] == key).map(|row| row[self.column(title)].as_str())
    }

    fn keys(&self) -> Vec<&str> {
        self.rows.iter().map(|row| row[0].as_str()).collect()
    }

    /// No cell gets quotes, so a damaged one can break its row.
    fn text(&self) -> String {
        let mut text = self.header.join(",") + "\n";
        for row in &self.rows {
            let _ = writeln!(text, "{}", row.join(","));
        }
        text
    }
}

async fn export(node: &Node) -> BTreeMap<&'static str, Table> {
    let folder = node.data_dir().join("export");
    let _ = fs::remove_dir_all(&folder);
    let output = run_on(node, &["export", "export", "--reason", "test"]).await;
    assert_eq!(output.status, 0, "{}", output.err);

    let read = |name: &'static str| {
        let text = fs::read_to_string(folder.join(format!("{name}.csv"))).unwrap();
        let mut rows = text.lines().map(|line| spreadsheet::split_line(line, ',').unwrap());
        let header = rows.next().unwrap();
        (name, Table { header, rows: rows.collect() })
    };
    ["contacts", "domains", "hosts", "reserved"].map(read).into()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn names_of_a_zone_are_reserved_until_an_import_brings_them() {
    let node = start().await;
    run_ok(&node, &["tld", "reserve", "xa", "www"]).await;
    let records = "one NS a.host.invalid.\nmail MX 10 a.host.invalid.\nwww.web A 208.77.188.1\n\
                   www CNAME a.host.invalid.\na.deep NS a.host.invalid.\n_dmarc TXT none\n";
    write(&node, "old.zone", &format!("{SOA}{records}"));
    let counted = "until an import brings them: 4\n  deep.xa, mail.xa, web.xa, www.xa\n";
    let tried = text(&node, &format!("import dry-run old.zone {DEFAULTS}")).await;
    assert!(tried.contains(counted), "{tried}");
    let done = import(&node, 1, &format!("old.zone {DEFAULTS}")).await;
    assert!(done.contains(counted) && done.contains("3 names in xa were left out"), "{done}");

    let reserved = export(&node).await.remove("reserved").unwrap();
    assert_eq!(reserved.keys(), ["deep.xa", "mail.xa", "web.xa", "www.xa"]);
    assert!(reserved.cell("deep.xa", "note").unwrap().contains("more than one label below a TLD"));
    assert!(reserved.cell("mail.xa", "note").unwrap().contains("has records in the old zone"));
    assert_eq!(reserved.cell("www.xa", "note"), Some(""));

    write(
        &node,
        "rest/domains.csv",
        "name,expiry,registrar\nmail.xa,2030-01-31,alpha\nwww.xa,2030-01-31,alpha\n",
    );
    write(&node, "rest/reserved.csv", "name,state\nweb.xa,blocked\n");
    let done = import(&node, 2, "rest").await;
    assert!(done.contains("1 name in xa was left out"), "{done}");
    let tables = export(&node).await;
    assert_eq!(tables["domains"].rows.len(), 3);
    assert_eq!(tables["reserved"].keys(), ["deep.xa", "web.xa", "www.xa"]);
    assert_eq!(tables["reserved"].cell("web.xa", "state"), Some("blocked"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_advice_after_a_refused_row_finishes_the_import() {
    let node = start().await;
    write(&node, "files/domains.csv", "name,expiry,registrar\none.xa,2030-01-31,alpha\ntwo.xa,never,alpha\n");

    let run = text(&node, "import run files --skip-refused --reason test").await;
    let finish = "import finish 1 --force --reason";
    assert!(run.contains("expect the comparison to fail") && run.contains(finish), "{run}");
    let compared = text(&node, "import compare files --reason test").await;
    assert!(compared.contains("Mismatches: 1\n"), "{compared}");
    let refused = text(&node, "import finish 1 --reason test").await;
    assert!(refused.contains("the registry may differ from the files"), "{refused}");
    let report = text(&node, "doctor --json").await;
    assert!(report.contains(finish), "{report}");

    let tried = text(&node, &format!("{finish} test --dry-run")).await;
    assert!(tried.contains("1 name in xa was left out") && tried.contains("This is a dry run"), "{tried}");
    let finished = text(&node, &format!("{finish} test")).await;
    assert!(finished.contains("import 1 is finished"), "{finished}");

    let accept = "doctor accept imports:1 --reason TEXT";
    let report = text(&node, "doctor --json").await;
    assert!(report.contains(accept), "{report}");
    assert_eq!(run_on(&node, &Vec::from_iter(accept.split(' '))).await.status, 0);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_dry_run_counts_each_row_as_accepted_or_refused() {
    let node = start().await;
    let rows = "one.xa,2030-01-31,alpha\nunreadable.xa,never,alpha\n-invalid.xa,2030-01-31,alpha\n";
    write(&node, "files/domains.csv", &format!("name,expiry,registrar\n{rows}"));

    let tried = text(&node, "import dry-run files").await;
    let words = Vec::from_iter(tried.split_whitespace()).join(" ");
    assert!(words.contains("ANNOUNCED ACCEPTED REFUSED") && words.contains("domains - 1 2 "), "{tried}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_domain_that_never_expires_is_not_left_out() {
    let node = start().await;
    write(&node, "files/domains.csv", "name,expiry,registrar\nforever.xa,9999-12-31,alpha\n");
    let done = import(&node, 1, "files").await;

    let domains = export(&node).await.remove("domains").unwrap();
    let expiry = domains.cell("forever.xa", "expiry");
    assert!(expiry.is_some_and(|expiry| expiry.starts_with("9999-12-30T")), "{expiry:?}: {done}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn names_are_reserved_even_if_no_row_can_be_read() {
    let node = start().await;
    let rows = "alpha,never,date.xa\nalpha,2030-01-31,a@mail.xa,wide.xa\nalpha,#REF!,formula.xa\n\
                \"al\"pha,2030-01-31,quote.xa\n";
    write(&node, "files/domains.csv", &format!("registrar,expiry,name\n{rows}"));
    write(&node, "files/hosts.csv", "name,registrar,created\nns.host.xa,alpha,never\n");
    import(&node, 1, "files").await;

    let reserved = export(&node).await.remove("reserved").unwrap();
    assert_eq!(reserved.keys(), ["date.xa", "formula.xa", "host.xa", "quote.xa", "wide.xa"]);
    assert!(reserved.cell("date.xa", "note").unwrap().contains("never"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_deposit_reserves_the_names_of_shifted_rows_and_of_rows_without_a_parent() {
    let node = start().await;
    let domains =
        "D1-OLD,alpha,one.xa,2030-01-31T00:00:00Z\nD2-OLD,Alpha, Inc,shifted.xa,2030-01-31T00:00:00Z\n";
    let tables = [
        ("domain", "<rdeCsv:fRoid/><rdeCsv:fClID/><csvDomain:fName/><rdeCsv:fExDate/>", domains),
        (
            "domainStatuses",
            "<csvDomain:fStatus/><csvDomain:fName/>",
            "ok,one.xa\nok,orphan.xa\nok,,wide.xa\n",
        ),
        ("domainNameServers", "<csvDomain:fName/><csvHost:fName/>", "served.xa,ns.other.xa\n"),
        ("domains", "<csvDomain:fName/>", "unknown.xa\n"),
    ];
    let spaces = ["rde", "rdeCsv", "csvDomain", "csvHost"];
    let spaces = spaces.map(|space| format!(" xmlns:{space}='urn:ietf:params:xml:ns:{space}-1.0'")).concat();
    let mut xml = format!("<rde:deposit type='FULL' id='1'{spaces}><rde:contents><csvDomain:contents>");
    for (name, fields, rows) in tables {
        let _ = write!(
            xml,
            "<rdeCsv:csv name='{name}'><rdeCsv:fields>{fields}</rdeCsv:fields>\
             <rdeCsv:files><rdeCsv:file>{name}.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>"
        );
        write(&node, &format!("files/{name}.csv"), rows);
    }
    write(&node, "files/deposit.xml", &(xml + "</csvDomain:contents></rde:contents></rde:deposit>"));
    let output = import(&node, 1, "files").await;

    let tables = export(&node).await;
    assert_eq!(tables["domains"].keys(), ["one.xa"], "{output}");
    assert_eq!(tables["reserved"].keys(), ["orphan.xa", "served.xa", "shifted.xa", "unknown.xa", "wide.xa"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_move_reserves_the_names_that_only_its_old_zone_has() {
    let node = start().await;
    write(&node, "files/domains.csv", "name,expiry,registrar\none.xa,2030-01-31,alpha\n");
    write(&node, "old.zone", &format!("{SOA}one NS a.host.invalid.\ntwo NS a.host.invalid.\n"));
    let mut output = text(&node, "move start files --zone-file xa=old.zone --reason test").await;
    output += &text(&node, "move dry-run").await;
    output += &text(&node, "move import").await;
    assert_eq!(output.matches("until an import brings them: 1\n  two.xa\n").count(), 2, "{output}");
    assert_eq!(export(&node).await["reserved"].keys(), ["two.xa"]);
}

/// The columns that get damaged, and are compared.
const COLUMNS: [(&str, &[&str]); 3] = [
    ("contacts", &["id", "roid", "created", "int_name", "int_city", "int_country", "email"]),
    ("hosts", &["name", "roid", "created", "addresses"]),
    ("domains", &["name", "roid", "created", "expiry", "registrant", "name_servers", "statuses"]),
];
const DAMAGES: [&str; 7] = ["", "???", "#REF!", "a,b", "\"a\"b", "1900-13-45", "10.0.0.1"];

async fn valid_export() -> BTreeMap<&'static str, Table> {
    let mut contacts = "id,registrar,created,int_name,int_city,int_country,email\n".to_owned();
    let mut hosts = "name,registrar,created,addresses\n".to_owned();
    let mut domains = "name,registrar,created,expiry,registrant,name_servers,statuses\n".to_owned();
    for n in 10..50 {
        let _ =
            writeln!(contacts, "c-{n},alpha,20{}-01-01,Person {n},Town {n},LV,p{n}@mail.example", n / 3 + 7);
        let _ = writeln!(hosts, "ns.n{n}.xa,alpha,2024-01-01,208.77.188.{n}");
        // Every second domain depends on another one.
        let server = format!("ns.n{}.xa", n - n % 2);
        let _ = writeln!(domains, "n{n}.xa,alpha,2023-01-01,2030-01-{},c-{n},{server},clientHold", n / 2 + 5);
    }

    let node = start().await;
    write(&node, "files/contacts.csv", &contacts);
    write(&node, "files/hosts.csv", &hosts);
    write(&node, "files/domains.csv", &domains);
    let output = import(&node, 1, "files").await;
    assert!(output.contains(", 0 were refused"), "{output}");
    export(&node).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn damaged_cells_free_no_name_and_change_no_other_value() {
    let valid = valid_export().await;
    let mut rng = Rng::new(test_support::seed());
    let mut registered = 0;
    let mut reserved = 0;
    for round in 0..4 {
        let node = start().await;
        let mut damaged = BTreeSet::new();
        for (name, columns) in COLUMNS {
            let mut table = valid[name].clone();
            for turn in (0..10).rev() {
                // The first row always gets a stray comma, since no row above it shows the right width.
                let row = if turn == 0 { 0 } else { rng.index(table.rows.len()) };
                let damage = if turn == 0 { "a,b" } else { *rng.choose(&DAMAGES) };
                let title = *rng.choose(columns);
                let column = table.column(title);
                table.rows[row][column] = damage.to_owned();
                damaged.insert((valid[name].rows[row][0].as_str(), title));
            }
            write(&node, &format!("files/{name}.csv"), &table.text());
        }
        let output = import(&node, 1, "files").await;
        let stored = export(&node).await;

        for name in valid["domains"].keys().into_iter().filter(|name| !damaged.contains(&(*name, "name"))) {
            let is_registered = stored["domains"].cell(name, "name").is_some();
            let is_reserved = stored["reserved"].cell(name, "state") == Some("reserved");
            assert_ne!(is_registered, is_reserved, "round {round}, {name}\n{output}");
            registered += u32::from(is_registered);
            reserved += u32::from(is_reserved);
        }

        let is_intact = |key: &str| {
            stored.values().any(|table| table.rows.iter().any(|row| row[0] == key))
                && damaged.iter().all(|(other, _)| *other != key)
        };
        for (name, columns) in COLUMNS {
            for key in stored[name].keys() {
                // A row with a damaged key may have become another object.
                if valid[name].cell(key, columns[0]).is_none() || damaged.contains(&(key, columns[0])) {
                    continue;
                }
                for title in columns.iter().filter(|title| !damaged.contains(&(key, **title))) {
                    let expected = valid[name].cell(key, title).unwrap();
                    // A reference may go with the object that it names.
                    if ["registrant", "name_servers"].contains(title) && !is_intact(expected) {
                        continue;
                    }
                    let found = stored[name].cell(key, title).unwrap();
                    assert_eq!(found, expected, "round {round}, {title} of {key}\n{output}");
                }
            }
        }
    }
    assert!(
        registered > 0 && reserved > 0,
        "{registered} registered and {reserved} reserved: both are needed"
    );
}
