//! Prepares a registry for real creates: a TLD with contacts, a price and a published zone. Checks afterwards that the
//! creates had all their effects.

use crate::{
    clients::epp::{Account, REAL_TLD, RealCreates, SharedObjects, tld},
    create_registrars::admin,
    dev_cluster::DevCluster,
    endpoints::EPP,
    report::grouped,
    seed_domains, tld_setup,
};
use serde_json::Value;
use std::{
    error::Error,
    path::Path,
    time::{Duration, Instant},
};
use tokio::time::sleep;

/// Registrars, unless an option names their number.
pub const REGISTRARS: u16 = 32;
/// Sessions that register names before a measurement, and names between two progress messages.
const SEED_SESSIONS: usize = 128;
const SEED_STEP: usize = 50_000;
/// How long the zone may take to have all names.
const PUBLICATION_TIMEOUT: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A larger zone is only counted, because its export takes long.
const EXPORTED_MAX: u64 = 500_000;

/// Creates the TLD, the registrars' accounts, the contacts and the hosts. Skips what exists.
///
/// # Errors
/// The registry refuses one of them.
pub async fn prepare(
    dev: &DevCluster,
    accounts: Vec<Account>,
    objects: SharedObjects,
) -> Result<RealCreates, Box<dyn Error>> {
    let started = Instant::now();
    tld_setup::open_accounts(&dev.data_dir, &accounts)?;
    let zone = format!("{REAL_TLD:?}");
    let price = tld_setup::price_list();
    let dns = tld_setup::dns(REAL_TLD);
    let keys = [
        ("zone", zone.as_str()),
        ("roid_suffix", r#""SHOP""#),
        ("currencies", r#"["EUR"]"#),
        ("price", price.as_str()),
        ("dns", dns.as_str()),
    ];
    tld_setup::change(&dev.data_dir, tld(true), &keys)?;
    tld_setup::add_provider(&dev.data_dir)?;
    let creates = RealCreates::new(dev.endpoints.addresses(EPP).await?, accounts, objects)?;
    creates.create_fixtures().await?;
    eprintln!("the TLD, contacts and hosts were set up in {:.1} s", started.elapsed().as_secs_f64());
    Ok(creates)
}

/// Registers those of the first `names` names that are missing.
///
/// # Errors
/// A name can't be registered.
pub async fn seed(dev: &DevCluster, creates: &RealCreates, names: u64) -> Result<(), Box<dyn Error>> {
    let missing = seed_domains::missing_labels(&dev.endpoints, REAL_TLD, names).await?;
    let mut pool = creates.pool(SEED_SESSIONS.min(missing.len())).await?;
    let mut done = 0;
    for labels in missing.chunks(SEED_STEP) {
        pool.register(labels.to_vec()).await?;
        done += labels.len() as u64;
        eprintln!("seeding: {} of {} names", grouped(done), grouped(missing.len() as u64));
    }
    Ok(())
}

/// Checks that a sampled name has its objects, and that the zone delegates as many names as the ledger has charged.
/// Returns a note for the report.
///
/// # Errors
/// One of these is not so.
pub async fn verify(data_dir: &Path, creates: &RealCreates) -> Result<String, Box<dyn Error>> {
    let started = Instant::now();
    let sample = creates.verified_sample().await?;
    let names = loop {
        let charged = charged_cents(data_dir)?;
        let delegated = delegations(data_dir)?;
        if delegated > 0 && charged == delegated * tld_setup::PRICE_CENTS {
            break delegated;
        }
        if charged == 0 || started.elapsed() > PUBLICATION_TIMEOUT {
            return Err(format!("the ledger has charged {charged} cents for {delegated} delegations").into());
        }
        sleep(POLL_INTERVAL).await;
    };
    let waited = started.elapsed().as_secs_f64();

    if names <= EXPORTED_MAX {
        let zone = admin(data_dir, &["zone", "export", REAL_TLD], "")?;
        let records: Vec<&str> = zone.lines().filter(|line| line.starts_with(&sample.name)).collect();
        let is_listed = |host: &String| records.iter().any(|record| record.contains(host.as_str()));
        if !sample.name_servers.iter().all(is_listed) {
            return Err(format!("{sample:?} was created, but the zone has {records:?}").into());
        }
    }

    Ok(format!(
        "checked: {} has its contacts and name servers; {} names are charged, and were in the zone after {waited:.1} s",
        sample.name,
        grouped(names)
    ))
}

/// What all registrars have spent. None of them has paid anything.
fn charged_cents(data_dir: &Path) -> Result<u64, Box<dyn Error>> {
    let accounts: Vec<Value> =
        serde_json::from_str(&admin(data_dir, &["billing", "accounts", "--json"], "")?)?;
    let mut sum = 0;
    for account in &accounts {
        let balance = account["balance"].as_str().ok_or("an account has no balance")?;
        sum += balance.chars().filter(char::is_ascii_digit).collect::<String>().parse::<u64>()?;
    }
    Ok(sum)
}

/// The delegations of the published zone.
fn delegations(data_dir: &Path) -> Result<u64, Box<dyn Error>> {
    let zones: Vec<Value> = serde_json::from_str(&admin(data_dir, &["zone", "status", "--json"], "")?)?;
    let zone = zones.iter().find(|zone| zone["zone"] == REAL_TLD).ok_or("the zone has no status")?;
    if zone["state"] == "held" || zone["state"] == "unpublished" {
        return Err(format!("the zone is not published: {zone}").into());
    }
    Ok(zone["delegations"].as_u64().filter(|_| zone["serial"].is_u64()).unwrap_or(0))
}
