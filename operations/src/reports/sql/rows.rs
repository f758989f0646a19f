//! Reads the rows of the report: the present objects from their tables, and all else in one pass through the journal.
//!
//! Objects are as they are stored. So a task that is overdue shows neither in them nor in the events.

use super::{
    ReportLine, ReportTable, StreamReportRows, report_layout,
    scope::{Scope, tld_of},
    tables,
};
use crate::{ApiError, migration::JsonLines, reports::tax::treatment_name, shared_services::Services};
use registry::{
    Actor, DomainName, RegistrarId, Timestamp, TldId,
    billing::{self, InvoiceNumber, LedgerEntry, LedgerEntryKind, STANDARD},
    contact,
    domain::{self, DomainPrevious},
    engine::{
        defect,
        event::{Event, EventKey},
        journal::{JournalKey, JournalRow},
        record_with_history::RecordChange,
        tables::{CONTACT, DOMAIN, HOST, INVOICE, JOURNAL},
    },
    host,
    registrar::{self, RegistrarProfile},
    reports::{LifecycleEventKind, LifecycleReader},
    tld::{self, Tld},
    types::time::Month,
    verification,
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, View};

/// After how many journal rows the client hears of the progress. Many rows have nothing for the report.
const JOURNAL_ROWS_PER_LINE: usize = 20_000;

pub(super) fn send_all(
    view: &View,
    services: &Services,
    request: &StreamReportRows,
    scope: Scope,
    out: &mut JsonLines<'_>,
) -> Result<(), ApiError> {
    out.line(&ReportLine::Layout(report_layout(request)))?;
    let at = Timestamp(view.header().state_time);
    let mut rows = Rows {
        view,
        request,
        scope,
        out,
        at,
        registrars: Vec::new(),
        clids: BTreeMap::new(),
        tld_names: BTreeMap::new(),
    };

    rows.send(&tables::ABOUT, json!([at.to_string(), request.billing, request.personal_data]))?;
    for kind in LifecycleEventKind::ALL {
        rows.send(&tables::EVENT_KINDS, json!([kind.as_str(), kind.meaning()]))?;
    }
    for (_, found) in registrar::all(view)? {
        rows.note_registrar(&found.handle, &found.profile, found.created, None);
    }
    let tlds: BTreeMap<DomainName, Tld> = tld::all(view)?.into_iter().collect();
    for (name, found) in &tlds {
        rows.tld(name, found.id, found.created, None)?;
    }

    // The domains decide which contacts and hosts a limited report has, and all rows which registrars.
    rows.domains(&tlds)?;
    rows.contacts(services)?;
    rows.hosts()?;
    if rows.scope.is_limited() {
        let omitted =
            tlds.keys().filter(|name| rows.scope.omits_inner(name)).map(ToString::to_string).collect();
        rows.out.line(&ReportLine::OmittedTlds(omitted))?;
    } else {
        rows.invoices()?;
        rows.tax()?;
    }
    rows.journal()?;
    rows.send_registrars()
}

struct Rows<'r, 'c> {
    view: &'r View,
    request: &'r StreamReportRows,
    out: &'r mut JsonLines<'c>,
    at: Timestamp,
    scope: Scope,
    /// The rows of all registrars with their clIDs, deleted ones last.
    registrars: Vec<(String, Value)>,
    /// The registrars that the rows so far name.
    clids: BTreeMap<RegistrarId, String>,
    tld_names: BTreeMap<TldId, String>,
}

fn time(at: Option<Timestamp>) -> Option<String> {
    at.map(|at| at.to_string())
}

fn reason(row: &JournalRow) -> Option<&str> {
    match &row.by {
        Actor::Operator { reason, .. } if !reason.is_empty() => Some(&**reason),
        _ => None,
    }
}

impl Rows<'_, '_> {
    /// Every row passes here, which leaves out what was not requested. `values` is an array.
    fn send(&mut self, table: &ReportTable, values: Value) -> Result<(), ApiError> {
        let Value::Array(mut values) = values else { return Ok(()) };
        if table.is_billing && !self.request.billing {
            return Ok(());
        }
        values.resize(table.with_periods(self.request.periods).columns.len(), Value::Null);
        for (column, value) in table.columns.iter().zip(&mut values) {
            if column.is_personal && !self.request.personal_data {
                *value = Value::Null;
            }
        }
        self.out.line(&ReportLine::Row(table.name, values))
    }

    fn clid(&mut self, id: RegistrarId) -> Result<String, ApiError> {
        if let Some(known) = self.clids.get(&id) {
            return Ok(known.clone());
        }
        let clid = registrar::handle_of(self.view, id)?;
        self.clids.insert(id, clid.clone());
        Ok(clid)
    }

