//! ICANN's two monthly reports as CSV (registry agreement, Specification 3): RFC 4180, UTF-8, CRLF.

use super::{
    Counter, DnsCounts, Figure, Figures, figures::operational_registrars, is_closed,
    month_end_totals::is_operational, month_figures, query_totals, staff_figures,
};
use crate::{registrar, tld::Tld, types::time::Month};
use std::fmt;
use storage::{Read, StorageError};

/// A report as it would be sent now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IcannReport {
    /// The first one has the names of the columns.
    pub rows: Vec<Vec<String>>,
    /// It can be sent if nothing is missing.
    pub missing: Vec<MissingReportData>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MissingReportData {
    /// The month is not over, or not counted to its end.
    MonthEnd,
    /// That of the registrar with this clID.
    IanaId(String),
    DnsFigures,
}

impl fmt::Display for MissingReportData {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MissingReportData::MonthEnd => f.write_str("the month is not over, or is still being counted"),
            MissingReportData::IanaId(handle) => write!(f, "the registrar {handle} has no IANA ID"),
            MissingReportData::DnsFigures => f.write_str("the DNS providers' figures are missing"),
        }
    }
}

impl IcannReport {
    pub fn csv(&self) -> String {
        let cell = |text: &String| match text.contains([',', '"', '\r', '\n']) {
            true => format!("\"{}\"", text.replace('"', "\"\"")),
            false => text.clone(),
        };
        self.rows.iter().map(|row| row.iter().map(cell).collect::<Vec<_>>().join(",") + "\r\n").collect()
    }
}

const LATER_COLUMNS: &[(&str, Figure)] = &[
    ("transfer-gaining-successful", Figure::TransfersGained),
    ("transfer-gaining-nacked", Figure::TransfersGainingRejected),
    ("transfer-losing-successful", Figure::TransfersLost),
    ("transfer-losing-nacked", Figure::TransfersLosingRejected),
    ("transfer-disputed-won", Figure::DisputesWon),
    ("transfer-disputed-lost", Figure::DisputesLost),
    ("transfer-disputed-nodecision", Figure::DisputesUndecided),
    ("deleted-domains-grace", Figure::DeletedInGrace),
    ("deleted-domains-nograce", Figure::DeletedAfterGrace),
    ("restored-domains", Figure::Restored),
    ("restored-noreport", Figure::RestoredWithoutReport),
    ("agp-exemption-requests", Figure::ExemptionRequests),
    ("agp-exemptions-granted", Figure::ExemptionsGranted),
    ("agp-exempted-domains", Figure::ExemptedDomains),
    ("attempted-adds", Figure::AttemptedAdds),
];

const COMMAND_COLUMNS: &[(&str, Counter)] = &[
    ("srs-dom-check", Counter::DomainCheck),
    ("srs-dom-create", Counter::DomainCreate),
    ("srs-dom-delete", Counter::DomainDelete),
    ("srs-dom-info", Counter::DomainInfo),
    ("srs-dom-renew", Counter::DomainRenew),
    ("srs-dom-rgp-restore-report", Counter::RestoreReport),
    ("srs-dom-rgp-restore-request", Counter::RestoreRequest),
    ("srs-dom-transfer-approve", Counter::DomainTransferApprove),
    ("srs-dom-transfer-cancel", Counter::DomainTransferCancel),
    ("srs-dom-transfer-query", Counter::DomainTransferQuery),
    ("srs-dom-transfer-reject", Counter::DomainTransferReject),
    ("srs-dom-transfer-request", Counter::DomainTransferRequest),
    ("srs-dom-update", Counter::DomainUpdate),
    ("srs-host-check", Counter::HostCheck),
    ("srs-host-create", Counter::HostCreate),
    ("srs-host-delete", Counter::HostDelete),
    ("srs-host-info", Counter::HostInfo),
    ("srs-host-update", Counter::HostUpdate),
    ("srs-cont-check", Counter::ContactCheck),
    ("srs-cont-create", Counter::ContactCreate),
    ("srs-cont-delete", Counter::ContactDelete),
    ("srs-cont-info", Counter::ContactInfo),
    ("srs-cont-transfer-approve", Counter::ContactTransferApprove),
    ("srs-cont-transfer-cancel", Counter::ContactTransferCancel),
    ("srs-cont-transfer-query", Counter::ContactTransferQuery),
    ("srs-cont-transfer-reject", Counter::ContactTransferReject),
    ("srs-cont-transfer-request", Counter::ContactTransferRequest),
    ("srs-cont-update", Counter::ContactUpdate),
    ("rdap-queries", Counter::Rdap),
];

