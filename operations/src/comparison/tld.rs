//! The lists of a TLD, its DNS providers, and what it stores about a name beside the domain.

use super::{
    ComparedKind, EmptyMeaning,
    collector::{Collector, Fields},
    field::Field,
};
use registry::{
    engine::tables::{APPLICATION, EXPIRY_EXEMPT, LABEL_ENTRY, PROVIDER},
    launch::Application,
    tld::LabelEntry,
    zone::{DnsProvider, Secondary},
};
use storage::StorageError;

pub(super) fn compare(all: &mut Collector<'_>) -> Result<(), StorageError> {
    let labels = all.rows.of(&LABEL_ENTRY)?;
    for rows in labels.chunk_by(|one, next| one.key.0 == next.key.0) {
        let Some(tld) = all.tld(rows[0].key.0)? else { continue };
        for row in rows {
            all.setting(ComparedKind::Label, format!("{}.{tld}", row.key.1), row, label)?;
        }
    }

    for row in all.rows.of_index(&EXPIRY_EXEMPT)? {
        all.setting(ComparedKind::Domain, &row.key, &row, |it| {
            Ok(vec![Field::switch("expiry exemption", it.is_some())])
        })?;
    }

    for row in all.rows.of(&APPLICATION)? {
        let Some(old) = &row.before else { continue };
        let name = format!("{} ({}, {})", row.key, old.name, all.registrar(old.domain.sponsor)?);
        all.record(ComparedKind::Application, name, &row, application)?;
    }

    for row in all.rows.of(&PROVIDER)? {
        all.record(ComparedKind::DnsProvider, &row.key, &row, |it| provider(&row.key, it))?;
    }
    Ok(())
}

fn label(entry: Option<&LabelEntry>) -> Fields {
    Ok(vec![
        Field::words("reservation", entry.and_then(|it| it.kind).map(|kind| kind.as_str())),
        Field::optional("note", entry.map(|it| &it.note)),
        Field::optional("price class", entry.and_then(|it| it.class.as_ref()))
            .if_empty(EmptyMeaning::Standard),
    ])
}

/// Only EPP edits its contacts and name servers, and EPP has no review.
fn application(application: &Application) -> Fields {
    Ok(vec![Field::words("state", [application.status.as_str()]), Field::amount("amount", application.price)])
}

fn provider(name: &str, provider: &DnsProvider) -> Fields {
    let DnsProvider { created: _, secret, secondaries, own_key: _, zones, keystore } = provider;
    let (key, algorithm) = provider.key(name);
    let servers = |is_wanted: fn(&Secondary) -> bool| {
        secondaries.iter().filter(move |it| is_wanted(it)).map(|it| it.at)
    };
    let mut fields = vec![
        Field::list("secondaries", servers(|it| !it.behind_signer)),
        Field::list("servers behind signer", servers(|it| it.behind_signer && !it.public)),
        Field::list("public servers", servers(|it| it.behind_signer && it.public)),
        Field::list("zones", zones).if_empty(EmptyMeaning::All),
        Field::text("TSIG key", format!("{key} ({algorithm})")),
        Field::secret("secret", secret),
        Field::optional("keystore", keystore.as_ref()),
    ];
    for Secondary { at, behind_signer: _, public: _, extra_addresses } in secondaries {
        fields.push(Field::list("extra addresses", extra_addresses).of(at));
    }
    Ok(fields)
}