    fn note_registrar(
        &mut self,
        clid: &str,
        profile: &RegistrarProfile,
        created: Timestamp,
        deleted: Option<Timestamp>,
    ) {
        let country = profile.address.as_ref().map(|address| &address.country);
        let values =
            json!([clid, profile.name, profile.iana_id, country, created.to_string(), time(deleted)]);
        self.registrars.push((clid.to_owned(), values));
    }

    fn send_registrars(&mut self) -> Result<(), ApiError> {
        let named: BTreeSet<String> = self.clids.values().cloned().collect();
        for (clid, values) in std::mem::take(&mut self.registrars) {
            if !self.scope.is_limited() || named.contains(&clid) {
                self.send(&tables::REGISTRARS, values)?;
            }
        }
        Ok(())
    }

    fn tld(
        &mut self,
        name: &DomainName,
        id: TldId,
        created: Timestamp,
        deleted: Option<Timestamp>,
    ) -> Result<(), ApiError> {
        self.tld_names.insert(id, name.to_string());
        if !self.scope.has_tld(Some(name.as_str())) {
            return Ok(());
        }
        self.send(&tables::TLDS, json!([name.as_str(), created.to_string(), time(deleted)]))
    }

    fn contacts(&mut self, services: &Services) -> Result<(), ApiError> {
        let view = self.view;
        for item in view.range(&CONTACT, ..) {
            let (id, found) = item?;
            if !self.scope.has_contact(id) {
                continue;
            }

            let roid = contact::roid(view, id, &found)?;
            let clid = self.clid(found.sponsor)?;
            let mut values = vec![json!(id.0), json!(roid), json!(clid), json!(found.created.to_string())];

            if self.request.personal_data {
                let data = contact::open(&services.keys, &services.repository, &found.handle, &found.sealed)?;
                let postal = data.postal.first();
                values.extend([
                    json!(found.handle),
                    json!(data.kind.as_str()),
                    json!(postal.map(|it| &it.name)),
                    json!(postal.map(|it| &it.org)),
                    json!(postal.map(|it| it.street.join(", "))),
                    json!(postal.map(|it| &it.postal_code)),
                    json!(postal.map(|it| &it.city)),
                    json!(postal.map(|it| &it.country)),
                    json!(data.email),
                    json!(data.voice.as_ref().map(|phone| &phone.number)),
                ]);
            }
            self.send(&tables::CONTACTS, Value::Array(values))?;
        }
        Ok(())
    }

    fn hosts(&mut self) -> Result<(), ApiError> {
        let view = self.view;
        for item in view.range(&HOST, ..) {
            let (id, found) = item?;
            if !self.scope.has_host(id, &found) {
                continue;
            }

            // A subordinate host belongs to its domain's sponsor.
            let above = found.superordinate.as_ref().map(|name| domain::by_name(view, name)).transpose()?;
            let clid = self.clid(above.flatten().map_or(found.sponsor, |domain| domain.sponsor))?;

            let roid = host::roid(view, id, &found)?;
            let addresses: Vec<String> = found.addresses.iter().map(ToString::to_string).collect();
            let created = found.created.to_string();
            self.send(
                &tables::HOSTS,
                json!([id.0, roid, found.name.as_str(), clid, addresses.join(" "), created]),
            )?;
        }
        Ok(())
    }

    fn domains(&mut self, tlds: &BTreeMap<DomainName, Tld>) -> Result<(), ApiError> {
        let view = self.view;
        for item in view.range(&DOMAIN, ..) {
            let (name, found) = item?;
            let Some(tld) = name.parent().and_then(|parent| tlds.get(&parent)) else { continue };
            if !self.scope.has_domain(&name) {
                continue;
            }
            self.scope.add_links(&found);

            let roid = domain::roid(&found, tld);
            let clid = self.clid(found.sponsor)?;
            let values = json!([
                roid,
                name.as_str(),
                tld_of(&name),
                clid,
                found.registrant.map(|id| id.0),
                found.class.as_deref().unwrap_or(STANDARD),
                found.created.to_string(),
                found.expiry.to_string(),
                time(found.transferred),
            ]);
            self.send(&tables::DOMAINS, values)?;

            let is_suspended = verification::is_suspended(view, &name, &found, &tld.policy)?;
            let mut statuses = found.status_names(&tld.policy, self.at, is_suspended);
            statuses.extend(found.rgp_statuses(self.at).into_iter().map(|status| status.name));
            // both RFCs have `pendingDelete`
            statuses.sort_unstable();
            statuses.dedup();
            for status in statuses {
                self.send(&tables::DOMAIN_STATUSES, json!([roid, status]))?;
            }

            for (role, id) in &found.contacts {
                self.send(&tables::DOMAIN_CONTACTS, json!([roid, role.to_string(), id.0]))?;
            }
            for id in &found.hosts {
                for server in host::existing_names(view, defect::EXPORT, &name, &[*id])? {
                    self.send(&tables::NAME_SERVERS, json!([roid, server.as_str(), id.0]))?;
                }
            }
            for server in &found.attributes {
                self.send(&tables::NAME_SERVERS, json!([roid, server.name.as_str()]))?;
            }
            for ds in &found.ds {
                let values = json!([roid, ds.key_tag, ds.algorithm, ds.digest_type, ds.digest_hex()]);
                self.send(&tables::DS_RECORDS, values)?;
            }
        }
        Ok(())
    }

