//! Where deposits and reports go, the figures that staff enter, and the Trademark Clearinghouse.

use super::{
    ComparedKind,
    collector::{Collector, Fields},
    field::Field,
};
use registry::{
    DomainName,
    clearinghouse::{ListState, LordnProof, TmchList, Trust, lordn::QueuedLine},
    crypto::sealed_values,
    duties::{self, ApiEndpoint, Channel, Endpoint, SftpEndpoint},
    engine::tables::{DESTINATION, LORDN_LINE, SEALED_VALUE, STAFF_FIGURES, TMCH_LIST, TMCH_TRUST},
    registrar,
    reports::{DisputeCounts, DnsCounts, StaffFigures},
    types::dnssec::hex,
};
use storage::{Read, StorageError, Tx};

pub(super) fn compare(all: &mut Collector<'_>) -> Result<(), StorageError> {
    let db = all.after;

    // Each edit of a destination writes its credentials, even if its own row stays.
    for row in all.rows.of(&SEALED_VALUE)? {
        let Ok(tld) = DomainName::parse(&row.key.1) else { continue };
        for channel in Channel::ALL.into_iter().filter(|it| duties::credentials_key(&tld, *it) == row.key) {
            let before = destination(all.before, &tld, channel)?;
            let after = destination(db, &tld, channel)?;
            all.add(ComparedKind::Destination, format!("{channel} (.{tld})"), before, after);
        }
    }

    for row in all.rows.of(&STAFF_FIGURES)? {
        let (tld, month) = row.key;
        let Some(tld) = all.tld(tld)? else { continue };
        let name = format!("{month} (.{tld})");
        all.setting(ComparedKind::Figures, name, &row, |it| figures(db, &it.cloned().unwrap_or_default()))?;
    }

    for row in all.rows.of(&TMCH_TRUST)? {
        all.setting(ComparedKind::Clearinghouse, "", &row, |it| trust(&it.cloned().unwrap_or_default()))?;
    }
    for row in all.rows.of(&TMCH_LIST)? {
        let Some(list) = TmchList::ALL.into_iter().find(|list| *list as u8 == row.key) else { continue };
        all.setting(ComparedKind::Clearinghouse, list, &row, list_version)?;
    }
    for row in all.rows.of(&LORDN_LINE)? {
        let Some(old) = &row.before else { continue };
        all.record(ComparedKind::LordnLine, &old.line.domain, &row, |it| lordn_line(db, it))?;
    }
    Ok(())
}

fn destination(
    db: &impl Read,
    tld: &DomainName,
    channel: Channel,
) -> Result<Option<Vec<Field>>, StorageError> {
    let Some(found) = db.get(&DESTINATION, &(tld.clone(), channel))? else { return Ok(None) };
    let mut fields = endpoint(&found.endpoint, channel);
    fields
        .push(Field::secret("credentials", &sealed_values::get(db, &duties::credentials_key(tld, channel))?));
    Ok(Some(fields))
}

pub(super) fn endpoint(endpoint: &Endpoint, channel: Channel) -> Vec<Field> {
    match endpoint {
        Endpoint::Api(ApiEndpoint { url, user }) => {
            vec![Field::text("server", url), Field::text("user", user)]
        }
        Endpoint::Sftp(sftp) => sftp_endpoint(sftp, channel),
    }
}

fn sftp_endpoint(endpoint: &SftpEndpoint, channel: Channel) -> Vec<Field> {
    let SftpEndpoint {
        host,
        port,
        user,
        directory,
        host_keys,
        recipient_key: _,
        recipient_fingerprint,
        signer_fingerprint,
        part_bytes,
        armors_signatures,
        weekday,
    } = endpoint;

    let mut fields = vec![
        Field::text("server", host),
        Field::text("port", port),
        Field::text("user", user),
        Field::text("directory", directory),
        Field::list("host keys", host_keys),
        Field::text("recipient key", recipient_fingerprint),
        Field::text("signing key", signer_fingerprint),
        Field::optional("part bytes", *part_bytes),
        Field::switch("armored signatures", *armors_signatures),
    ];
    if channel == Channel::Brda {
        fields.push(Field::text("weekday", weekday));
    }
    fields
}

fn figures(db: &Tx, figures: &StaffFigures) -> Fields {
    let StaffFigures { dns, disputes } = figures;
    let mut fields = Vec::new();
    for (provider, DnsCounts { udp_received, udp_responded, tcp_received, tcp_responded }) in dns {
        fields.push(Field::text("UDP queries", format!("{udp_received} / {udp_responded}")).of(provider));
        fields.push(Field::text("TCP queries", format!("{tcp_received} / {tcp_responded}")).of(provider));
    }
    for (id, DisputeCounts { won, lost, undecided }) in disputes {
        let counts = Field::text("disputes", format!("{won} / {lost} / {undecided}"));
        fields.push(counts.of(registrar::handle_of(db, *id)?));
    }
    Ok(fields)
}

fn trust(trust: &Trust) -> Fields {
    let Trust { authority, list_key, crl_url } = trust;
    Ok(vec![
        Field::optional("CA certificate", authority.as_ref().map(|it| hex(&it.fingerprint))),
        Field::optional("signing key", list_key.as_ref().map(|it| &it.fingerprint)),
        Field::optional("CRL URL", crl_url.as_ref()),
    ])
}

fn list_version(list: Option<&ListState>) -> Fields {
    let version = list.and_then(|list| list.current.as_ref());
    Ok(vec![
        Field::time("created", version.map(|it| it.created)),
        Field::optional("entries", version.map(|it| it.entries)),
    ])
}

fn lordn_line(db: &Tx, queued: &QueuedLine) -> Fields {
    let QueuedLine { line, is_in_file: _, corrected_iana_id, code } = queued;
    let own_id = registrar::by_id(db, line.registrar)?.and_then(|it| it.profile.iana_id);
    let mut fields = vec![
        Field::optional("IANA id", corrected_iana_id.or(own_id)),
        Field::time("created", line.registered),
        Field::time("applied", line.applied),
        Field::optional("error code", *code),
    ];
    match &line.proof {
        LordnProof::SignedMark { smd_id } => fields.push(Field::text("signed mark", smd_id)),
        LordnProof::Notice { id, accepted } => {
            fields.extend([Field::text("claims notice", id), Field::time("notice accepted", *accepted)]);
        }
        LordnProof::RecentDnlInsertion => fields.push(Field::text("claims notice", "recent-dnl-insertion")),
    }
    Ok(fields)
}
