//! The tables of the SQLite report. The file's schema, its reference page and the omission of personal and billing data
//! all follow from this declaration.

use super::StreamReportRows;

#[derive(Clone, Copy, Debug)]
pub struct ReportTable {
    pub name: &'static str,
    pub meaning: &'static str,
    /// Whether it has rows only with billing data.
    pub is_billing: bool,
    pub columns: &'static [ReportColumn],
}

#[derive(Clone, Copy, Debug)]
pub struct ReportColumn {
    pub name: &'static str,
    /// `TEXT` or `INTEGER`.
    pub sql_type: &'static str,
    pub meaning: &'static str,
    pub is_key: bool,
    pub is_optional: bool,
    /// Whether it has values only with personal data. Free text counts, because it can name people.
    pub is_personal: bool,
    /// Whether it exists only on request. Such columns are the last of their table.
    is_period: bool,
    /// The table whose key it holds.
    pub references: Option<&'static str>,
}

const fn text(name: &'static str, meaning: &'static str) -> ReportColumn {
    let sql_type = "TEXT";
    ReportColumn {
        name,
        sql_type,
        meaning,
        is_key: false,
        is_optional: false,
        is_personal: false,
        is_period: false,
        references: None,
    }
}

const fn integer(name: &'static str, meaning: &'static str) -> ReportColumn {
    ReportColumn { sql_type: "INTEGER", ..text(name, meaning) }
}

impl ReportColumn {
    const fn key(self) -> ReportColumn {
        ReportColumn { is_key: true, ..self }
    }

    const fn optional(self) -> ReportColumn {
        ReportColumn { is_optional: true, ..self }
    }

    const fn personal(self) -> ReportColumn {
        ReportColumn { is_personal: true, ..self.optional() }
    }

    const fn period(self) -> ReportColumn {
        ReportColumn { is_period: true, ..self.optional() }
    }

    const fn of(self, table: &'static str) -> ReportColumn {
        ReportColumn { references: Some(table), ..self }
    }
}

const fn table(name: &'static str, meaning: &'static str, columns: &'static [ReportColumn]) -> ReportTable {
    ReportTable { name, meaning, is_billing: false, columns }
}

impl ReportTable {
    /// The table as a report with or without periods has it.
    #[must_use]
    pub fn with_periods(self, has_periods: bool) -> ReportTable {
        let count = self.columns.iter().take_while(|column| has_periods || !column.is_period).count();
        ReportTable { columns: &self.columns[..count], ..self }
    }

    const fn billing(self) -> ReportTable {
        ReportTable { is_billing: true, ..self }
    }
}

const DOMAIN: ReportColumn = text("domain", "The ROID").of("domains");
const SPONSOR: ReportColumn = text("registrar", "The sponsor").of("registrars");
const CREATED: ReportColumn = text("created", "When it was created");
const DELETED: ReportColumn = text("deleted", "When it was deleted").optional();
const CURRENCY: ReportColumn = text("currency", "Its ISO 4217 code");
const DECIMALS: ReportColumn = integer("decimals", "Those of the currency: with 2, an amount of 950 is 9.50");
const REASON: ReportColumn = text("reason", "The reason that staff gave").personal();

pub(super) const ABOUT: ReportTable = table(
    "about",
    "One row about this file.",
    &[
        text("at", "The moment that all tables show"),
        integer("has_billing", "1 if it has the ledger and invoices"),
        integer("has_personal_data", "1 if it has personal data"),
    ],
);

pub(super) const TLDS: ReportTable =
    table("tlds", "TLDs, also deleted ones.", &[text("name", "As an A-label").key(), CREATED, DELETED]);

pub(super) const REGISTRARS: ReportTable = table(
    "registrars",
    "Registrars, also deleted ones.",
    &[
        text("clid", "Its login").key(),
        text("name", "Its public name"),
        integer("iana_id", "Its number at IANA").optional(),
        text("country", "The ISO 3166 code of its address").optional(),
        CREATED,
        DELETED,
    ],
);

