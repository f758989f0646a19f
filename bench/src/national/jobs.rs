//! The jobs of the operator and of the large registrar, each with the check of its result.

use super::{
    ensure_equal,
    population::{LARGE, MONTHS, PRICE, SMALL, SMALL_NAMES},
    site::{Site, unique_label},
};
use crate::{child_process::ChildProcess, load_subcommands::BenchResult, tld_setup};
use serde_json::Value;
use std::{
    error::Error,
    fs,
    thread::sleep,
    time::{Duration, Instant},
};

/// How long a count may stay the same before it has its final value.
const STALL_TIMEOUT: Duration = Duration::from_secs(1800);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
const ADDRESS: &str = "--street Quay --city Amsterdam --country NL";

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Waits while the node works in the background.
fn wait_for_count(
    what: &str,
    expected: u64,
    mut count: impl FnMut() -> Result<u64, Box<dyn Error>>,
) -> BenchResult {
    let mut last = (0, Instant::now());
    loop {
        let found = count()?;
        if found >= expected || last.1.elapsed() > STALL_TIMEOUT {
            return ensure_equal(what, found, expected);
        }
        if found != last.0 {
            last = (found, Instant::now());
        }
        sleep(POLL_INTERVAL);
    }
}

pub fn set_up(site: &mut Site) -> BenchResult {
    let price = format!("\"{PRICE}.00\"");
    let policy = format!(
        "zone = \"land\"\nroid_suffix = \"LAND\"\ndata = \"maximum\"\ncurrencies = [\"EUR\"]\n\
         price = [{{ currency = \"EUR\", create = {price}, renew = {price}, transfer = {price}, restore = {price} }}]\n\
         dns = {{ servers = [\"ns1.nic.invalid\", \"ns2.nic.invalid\"] }}\n"
    );
    tld_setup::apply(&site.dev.data_dir, "-", &policy)?;
    for handle in [SMALL, LARGE] {
        site.admin(&format!("registrar update {handle} {ADDRESS}"))?;
    }
    Ok(())
}

fn write_import_files(site: &Site) -> BenchResult {
    let folder = site.files.join("import");
    fs::create_dir(&folder)?;
    Ok(site.population.write(&folder)?)
}

pub fn dry_run(site: &mut Site) -> BenchResult {
    write_import_files(site)?;
    // It fails because of the registrars that only the import adds.
    site.try_admin("import dry-run import --list refused.txt")?;
    ensure_equal("refused objects", fs::read_to_string(site.files.join("refused.txt"))?.as_str(), "")
}

pub fn import(site: &mut Site) -> BenchResult {
    write_import_files(site)?;
    let result = site.json("import run import --add-registrars --reason measurement")?;
    ensure_equal("refused objects", result["refused"].as_u64(), Some(0))
}

/// Finishes the import, and waits for its zone.
pub fn publish(site: &mut Site) -> BenchResult {
    // 0.9.0 neither needs nor knows this switch.
    let has_force = site.count_lines("import finish --help", |line| line.contains("--force"))? > 0;
    let force = if has_force { " --force" } else { "" };
    // It fails if an interrupted run has finished the import. If it fails otherwise, the zone gets no names.
    site.try_admin(&format!("import finish 1{force} --reason measurement"))?;

    let names = site.population.names;
    wait_for_count("delegations", names, || {
        let zones = site.json("zone status")?;
        // A zone can have all its delegations one batch before it has its serial.
        let is_served = |zone: &&Value| zone["state"] == "published" && zone["rebuilding"].is_null();
        let zone = items(&zones).filter(is_served).find(|zone| zone["zone"] == "land");
        Ok(zone.and_then(|zone| zone["delegations"].as_u64()).unwrap_or(0))
    })
}

pub fn zone(site: &mut Site) -> BenchResult {
    publish(site)?;
    let records =
        site.count_lines("zone export land", |line| line.starts_with('n') && line.contains(" NS "))?;
    ensure_equal("NS records", records, 2 * site.population.names)
}

