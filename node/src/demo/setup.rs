//! The TLDs, registrars and seller with which the history begins.

use super::{Seeder, commands};
use crate::jobs::JobError;
use registry::{
    Actor, Command, Timestamp,
    billing::{AccountSet, BankAccount, Currency, Money, RecordPayment, Seller, SellerSet, VatAt},
    host::HostCreate,
    registrar::{self, PostalAddress},
    tld::{Amounts, Policy, ReservationType, ReserveLabel, SetPremiumClass, TldCreate},
    zone::{self, ProviderSet},
};

/// The largest registrar.
pub const MAIN_REGISTRAR: &str = "northwind";
/// Its owner, with the TOTP secret.
pub const MAIN_USER: commands::DemoUser = (MAIN_REGISTRAR, b"namingo-dev-north-01");
/// The clIDs and names of the registrars, the largest first.
pub const REGISTRARS: [(&str, &str); 5] = [
    (MAIN_REGISTRAR, "Northwind Names"),
    ("harbour", "Harbour Hosting"),
    ("tulip", "Tulip Domains"),
    ("lantern", "Lantern Web Services"),
    ("pebble", "Pebble Internet"),
];
/// The name and secret of the TSIG key with which anybody can transfer the zones.
pub const ZONE_TRANSFER_KEY: (&str, &[u8; 32]) = ("demo", b"namingo-dev-zone-transfer-key-01");

const POLICIES: [(&str, &str); 2] =
    [("demo", include_str!("demo.toml")), ("town", include_str!("town.toml"))];
const RESERVED: [(&str, ReservationType, &str); 4] = [
    ("nic", ReservationType::Reserved, "for the registry itself"),
    ("government", ReservationType::Reserved, "agreed with the ministry"),
    ("police", ReservationType::Reserved, "agreed with the ministry"),
    ("whois", ReservationType::Blocked, "a protocol name"),
];
const PREMIUM: [&str; 4] = ["casino", "hotel", "news", "travel"];
const CREDIT_LIMIT_CENTS: i64 = 1_000_000;
const DEPOSIT_CENTS: i64 = 25_000;

pub fn euros(cents: i64) -> Money {
    Money { units: cents, currency: Currency::parse("EUR").unwrap_or_default() }
}

/// The name servers of a registrar, which all its domains use.
pub fn name_servers(registrar: &str) -> Vec<String> {
    vec![format!("ns1.{registrar}.demo"), format!("ns2.{registrar}.demo")]
}

/// Returns the registrars as actors, in the order of [`REGISTRARS`].
pub async fn create(seeder: &Seeder<'_>) -> Result<Vec<Actor>, JobError> {
    let mut commands = vec![Command::SellerSet(Box::new(SellerSet { seller: seller() }))];
    let defaults = Policy::for_new_tld();
    for (name, file) in POLICIES {
        let written = operations::tld::read_policy(file);
        let absent = Policy::keys_kept_if_omitted().filter(|key| !written.has(key));
        let policy = absent.fold(written.policy.clone(), |policy, key| policy.with(key, &defaults));
        let create = TldCreate { name: name.into(), roid_suffix: name.to_uppercase(), policy };
        commands.push(Command::TldCreate(Box::new(create)));
        commands.extend(RESERVED.map(|(label, kind, note)| {
            Command::ReserveLabel(ReserveLabel {
                tld: name.into(),
                label: label.into(),
                kind,
                note: note.into(),
            })
        }));
    }

    commands.extend(PREMIUM.map(|label| {
        let tld = "demo".into();
        let label = label.into();
        let class = Some("gold".into());
        Command::SetPremiumClass(SetPremiumClass { tld, label, class })
    }));

    let (name, secret) = ZONE_TRANSFER_KEY;
    let secret =
        Some(zone::seal_secret(seeder.keys(), &seeder.repository.name, name, random::bytes(), secret)?);
    commands.push(Command::ProviderSet(ProviderSet {
        name: name.into(),
        secret,
        secondaries: Vec::new(),
        ..ProviderSet::default()
    }));
    seeder.execute_all(commands).await?;

    let mut actors = Vec::new();
    for (number, (handle, name)) in (1..).zip(REGISTRARS) {
        seeder.execute_all(accredit(seeder, number, handle, name)?).await?;
        actors.extend(registrar::by_handle(&seeder.view(), handle)?.map(|(id, _)| Actor::Registrar(id)));
    }

    let (name, totp) = MAIN_USER;
    let owner = commands::user(seeder, name, totp, Some(MAIN_REGISTRAR))?;
    seeder.execute(owner, Actor::System).await?;
    Ok(actors)
}

fn accredit(seeder: &Seeder<'_>, number: u8, handle: &str, name: &str) -> Result<Vec<Command>, JobError> {
    let registrar = handle.to_owned();
    let money = euros(DEPOSIT_CENTS);
    let currency = money.currency;
    let limit = Some(CREDIT_LIMIT_CENTS);
    let mut commands = vec![
        commands::registrar(seeder, handle, name.into(), None)?,
        Command::AccountSet(AccountSet { registrar: registrar.clone(), currency, limit, warn: None }),
        Command::RecordPayment(RecordPayment {
            registrar,
            money,
            reference: format!("Deposit of {name}"),
            day: None,
        }),
        commands::domain(format!("{handle}.demo"), Vec::new(), None, Some(handle)),
    ];
    commands.extend((1..).zip(name_servers(handle)).map(|(n, name)| {
        let addresses = vec![[198, 51, 100, 10 * number + n].into()];
        let sponsor = Some(handle.into());
        Command::HostCreate(Box::new(HostCreate { name, addresses, sponsor }))
    }));
    Ok(commands)
}

fn seller() -> Seller {
    Seller {
        name: "Demonstration Registry Foundation".into(),
        address: PostalAddress {
            street: vec!["1 Registry Lane".into()],
            city: "Exampleton".into(),
            state: None,
            postal_code: Some("00000".into()),
            country: "NL".into(),
        },
        vat_id: Some("NL001234567B01".into()),
        company_id: None,
        rates: vec![(Timestamp(0), 2100)],
        approval_threshold: Amounts::default(),
        invoice_day: 1,
        vat_at: VatAt::Invoice,
        payment_days: 14,
        bank_accounts: vec![BankAccount {
            currency: euros(0).currency,
            number: "NL13TEST0123456789".into(),
            bic: Some("TESTNL2A".into()),
            bank: None,
        }],
        currency: None,
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn policy_files_have_no_errors() {
        for (name, text) in super::POLICIES {
            let file = operations::tld::read_policy(text);
            assert_eq!(file.tld.as_deref(), Some(name));
            assert!(file.diagnostics.is_empty(), "{name}: {:?}", file.diagnostics);
        }
    }
}