pub(super) const DOMAINS: ReportTable = table(
    "domains",
    "Each registration of a name, also purged ones.",
    &[
        text("roid", "A name that is registered again gets a new one").key(),
        text("name", "As A-labels"),
        text("tld", "Its TLD").of("tlds"),
        SPONSOR,
        integer("registrant", "NULL once it is purged").optional().of("contacts"),
        text("price_class", "`standard`, or a premium class"),
        CREATED,
        text("expires", "When its registration ends"),
        text("transferred", "When its sponsor last changed").optional(),
        text("purged", "When it was removed; NULL while it exists").optional(),
    ],
);

pub(super) const DOMAIN_STATUSES: ReportTable = table(
    "domain_statuses",
    "The statuses that EPP shows.",
    &[DOMAIN, text("status", "Of RFC 5731 or RFC 3915, such as `ok` or `redemptionPeriod`")],
);

pub(super) const DOMAIN_CONTACTS: ReportTable = table(
    "domain_contacts",
    "Contacts beside the registrant.",
    &[DOMAIN, text("role", "`admin`, `billing` or `tech`"), integer("contact", "The contact").of("contacts")],
);

pub(super) const NAME_SERVERS: ReportTable = table(
    "name_servers",
    "The name servers of domains.",
    &[
        DOMAIN,
        text("name", "The server"),
        integer("host", "NULL in a TLD without host objects").optional().of("hosts"),
    ],
);

pub(super) const DS_RECORDS: ReportTable = table(
    "ds_records",
    "DS records, also those computed from keys.",
    &[
        DOMAIN,
        integer("key_tag", "See RFC 4034"),
        integer("algorithm", "Its number at IANA"),
        integer("digest_type", "Its number at IANA"),
        text("digest", "In hexadecimal"),
    ],
);

pub(super) const HOSTS: ReportTable = table(
    "hosts",
    "Host objects.",
    &[
        integer("id", "Its number in this registry").key(),
        text("roid", "As EPP shows it"),
        text("name", "As A-labels"),
        SPONSOR,
        text("addresses", "Its glue, separated by spaces"),
        CREATED,
    ],
);

pub(super) const CONTACTS: ReportTable = table(
    "contacts",
    "Contacts, with their first postal address.",
    &[
        integer("id", "Its number in this registry").key(),
        text("roid", "As EPP shows it"),
        SPONSOR,
        CREATED,
        text("handle", "Its ID in EPP").personal(),
        text("kind", "Whether it is a natural or a legal person").personal(),
        text("name", "The person").personal(),
        text("organization", "The organization").personal(),
        text("street", "Its lines, separated by commas").personal(),
        text("postal_code", "As given").personal(),
        text("city", "As given").personal(),
        text("country", "Its ISO 3166 code").personal(),
        text("email", "As given").personal(),
        text("phone", "Without its extension").personal(),
    ],
);

pub(super) const EVENTS: ReportTable = table(
    "events",
    "The life cycle of domains.",
    &[
        text("id", "Its position in the journal").key(),
        text("at", "When it took effect"),
        text("kind", "What happened").of("event_kinds"),
        DOMAIN,
        text("registrar", "The sponsor afterwards; for a refund, who had paid").of("registrars"),
        text("former_registrar", "The sponsor before a transfer or a move").optional().of("registrars"),
        integer("years", "The period that was bought").optional(),
        integer(
            "quantity",
            "1, or -1 if a deletion or a transfer in the grace period took such an event back",
        ),
        text("report_month", "Where the monthly figures count it: a purchase when its grace period ends")
            .optional(),
        REASON,
    ],
);

pub(super) const EVENT_KINDS: ReportTable = table(
    "event_kinds",
    "The kinds of events.",
    &[text("kind", "Such as `create` or `auto_renew`").key(), text("meaning", "What happened to the domain")],
);

pub(super) const LEDGER: ReportTable = table(
    "ledger",
    "The entries of the registrars' accounts.",
    &[
        text("id", "As on a statement").key(),
        text("at", "When it took effect"),
        text("month", "The month whose invoice includes it. For a payment, that in which the money moved"),
        text("registrar", "Whose account it is").of("registrars"),
        text("kind", "As on a statement, such as `create`, `payment` or `vat`"),
        integer("is_revenue", "0 for payments and tax, otherwise 1"),
        text("tld", "The TLD that earns it; for a refund, that of its charge").optional().of("tlds"),
        DOMAIN.optional(),
        integer("years", "The period that was bought, or 0"),
        integer("amount", "The change of the balance: a charge is negative"),
        integer("balance", "The balance afterwards; NULL with `--tld`").optional(),
        CURRENCY,
        DECIMALS,
        text("reference", "The bank's reference, or what the entry refers to").personal(),
        REASON,
        text("charge", "For a refund or its reversal, the entry that was charged").period().of("ledger"),
        text("period_start", "When the period begins that was bought; for a refund, that of its charge")
            .period(),
        text("period_end", "When that period ends").period(),
    ],
)
.billing();

