//! One table with a domain and its registrant in each row.

use crate::{ReadResult, assert_refused, folder, read, time};
use escrow::{RecordKind, RecordSource, SourceDefaults};
use spreadsheet::ColumnChoice;

const HEADER: &str =
    "name,registrar,expiry,registrant_name,registrant_email,registrant_city,registrant_country\n";
const ROWS: [&str; 4] = [
    "b.test,alpha,2030-01-31,Ada,ada@example.net,Riga,LV\n",
    "a.test,ALPHA,2030-01-31,Ada,ada@example.net,Riga,lv\n",
    "c.test,beta,2030-01-31,Ada,ada@example.net,Riga,LV\n",
    "d.test,alpha,2030-01-31,Ada,ada@example.net,Rīga,LV\n",
];

fn sheet(text: &str) -> ReadResult {
    read(folder(&[("list.csv", text)]).path().join("list.csv"))
}

fn handles(read: &ReadResult) -> [String; 4] {
    ["a.test", "b.test", "c.test", "d.test"].map(|name| read.domain(name).registrant.clone().unwrap())
}

#[test]
fn equal_registrants_of_one_registrar_share_a_contact() {
    let read = sheet(&[HEADER, &ROWS.concat()].concat());
    let [a, b, c, d] = handles(&read);
    assert_eq!(a, b);
    assert_eq!(read.objects.iter().filter(|object| object.kind() == RecordKind::Contact).count(), 3);

    let contacts = [a, c, d].map(|handle| read.contact(&handle.to_lowercase()));
    assert_eq!(contacts.map(|it| it.past.registrar.as_str()), ["alpha", "beta", "alpha"]);
    assert_eq!(contacts.map(|it| it.postal[0].is_local), [false, false, true]);
    assert_eq!(contacts[0].email, "ada@example.net");

    let decomposed = ROWS[3].replace("d.test", "e.test").replace('ī', "i\u{304}");
    let read = sheet(&[HEADER, ROWS[3], &decomposed].concat());
    assert_eq!(read.domain("d.test").registrant, read.domain("e.test").registrant);
}

#[test]
fn a_handle_depends_neither_on_personal_data_nor_on_the_order_of_the_rows() {
    let text = [HEADER, &ROWS.concat()].concat();
    let expected = handles(&sheet(&text));
    // An import must find the contacts that an earlier release has made.
    assert_eq!(expected[0], "RDCK3LLHJGCK");

    let reversed = [HEADER].into_iter().chain(ROWS.into_iter().rev()).collect::<String>();
    assert_eq!(handles(&sheet(&reversed)), expected);
    assert_eq!(handles(&sheet(&text.replace("Ada", "Bob").replace("ada@", "bob@"))), expected);
}

#[test]
fn usual_names_of_columns_are_understood() {
    for header in ["Domain,Name,E-Mail", "Domain name,Registrant,Email address", "Name,Holder,email"] {
        let read = sheet(&format!(
            "{header},Registrar,Expires,NS 1,Name server 2\na.test,Ada,ada@example.net,alpha,2030-01-31,x.invalid,y.invalid\n"
        ));
        let domain = read.domain("a.test");
        assert_eq!(domain.hosts, ["x.invalid", "y.invalid"]);
        assert_eq!(domain.expiry, time("2030-01-31T00:00:00Z"));
        let contact = read.contact(&domain.registrant.as_ref().unwrap().to_lowercase());
        assert_eq!((contact.postal[0].name.as_str(), contact.email.as_str()), ("Ada", "ada@example.net"));
    }
}

#[test]
fn usual_titles_and_a_column_of_notes_need_no_option() {
    let read = sheet(
        "Domain name,Sponsor,Start Date,Valid to,Organization name,State,Country code,Notes\n\
         a.test,alpha,2001-01-01,2030-01-31,School,CA,US,ask Ann\n",
    );
    assert_eq!(read.audit.losses().count(), 0);
    let domain = read.domain("a.test");
    assert_eq!(domain.past.created, time("2001-01-01T00:00:00Z"));
    assert_eq!(domain.expiry, time("2030-01-31T00:00:00Z"));
    let postal = &read.contact(&domain.registrant.as_ref().unwrap().to_lowercase()).postal[0];
    assert_eq!(postal.name, "School");
    assert_eq!(postal.address.state.as_deref(), Some("CA"));
    assert_eq!(postal.address.country, "US");
}

#[test]
fn a_chosen_role_goes_before_the_title_and_must_fit_a_column() {
    let rows = "Web,Registrar,Expiry,Paid,State,Type\na.test,alpha,2029-01-01,2030-01-31,active,school\n";
    let files = folder(&[("list.csv", rows)]);
    let open = |choices: &[(&str, &str)]| {
        let choice =
            |(role, title): &(&str, &str)| ColumnChoice { role: (*role).into(), title: (*title).into() };
        let columns = choices.iter().map(choice).collect();
        let mut source = RecordSource::open(&files.path().join("list.csv")).unwrap();
        source.set_supplements(SourceDefaults { columns, ..SourceDefaults::default() }, Vec::new());
        source
    };

    let source = open(&[("domain", "web"), ("expires", "Paid"), ("ignore", "State"), ("ignore", "Type")]);
    assert_eq!(source.unused_column().unwrap(), None);
    let read = ReadResult::from_source(&source).unwrap();
    assert_eq!(read.domain("a.test").expiry, time("2030-01-31T00:00:00Z"));
    assert_eq!(read.domain("a.test").registrant, None);
    let losses: Vec<_> = read.audit.losses().map(|notice| notice.message.as_str()).collect();
    assert_eq!(losses, ["values in the unknown column \"Expiry\" of list.csv"]);

    for (role, title) in [("expiry", "Payed"), ("colour", "Type")] {
        let source = open(&[("domain", "Web"), (role, title)]);
        assert_eq!(source.unused_column().unwrap().unwrap().title, title);
    }
}