/// Also makes the update that the journal must find after the renewals.
pub fn change_shared_objects(site: &mut Site) -> BenchResult {
    let update = |kind: &str, content: String| {
        format!("<update><update xmlns=\"urn:ietf:params:xml:ns:{kind}-1.0\">{content}</update></update>")
    };
    let label = unique_label();
    let mut session = site.session(LARGE)?;
    let change = format!("<id>tech-{LARGE}</id><chg><email>{label}@example.com</email></chg>");
    let response = session.command(&update("contact", change))?;
    ensure_equal("the update of the technical contact", response.code, 1000)?;

    let old = format!("ns2.{LARGE}.invalid");
    let new = format!("ns3.{LARGE}.invalid");
    let name = format!("n{SMALL_NAMES}.land");
    if session.info(&name)?.xml.contains(&old) {
        let response =
            session.command(&update("host", format!("<name>{old}</name><chg><name>{new}</name></chg>")))?;
        ensure_equal("the rename of the host", response.code, 1000)?;
    }
    ensure_equal("the domain has the renamed host", session.info(&name)?.xml.contains(&new), true)?;

    let mut session = site.session(SMALL)?;
    if !session.info("n0.land")?.xml.contains("clientDeleteProhibited") {
        let change = "<name>n0.land</name><add><status s=\"clientDeleteProhibited\"/></add>";
        ensure_equal(
            "the update of a domain",
            session.command(&update("domain", change.into()))?.code,
            1000,
        )?;
    }
    Ok(())
}

pub fn delete_registrar(site: &mut Site) -> BenchResult {
    let exists = |site: &mut Site| -> Result<bool, Box<dyn Error>> {
        let all = site.json("registrar list")?;
        Ok(items(&all).any(|registrar| registrar["handle"] == "brief"))
    };
    if !exists(site)? {
        site.admin("registrar create brief --name Brief")?;
    }
    site.admin("registrar delete brief --reason measurement")?;
    ensure_equal("the deleted registrar is listed", exists(site)?, false)
}

fn ledger_entries(site: &mut Site) -> Result<u64, Box<dyn Error>> {
    let accounts = site.json("billing accounts")?;
    Ok(items(&accounts).filter_map(|account| account["entries"].as_u64()).sum())
}

pub fn open_accounts(site: &mut Site) -> BenchResult {
    let population = site.population;
    for handle in population.handles() {
        site.admin(&format!("billing account {handle} EUR --limit {}.00", population.names * PRICE))?;
    }
    Ok(())
}

/// Returns in the middle of the first month's renewals, which are a twentieth of all. The result moves the clock.
pub fn begin_renewals(site: &mut Site) -> Result<ChildProcess, Box<dyn Error>> {
    open_accounts(site)?;
    let advance = site.spawn_admin("clock advance 2mo")?;
    let half = site.population.names / 40;
    wait_for_count("the first renewals", half, || Ok(ledger_entries(site)?.min(half)))?;
    Ok(advance)
}

pub fn renewals(site: &mut Site) -> BenchResult {
    let population = site.population;
    let mut before = String::new();
    loop {
        let status = site.json("cluster status")?;
        let now = status["members"][0]["state_time"].as_str().ok_or("the node has no time")?;
        if now >= "2028-03" {
            break;
        }
        eprintln!("  {now}");
        ensure_equal("the clock has moved", now != before, true)?;
        now.clone_into(&mut before);

        // Millions of renewals can outlast the request. The node goes on with them.
        site.try_admin("clock advance 1mo")?;
    }

    wait_for_count("ledger entries", population.names - SMALL_NAMES, || ledger_entries(site))?;
    let accounts = site.json(&format!("billing accounts {LARGE}"))?;
    let expected = format!("-{}.00 EUR", population.large_names() * PRICE);
    ensure_equal("the balance", accounts[0]["balance"].as_str(), Some(expected.as_str()))
}