    fn invoices(&mut self) -> Result<(), ApiError> {
        let view = self.view;
        let unpaid = billing::unpaid_invoices(view)?;
        let unpaid: BTreeMap<_, i64> =
            unpaid.into_iter().map(|(invoice, open)| (invoice.number, open)).collect();

        for item in view.range(&INVOICE, ..) {
            let (_, invoice) = item?;
            let number = invoice.number.to_string();
            let sign: i64 = if invoice.number.is_credit { -1 } else { 1 };
            let net = sign * invoice.net();
            let tax = sign * invoice.tax_amount();
            let clid = self.clid(invoice.registrar)?;
            let values = json!([
                number,
                invoice.corrects.map(|number| number.to_string()),
                clid,
                invoice.month.to_string(),
                invoice.issued.to_string(),
                time((invoice.payable > 0).then(|| invoice.due())),
                net,
                tax,
                net + tax,
                unpaid.get(&invoice.number).copied().unwrap_or(0),
                invoice.currency.as_str(),
                invoice.currency.decimals(),
            ]);
            self.send(&tables::INVOICES, values)?;

            for (line, quantity) in &invoice.items {
                let tld = Some(&line.tld).filter(|tld| !tld.is_empty());
                let price = sign * line.price;
                let values = json!([number, line.kind.as_str(), tld, line.years, quantity, price, line.rate]);
                self.send(&tables::INVOICE_LINES, values)?;
            }
        }
        Ok(())
    }

    fn tax(&mut self) -> Result<(), ApiError> {
        if !self.request.tax || !self.request.billing {
            return Ok(());
        }
        for row in billing::tax_rows(self.view, Month::default()..=Month::of(Timestamp::LAST))? {
            let values = json!([
                row.number.to_string(),
                row.kind.as_str(),
                row.tax_date.date(),
                row.issued.date(),
                row.corrects.map(|number| number.to_string()),
                row.replaced_by.map(|number| number.to_string()),
                self.clid(row.registrar)?,
                row.buyer.name,
                row.buyer.address.country,
                row.buyer.vat_id,
                row.category,
                treatment_name(&row),
                row.rate,
                row.net.currency.as_str(),
                row.net.units,
                row.tax.units,
                row.exchange_rate.map(billing::ExchangeRate::decimal),
                row.tax_currency.as_str(),
                row.net_in_tax_currency.map(|money| money.units),
                row.tax_in_tax_currency.map(|money| money.units),
                row.net.currency.decimals(),
                row.tax_currency.decimals(),
            ]);
            self.send(&tables::TAX, values)?;
        }
        Ok(())
    }

    /// Only what is sold has a month of its own. Tax has that of its document, whose number is its reference.
    fn month_of(&self, row: &JournalRow, entry: &LedgerEntry) -> Result<Month, ApiError> {
        if entry.kind.is_invoiced() {
            return Ok(entry.month);
        }
        if entry.kind == LedgerEntryKind::Vat
            && let Some(number) = InvoiceNumber::parse(&entry.reference)
            && let Some(document) = billing::invoice(self.view, number)?
        {
            return Ok(document.month);
        }
        Ok(Month::of(entry.booked.unwrap_or(row.at)))
    }