impl Figure {
    /// The numeric columns of the transactions report, in their order.
    pub fn columns() -> Vec<(String, Figure)> {
        let totals = [("total-domains", Figure::Domains), ("total-nameservers", Figure::NameServers)];
        let owned = |(name, figure): &(&str, Figure)| ((*name).to_owned(), *figure);
        let adds = (1..=10).map(|years| (format!("net-adds-{years}-yr"), Figure::Adds(years)));
        let renews = (1..=10).map(|years| (format!("net-renews-{years}-yr"), Figure::Renews(years)));
        totals.iter().map(owned).chain(adds).chain(renews).chain(LATER_COLUMNS.iter().map(owned)).collect()
    }
}

fn unless_closed(db: &impl Read, month: Month) -> Result<Vec<MissingReportData>, StorageError> {
    Ok(if is_closed(db, month)? { Vec::new() } else { vec![MissingReportData::MonthEnd] })
}

/// A row for each registrar that has figures, or is admitted and has an IANA ID. The last row has the sums.
pub fn transactions_report(db: &impl Read, tld: &Tld, month: Month) -> Result<IcannReport, StorageError> {
    let columns = Figure::columns();
    let mut missing = unless_closed(db, month)?;
    let mut all = month_figures(db, tld.id, month)?;
    for (id, found) in registrar::all(db)? {
        if found.profile.iana_id.is_some() && is_operational(&found, tld, month) {
            all.entry(id).or_default();
        }
    }

    let row = |name: String, id: String, figures: &Figures| -> Vec<String> {
        [name, id]
            .into_iter()
            .chain(columns.iter().map(|(_, figure)| figures.get(*figure).to_string()))
            .collect()
    };
    let names = ["registrar-name", "iana-id"].map(String::from).into_iter();
    let mut rows = vec![names.chain(columns.iter().map(|(name, _)| name.clone())).collect()];

    let mut totals = Figures::default();
    for (id, figures) in all {
        // a deleted registrar never had a domain, and can have only attempts
        let Some(found) = registrar::by_id(db, id)? else { continue };
        if found.profile.iana_id.is_none() {
            missing.push(MissingReportData::IanaId(found.handle));
        }
        totals.add_all(&figures);
        let iana_id = found.profile.iana_id.map(|id| id.to_string()).unwrap_or_default();
        rows.push(row(found.profile.name, iana_id, &figures));
    }

    rows.push(row("Totals".into(), String::new(), &totals));
    Ok(IcannReport { rows, missing })
}

/// The columns of a service that no node offered are empty, and so are the DNS figures until staff enter them.
pub fn activity_report(db: &impl Read, tld: &Tld, month: Month) -> Result<IcannReport, StorageError> {
    let totals = query_totals(db, tld.id, month)?;
    let dns = staff_figures(db, tld.id, month)?.dns;
    let mut missing = unless_closed(db, month)?;
    missing.extend(dns.is_empty().then_some(MissingReportData::DnsFigures));

    let text = |sum: Option<u64>| sum.map(|sum| sum.to_string()).unwrap_or_default();
    let counted = |wanted: Counter| {
        let own = totals.iter().filter(|((counter, _), _)| *counter == wanted);
        own.map(|(_, total)| *total).reduce(u64::saturating_add)
    };
    let entered = |of: fn(&DnsCounts) -> u64| text(dns.values().map(of).reduce(u64::saturating_add));

    let first = [
        ("operational-registrars", operational_registrars(db, tld.id, month)?.to_string()),
        ("zfa-passwords", "CZDS".into()),
        ("whois-43-queries", text(counted(Counter::Whois))),
        ("web-whois-queries", text(counted(Counter::WebWhois))),
        ("searchable-whois-queries", String::new()),
        ("dns-udp-queries-received", entered(|dns| dns.udp_received)),
        ("dns-udp-queries-responded", entered(|dns| dns.udp_responded)),
        ("dns-tcp-queries-received", entered(|dns| dns.tcp_received)),
        ("dns-tcp-queries-responded", entered(|dns| dns.tcp_responded)),
    ];
    let commands =
        COMMAND_COLUMNS.iter().map(|(name, counter)| (*name, counted(*counter).unwrap_or(0).to_string()));

    let (names, values) =
        first.into_iter().chain(commands).map(|(name, value)| (name.to_owned(), value)).unzip();
    Ok(IcannReport { rows: vec![names, values], missing })
}