pub fn statement(site: &mut Site) -> BenchResult {
    let line = format!("billing statement {LARGE} EUR --since 2028-02-01 --before 2028-03-01");
    let renewals = site.count_lines(&line, |line| line.contains("auto_renew"))?;
    ensure_equal("renewals in the statement", renewals, site.population.large_names_of_last_month())?;
    ensure_equal("mismatches of the ledger", site.json("billing reconcile")?, Value::Array(Vec::new()))
}

pub fn invoices(site: &mut Site) -> BenchResult {
    site.admin(&format!(
        "billing seller --name Registry {ADDRESS} --vat-id NL001234567B01 --rate 2027-01-01=0"
    ))?;
    for month in MONTHS {
        // The node may have closed a month by itself. The sum below shows whether one is missing.
        site.try_admin(&format!("billing close {month}"))?;
    }

    let euros = |invoice: &Value| invoice["net"].as_str()?.strip_suffix(".00 EUR")?.parse::<u64>().ok();
    let mut sum = 0;
    let mut line = "billing invoices".to_owned();
    loop {
        let page = site.json(&line)?;
        let Some(last) = items(&page).last().and_then(|invoice| invoice["number"].as_str()) else { break };
        line = format!("billing invoices --cursor {last}");
        sum += items(&page).filter(|invoice| invoice["registrar"] == LARGE).filter_map(euros).sum::<u64>();
    }
    ensure_equal("the sum of the invoices", sum, site.population.large_names() * PRICE)
}

pub fn sqlite_report(site: &mut Site) -> BenchResult {
    let population = site.population;
    let entries = ledger_entries(site)?;
    let report = site.json("report sqlite registry.db")?;
    let rows = |table: &str| report["rows"][table].as_u64().unwrap_or(0);
    ensure_equal("ledger entries in the report", rows("ledger"), entries)?;

    // The other registrar's names are in it, too. Each name here was imported, and all but a few were renewed.
    let least = [
        ("domains", population.names),
        ("contacts", population.names + population.registrars),
        ("name_servers", 2 * population.names),
        ("events", 2 * population.names - SMALL_NAMES),
        ("invoices", 1),
    ];
    for (table, expected) in least {
        ensure_equal(&format!("rows of {table} in the report"), rows(table).min(expected), expected)?;
    }
    Ok(())
}

pub fn doctor(site: &mut Site) -> BenchResult {
    // Its exit status is 1, because this registry has no backups yet.
    let report: Value = serde_json::from_reader(site.try_admin("doctor --json")?.1)?;
    for id in [format!("poll:{LARGE}"), "retention:contacts".into()] {
        let finding = items(&report["findings"]).find(|finding| finding["id"] == id.as_str());
        ensure_equal(&id, finding.and_then(|finding| finding["status"].as_str()), Some("warning"))?;
    }
    Ok(())
}

pub fn deposit(site: &mut Site) -> BenchResult {
    let population = site.population;
    let counts = site.json("export deposit --format deposit --tld land --reason measurement")?;
    ensure_equal("deposited domains", counts["domain"].as_u64(), Some(population.names))?;
    ensure_equal(
        "deposited contacts",
        counts["contact"].as_u64(),
        Some(population.names + population.registrars),
    )
}

pub fn backup(site: &mut Site) -> BenchResult {
    site.admin("backup create").map(drop)
}

/// The restore itself compares the restored state with the digest of the backup.
pub fn restore(site: &mut Site) -> BenchResult {
    let data_dir = site.dev.data_dir.canonicalize()?;
    std::os::unix::fs::symlink(data_dir.join("backups"), site.files.join("backups"))?;
    fs::copy(data_dir.join("cluster.toml"), site.files.join("cluster.toml"))?;
    site.admin("keys export keys")?;
    site.admin("backup restore --from backups --keys keys --config cluster.toml").map(drop)
}