pub(super) const INVOICES: ReportTable = table(
    "invoices",
    "Invoices, and credit notes with negative amounts. A corrected invoice has zero amounts and no lines.",
    &[
        text("number", "That of a credit note begins with C").key(),
        text("corrects", "The invoice that a credit note or a corrected invoice corrects")
            .optional()
            .of("invoices"),
        text("registrar", "The buyer").of("registrars"),
        text("month", "The month that it is for"),
        text("issued", "When it was issued"),
        text("due", "When it must be paid; NULL if the balance covered it").optional(),
        integer("net", "Without tax, and less the advances that it deducts"),
        integer("tax", "The VAT"),
        integer("total", "With tax"),
        integer("open", "What is still to pay"),
        CURRENCY,
        DECIMALS,
    ],
)
.billing();

pub(super) const INVOICE_LINES: ReportTable = table(
    "invoice_lines",
    "The lines of invoices.",
    &[
        text("invoice", "Its number").of("invoices"),
        text("kind", "As in the ledger; `payment` is an advance"),
        text("tld", "The TLD that earns it").optional().of("tlds"),
        integer("years", "The period that was bought, or 0"),
        integer("quantity", "How many cost the same"),
        integer("price", "Of one, without tax"),
        integer("tax_rate", "In hundredths of a percent"),
    ],
)
.billing();

pub(super) const TAX: ReportTable = table(
    "tax",
    "What `billing tax` exports: a row for each document and tax rate.",
    &[
        text("number", "The invoice or credit note").of("invoices"),
        text("kind", "`invoice`, `advance_invoice` or `credit_note`"),
        text("tax_date", "The day that decides its period"),
        text("issued", "The day of issue"),
        text("corrects", "The invoice that a credit note corrects").optional().of("invoices"),
        text("replaced_by", "The newest corrected invoice").optional().of("invoices"),
        text("registrar", "The buyer").of("registrars"),
        text("buyer", "Its name, after corrections"),
        text("country", "Its country, after corrections"),
        text("vat_id", "Its VAT number, after corrections").optional(),
        text("category", "`S`, `Z`, `AE` or `O`"),
        text("treatment", "The category in words"),
        integer("tax_rate", "In hundredths of a percent"),
        CURRENCY,
        integer("net", "Negative for a credit note"),
        integer("tax", "Negative for a credit note"),
        text("exchange_rate", "What one unit of `currency` costs in `tax_currency`").optional(),
        text("tax_currency", "That of the tax return"),
        integer("net_in_tax_currency", "NULL without an exchange rate").optional(),
        integer("tax_in_tax_currency", "NULL without an exchange rate").optional(),
        DECIMALS,
        integer("tax_decimals", "Those of the tax currency"),
    ],
)
.billing();

pub const REPORT_TABLES: [ReportTable; 16] = [
    ABOUT,
    TLDS,
    REGISTRARS,
    DOMAINS,
    DOMAIN_STATUSES,
    DOMAIN_CONTACTS,
    NAME_SERVERS,
    DS_RECORDS,
    HOSTS,
    CONTACTS,
    EVENTS,
    EVENT_KINDS,
    LEDGER,
    INVOICES,
    INVOICE_LINES,
    TAX,
];

/// The tables that a request gets.
pub fn report_tables(request: &StreamReportRows) -> Vec<ReportTable> {
    let tables = REPORT_TABLES.into_iter().filter(|table| request.tax || table.name != TAX.name);
    tables.map(|table| table.with_periods(request.periods)).collect()
}

/// Every column as `table.column`. Rows have no names, so their reader must have the same layout as their writer.
pub fn report_layout(request: &StreamReportRows) -> Vec<String> {
    let mut layout = Vec::new();
    for table in report_tables(request) {
        layout.extend(table.columns.iter().map(|column| format!("{}.{}", table.name, column.name)));
    }
    layout
}