#[test]
fn defaults_fill_only_what_is_missing() {
    let rows = "domain,expiry,owner,email,country\na.test,,Ada,a@example.net,\nb.test,2031-01-01,Bob,b@example.net,NO\n";
    let files = folder(&[("domains.csv", rows)]);
    assert_refused(
        &files,
        "the header lacks the column \"registrar\": add it, name the one that is meant with --column registrar=TITLE, or give",
    );

    let mut source = RecordSource::open(files.path()).unwrap();
    let defaults = SourceDefaults {
        registrar: Some("nic".into()),
        expiry: time("2030-01-01T00:00:00Z"),
        created: time("2001-01-01T00:00:00Z"),
        city: Some("Århus".into()),
        country: Some("DK".into()),
        columns: Vec::new(),
    };
    source.set_supplements(defaults, Vec::new());
    let read = ReadResult::from_source(&source).unwrap();

    for (name, expiry, country) in [("a.test", "2030", "DK"), ("b.test", "2031", "NO")] {
        let domain = read.domain(name);
        assert_eq!(domain.past.registrar, "nic");
        assert_eq!(domain.expiry, time(&format!("{expiry}-01-01T00:00:00Z")));
        assert_eq!(domain.past.created, time("2001-01-01T00:00:00Z"));
        let postal = &read.contact(&domain.registrant.as_ref().unwrap().to_lowercase()).postal[0];
        assert_eq!((postal.address.city.as_str(), postal.address.country.as_str()), ("Århus", country));
        assert!(postal.is_local);
    }
}

#[test]
fn ambiguous_input_is_refused() {
    let both = "name,registrar,expiry,registrant,registrant_name\na.test,alpha,2030-01-31,c-1,Ada\n";
    let files = folder(&[("list.csv", both)]);
    assert_refused(files.path().join("list.csv"), "a.test: the row has a registrant's handle and details");

    let two_names =
        "domain,name,owner,email,registrar,expiry\na.test,Ada,Ltd,a@example.net,alpha,2030-01-31\n";
    let files = folder(&[("list.csv", two_names)]);
    assert_refused(files.path().join("list.csv"), "list.csv:1: beside \"domain\", the column \"name\"");

    let files = folder(&[("domains.csv", HEADER), ("hosts.csv", "name,registrar\n")]);
    for table in ["domains.csv", "hosts.csv"] {
        assert_refused(files.path().join(table), "name the folder");
    }
}

#[test]
fn a_plain_table_keeps_its_unknown_columns() {
    let plain =
        folder(&[("domains.csv", "name,registrar,expiry,email\na.test,alpha,2030-01-31,a@example.net\n")]);
    let read = read(plain);
    assert_eq!(read.objects.len(), 1);
    assert_eq!(read.audit.losses().count(), 1);
}

#[test]
fn a_table_that_refers_to_contacts_keeps_its_handles() {
    let domains = "name,registrar,expiry,registrant,registrant_name,registrant_email\n\
                   a.test,alpha,2030-01-31,c-1,Ada,ada@example.net\n";
    let tables = [("domains.csv", domains), ("contacts.csv", "id,registrar\n")];
    let with_default = SourceDefaults { city: Some("Riga".into()), ..SourceDefaults::default() };
    for (tables, defaults) in [
        (&tables[..], SourceDefaults::default()),
        (&tables[..1], SourceDefaults::default()),
        (&tables[..], with_default),
    ] {
        let files = folder(tables);
        let mut source = RecordSource::open(files.path()).unwrap();
        let is_plain = defaults.is_empty();
        source.set_supplements(defaults, Vec::new());
        assert_eq!(source.is_incomplete(), !is_plain);

        let read = ReadResult::from_source(&source).unwrap();
        assert_eq!(read.domain("a.test").registrant.as_deref(), Some("c-1"));
        assert_eq!(read.objects.len(), 1);
        assert_eq!(read.audit.losses().count(), 2);
    }
}

#[test]
fn registrants_that_differ_in_one_field_stay_apart() {
    let fields = [
        ("registrar", "alpha", "beta"),
        ("owner", "Ada", "Bob"),
        ("org", "One", "Two"),
        ("street1", "A", "B"),
        ("street2", "C", "D"),
        ("street3", "E", "F"),
        ("city", "Riga", "Oslo"),
        ("province", "North", "South"),
        ("zip", "1000", "2000"),
        ("country", "LV", "NO"),
        ("phone", "+1.5550100", "+1.5550101"),
        ("fax", "+1.5550102", "+1.5550103"),
        ("email", "a@example.net", "b@example.net"),
        ("registrant_kind", "natural", "legal"),
    ];
    let header = fields.map(|(column, ..)| column).join(",");
    let usual = fields.map(|(_, value, _)| value);
    for (at, (column, _, other)) in fields.into_iter().enumerate() {
        let mut changed = usual;
        changed[at] = other;
        let rows = [("a", usual), ("b", usual), ("c", changed)]
            .map(|(name, cells)| format!("{name}.test,2030-01-31,{}\n", cells.join(",")));
        let read = sheet(&format!("domain,expiry,{header}\n{}", rows.concat()));

        let [a, b, c] = ["a.test", "b.test", "c.test"].map(|name| &read.domain(name).registrant);
        assert_eq!(a, b, "{column}");
        assert_ne!(a, c, "{column}");
    }
}