    fn journal(&mut self) -> Result<(), ApiError> {
        let view = self.view;
        let mut reader = LifecycleReader::new(view)?;
        for (read, item) in view.range_rev(&JOURNAL, ..).enumerate() {
            let (key, row) = item?;
            if read.is_multiple_of(JOURNAL_ROWS_PER_LINE) {
                self.out.line(&ReportLine::Journal(row.at.date()))?;
                self.out.flush()?;
            }

            for event in reader.read(key, &row)? {
                if !self.scope.has_domain(&event.name) {
                    continue;
                }
                let clid = self.clid(event.registrar)?;
                let former = event.former_registrar.map(|id| self.clid(id)).transpose()?;
                let quantity: i8 = if event.is_refund { -1 } else { 1 };
                let values = json!([
                    event.key.to_string(),
                    event.at.to_string(),
                    event.kind.as_str(),
                    event.roid,
                    clid,
                    former,
                    event.years,
                    quantity,
                    event.report_month.map(|month| month.to_string()),
                    reason(&row),
                ]);
                self.send(&tables::EVENTS, values)?;
            }
            self.entries_and_removals(&mut reader, key, &row)?;
        }
        Ok(())
    }

    fn entries_and_removals(
        &mut self,
        reader: &mut LifecycleReader<'_>,
        key: JournalKey,
        row: &JournalRow,
    ) -> Result<(), ApiError> {
        let at = row.due.unwrap_or(row.at);
        for (event, n) in row.events.iter().zip(0..=u16::MAX) {
            match event {
                Event::LedgerEntry(entry) if self.request.billing => {
                    self.entry(reader, EventKey { row: key, n }, row, entry)?;
                }
                Event::Domain { name, change: RecordChange::Deleted { was, .. } }
                    if self.scope.has_domain(name) =>
                {
                    let roid = reader.roid_at(name, key)?;
                    self.purged_domain(name, roid.as_deref(), was, at)?;
                }
                Event::Registrar { name, change: RecordChange::Deleted { was, .. } } => {
                    if let Some((profile, created)) = was.profile.as_ref().zip(was.created) {
                        self.note_registrar(name, profile, created, Some(at));
                    }
                }
                Event::Tld { name, change: RecordChange::Deleted { was, .. } } => {
                    if let Some((id, created)) = was.id.zip(was.created) {
                        self.tld(name, id, created, Some(at))?;
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn entry(
        &mut self,
        reader: &mut LifecycleReader<'_>,
        key: EventKey,
        row: &JournalRow,
        entry: &LedgerEntry,
    ) -> Result<(), ApiError> {
        // No refund has a period, and a manual one has neither a domain nor a TLD.
        let earlier = entry.charge.filter(|charge| charge.row != key.row);
        let charge = earlier.map(|charge| billing::charge_of(self.view, charge)).transpose()?.flatten();
        let purchase = charge.as_ref().map_or(entry, |charge| &charge.entry);
        let tld = self.tld_names.get(&purchase.tld).cloned();
        if !self.scope.has_tld(tld.as_deref()) {
            return Ok(());
        }

        let roid = match &charge {
            Some(charge) => reader.roid_of_row(charge.key.row, &charge.row)?,
            None => reader.roid_of_row(key.row, row)?,
        };
        let balance = if self.scope.is_limited() { None } else { Some(entry.balance) };
        let clid = self.clid(entry.registrar)?;
        let values = json!([
            key.to_string(),
            row.due.unwrap_or(row.at).to_string(),
            self.month_of(row, entry)?.to_string(),
            clid,
            entry.kind.as_str(),
            entry.kind.is_invoiced(),
            tld,
            roid,
            entry.years,
            entry.money.units,
            balance,
            entry.money.currency.as_str(),
            entry.money.currency.decimals(),
            Some(&*entry.reference).filter(|reference| !reference.is_empty()),
            reason(row),
            charge.as_ref().map(|charge| charge.key.to_string()),
            time(purchase.period.map(|(start, _)| start)),
            time(purchase.period.map(|(_, end)| end)),
        ]);
        self.send(&tables::LEDGER, values)
    }

    /// A pending create that was rejected was never registered.
    fn purged_domain(
        &mut self,
        name: &DomainName,
        roid: Option<&str>,
        was: &DomainPrevious,
        at: Timestamp,
    ) -> Result<(), ApiError> {
        let was_registered = was.stage.as_ref().is_some_and(|stage| !stage.is_pending_create());
        let Some((roid, sponsor)) = roid.zip(was.sponsor).filter(|_| was_registered) else { return Ok(()) };
        let clid = self.clid(sponsor)?;
        let values = json!([
            roid,
            name.as_str(),
            tld_of(name),
            clid,
            null,
            was.class.as_ref().and_then(Option::as_deref).unwrap_or(STANDARD),
            time(was.created),
            time(was.expiry),
            time(was.transferred.flatten()),
            at.to_string(),
        ]);
        self.send(&tables::DOMAINS, values)
    }
}
