//! ICANN's two reports for one TLD and month: their preview, the figures that staff enter, and sending them.

use crate::{
    components::{
        Alert, Block, Card, Cell, Column, Field, Form, Inline, Line, Page, Section, Severity, Shape, Table,
    },
    forms::{FieldType, Number, Optional, Options, OrShow, Parsed, Reason, Text, form},
    i18n::{format_count, group_digits},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{self, billing::account_statement::month_name, domain::unicode},
    request_context::{Params, RequestContext},
    review::preview::{self, Dialog},
};
use operations::{
    Mutation, Query,
    reports::{
        DecideExemption, MonthlyReportStatus, MonthlyReportView, MonthlyReportsView, SendMonthlyReports,
        SetDisputes, SetDnsFigures, ShowMonthlyReports,
    },
};
use registry::{
    DomainName,
    auth::Permission,
    duties::{self, Channel},
    registrar,
    reports::{self, IcannReport, MissingReportData},
    tld::{self, Tld},
    types::time::Month,
};

form! {
    struct DnsForm {
        provider: Text = "reports-provider" => hint("reports-provider-hint").required(),
        udp_received: Optional<Count> = "reports-udp-received" => heading_text("UDP".into()),
        udp_responded: Optional<Count> = "reports-udp-responded",
        tcp_received: Optional<Count> = "reports-tcp-received" => heading_text("TCP".into()),
        tcp_responded: Optional<Count> = "reports-tcp-responded",
    }
}

form! {
    struct ExemptionForm(ctx, registrars: Options, months: Options) {
        registrar: Text => select(registrars),
        month: Text = "reports-deleted-in" => select(months),
        requested: Optional<Number<u32>> = "reports-requested" => required(),
        granted: Optional<Number<u32>> = "reports-granted" => hint("reports-granted-hint").required(),
        reason: Reason => hint("credit-reason-hint"),
    }
}

form! {
    /// An empty field keeps its count.
    struct DisputesForm(ctx, registrars: Options) {
        registrar: Text => select(registrars),
        won: Optional<Number<u32>> = "reports-won",
        lost: Optional<Number<u32>> = "reports-lost-disputes",
        undecided: Optional<Number<u32>> = "reports-undecided",
    }
}

/// A number that may have been pasted with separators between its thousands.
enum Count {}

impl FieldType for Count {
    type Value = u64;

    fn parse(form: &Params, name: &str) -> Parsed<u64> {
        let groups: Vec<&str> = form.get(name).split([',', '.', ' ', '\u{a0}', '\u{202f}']).collect();
        match groups.concat().parse() {
            Ok(count) if groups[1..].iter().all(|group| group.len() == 3) => Ok(count),
            _ => Number::<u64>::parse(form, name),
        }
    }
}

pub fn path(tld: &DomainName, month: Month) -> String {
    format!("/reports/{tld}/{month}")
}

/// Whether a TLD owes these reports, or has an account to send them. The page opens for the others too.
pub fn is_needed(ctx: &RequestContext, name: &DomainName) -> Result<bool, PageError> {
    let has_contract = tld::by_name(&ctx.view, name)?.is_some_and(|tld| tld.policy.icann);
    Ok(has_contract || duties::destination(&ctx.view, name, Channel::IcannApi)?.is_some())
}

struct Subject {
    name: DomainName,
    tld: Tld,
    month: Month,
    shown: MonthlyReportsView,
}

impl Subject {
    async fn load(ctx: &RequestContext) -> Result<Subject, PageError> {
        let (name, tld) =
            reports::load_tld(&ctx.view, ctx.path.get("tld")).map_err(|_| PageError::NotFound)?;
        let month = Month::parse(ctx.path.get("month")).ok_or(PageError::NotFound)?;
        let request = ShowMonthlyReports { tld: name.to_string(), month: month.to_string() };
        Ok(Subject { name, tld, month, shown: request.run(&ctx.operation_context()?).await? })
    }

    fn path(&self) -> String {
        path(&self.name, self.month)
    }

    /// Adds a card of figures that staff enter, and its form for those who may use it.
    fn add_card(
        &self,
        ctx: &RequestContext,
        object: &mut ObjectPage<'_>,
        action: &'static str,
        table: Table,
        fields: Vec<Field>,
    ) {
        let id = if action == "exemption" { "exemptions" } else { action };
        let title = ctx.t(&format!("reports-{id}"));
        let hint = ctx.t(&format!("reports-{id}-hint"));
        let mut card = Card::new(id, title.clone()).hint(hint.clone());
        if ctx.has_permission(Permission::AccountCredit) {
            let form = Form::new(format!("{}/{action}", self.path()), fields, ctx.t("billing-review"));
            object.form(action, title, hint, form);
            card = card.header_end(Inline::link(object.form_url(action), ctx.t("reports-enter")));
        }
        let card = card.section(table.or_text(ctx.t("reports-not-entered")));
        object.page.blocks.push(card.into());
    }

    fn page(&self, ctx: &RequestContext) -> Result<Page, PageError> {
        let month = self.month;
        let shown = &self.shown;
        let args = [("tld", unicode(&self.name).into()), ("month", month_name(ctx, month).into())];
        let page = Page::new("reports", ctx.t_args("reports-icann-title", &args))
            .breadcrumb("/reports", ctx.t("menu-reports"));
        let mut object = ObjectPage::new(ctx, page, self.path());

        if duties::destination(&ctx.view, &self.name, Channel::IcannApi)?.is_none() {
            object.page.blocks.push(Alert::new(Severity::Info, ctx.t("reports-no-account")).into());
        } else if ctx.has_permission(Permission::AccountCredit)
            && (shown.transactions.can_be_sent() || shown.activity.can_be_sent())
        {
            let form = Form::new(format!("{}/send", self.path()), Vec::new(), ctx.t("billing-review"));
            object.primary_form("send", ctx.t("reports-send"), ctx.t("reports-send-hint"), form);
        }

        let transactions = reports::transactions_report(&ctx.view, &self.tld, month)?;
        let activity = reports::activity_report(&ctx.view, &self.tld, month)?;
        let left = self.report_card(ctx, "transactions", &shown.transactions, &transactions);
        let right = self.report_card(ctx, "activity", &shown.activity, &activity);

        let all = registrar::all(&ctx.view)?.into_iter();
        let registrars: Options = all.map(|(_, found)| (found.handle, found.profile.name)).collect();
        object.page.blocks.push(Block::Columns("even", vec![left.into()], vec![right.into()]));
        self.add_dns(ctx, &mut object);
        self.add_exemptions(ctx, &mut object, registrars.clone());
        self.add_disputes(ctx, &mut object, registrars)?;
        Ok(object.finish())
    }

    /// The status of a report, and its last row: the sums of all registrars, or the only one.
    fn report_card(
        &self,
        ctx: &RequestContext,
        kind: &'static str,
        shown: &MonthlyReportView,
        report: &IcannReport,
    ) -> Card {
        let title = ctx.t(&format!("reports-kind-{kind}"));
        let text = ctx.t(&format!("reports-status-{}", shown.status));
        let status = match shown.status.known() {
            Some(MonthlyReportStatus::Delivered) => Inline::ok(text),
            Some(MonthlyReportStatus::Ready | MonthlyReportStatus::Queued) => {
                Inline::Status(Severity::Info, Shape::Half, text)
            }
            _ => Inline::warning(text),
        };

        let missing = report.missing.iter().map(|missing| match missing {
            MissingReportData::MonthEnd => Line::from(ctx.t("reports-missing-month")),
            MissingReportData::DnsFigures => {
                Inline::link(format!("{}?form=dns", self.path()), ctx.t("reports-missing-dns")).into()
            }
            MissingReportData::IanaId(handle) => Inline::link(
                pages::registrar::path(handle),
                ctx.t_args("reports-missing-iana", &[("name", handle.as_str().into())]),
            )
            .into(),
        });

        let cells = report.rows.first().into_iter().flatten().zip(report.rows.last().into_iter().flatten());

        // The first two columns of the transactions report identify the registrar and hold no figures.
        let rows = cells
            .skip(if kind == "transactions" { 2 } else { 0 })
            .filter(|(_, value)| !matches!(value.as_str(), "" | "0"));
        let rows = rows
            .map(|(name, value)| vec![Cell::from(Inline::Code(name.clone())), group_digits(value).into()]);
        let table = Table::new(
            title.clone(),
            vec![Column::key(ctx.t("reports-column")), Column::number(ctx.t("invoice-total"))],
        );

        let mut card = Card::new(kind, title).header_end(status);
        if !report.missing.is_empty() {
            card = card.section(Section::Paragraphs(missing.collect()));
        }
        card.section(table.with_rows(rows))
            .footer(Inline::link(format!("{}?as={kind}", self.path()), shown.file.as_str()))
            .footer(ctx.t("reports-zeros"))
    }

    fn add_dns(&self, ctx: &RequestContext, object: &mut ObjectPage<'_>) {
        let titles = ["udp-received", "udp-responded", "tcp-received", "tcp-responded"];
        let [a, b, c, d] = titles.map(|word| Column::number(ctx.t(&format!("reports-{word}"))));
        let columns = vec![Column::key(ctx.t("reports-provider")), a, b.secondary(), c, d.secondary()];
        let row = |(name, counts): (&String, &[u64; 4])| {
            [name.clone()].into_iter().chain(counts.map(format_count)).map(Cell::from).collect::<Vec<_>>()
        };
        let table = Table::new(ctx.t("reports-dns"), columns).with_rows(self.shown.dns.iter().map(row));
        self.add_card(ctx, object, "dns", table, DnsForm::fields(ctx));
    }

    fn add_exemptions(&self, ctx: &RequestContext, object: &mut ObjectPage<'_>, registrars: Options) {
        let columns = vec![
            Column::key(ctx.t("registrar")),
            Column::new(ctx.t("reports-deleted-in")).secondary(),
            Column::number(ctx.t("reports-requested")),
            Column::number(ctx.t("reports-granted")),
            Column::new(ctx.t("reason")).secondary(),
        ];
        let rows = self.shown.exemptions.iter().map(|it| {
            let cells = [
                it.registrar.clone(),
                it.month.clone(),
                it.requested.to_string(),
                it.granted.to_string(),
                it.reason.clone(),
            ];
            Vec::from(cells.map(Cell::from))
        });
        let table = Table::new(ctx.t("reports-exemptions"), columns).with_rows(rows);

        let last = Month::of(ctx.state_time()).previous();
        let months = std::iter::successors(Some(last), |month| Some(month.previous())).take(3);
        let months = months.map(|month| (month.to_string(), month_name(ctx, month))).collect();
        self.add_card(ctx, object, "exemption", table, ExemptionForm::fields(ctx, registrars, months));
    }

    fn add_disputes(
        &self,
        ctx: &RequestContext,
        object: &mut ObjectPage<'_>,
        registrars: Options,
    ) -> Result<(), PageError> {
        let counts =
            ["reports-won", "reports-lost-disputes", "reports-undecided"].map(|id| Column::number(ctx.t(id)));
        let columns = [Column::key(ctx.t("registrar"))].into_iter().chain(counts);
        let mut table = Table::new(ctx.t("reports-disputes"), columns.collect());
        for (id, it) in reports::staff_figures(&ctx.view, self.tld.id, self.month)?.disputes {
            let [won, lost, undecided] = [it.won, it.lost, it.undecided].map(|count| count.to_string());
            let cells = [registrar::handle_of(&ctx.view, id)?, won, lost, undecided];
            table.push(Vec::from(cells.map(Cell::from)));
        }

        self.add_card(ctx, object, "disputes", table, DisputesForm::fields(ctx, registrars));
        Ok(())
    }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let subject = Subject::load(&ctx).await?;
    let report = match ctx.query.get("as") {
        "transactions" => subject.shown.transactions,
        "activity" => subject.shown.activity,
        _ => return Ok(subject.page(&ctx)?.into()),
    };
    Ok(PageResponse::Csv { name: report.file.trim_end_matches(".csv").to_owned(), text: report.csv })
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let subject = Subject::load(&ctx).await?;
    let page = subject.page(&ctx)?;
    let context = ctx.operation_context()?;
    let tld = subject.name.to_string();
    let month = subject.month.to_string();
    let mut done = subject.path();

    let (title, prepared) = match ctx.path.get("act") {
        "send" => ("reports-send", SendMonthlyReports { tld, month }.prepare(&context).await),
        "dns" => {
            let input = DnsForm::parse(&ctx).or_show(&page)?;
            let counts = [input.udp_received, input.udp_responded, input.tcp_received, input.tcp_responded];
            let request = SetDnsFigures {
                tld,
                month,
                provider: input.provider,
                udp_received: input.udp_received,
                udp_responded: input.udp_responded,
                tcp_received: input.tcp_received,
                tcp_responded: input.tcp_responded,
                remove: counts.iter().all(Option::is_none),
            };
            ("reports-dns", request.prepare(&context).await)
        }
        "disputes" => {
            let DisputesForm { registrar, won, lost, undecided } =
                DisputesForm::parse(&ctx).or_show(&page)?;
            let all = reports::staff_figures(&ctx.view, subject.tld.id, subject.month)?.disputes;
            let stored = registrar::by_handle(&ctx.view, &registrar)?
                .and_then(|(id, _)| all.get(&id).copied())
                .unwrap_or_default();
            let won = won.unwrap_or(stored.won);
            let lost = lost.unwrap_or(stored.lost);
            let undecided = undecided.unwrap_or(stored.undecided);
            let request = SetDisputes { tld, month, registrar, won, lost, undecided };
            ("reports-disputes", request.prepare(&context).await)
        }
        "exemption" => {
            let ExemptionForm { registrar, month, requested, granted, reason } =
                ExemptionForm::parse(&ctx).or_show(&page)?;
            let [requested, granted] = [requested, granted].map(Option::unwrap_or_default);
            // An exemption is reported in the month of its decision.
            done = path(&subject.name, Month::of(ctx.state_time()));
            let request = DecideExemption { tld, month, registrar, requested, granted, reason };
            ("reports-exemptions", request.prepare(&context).await)
        }
        _ => return Err(PageError::NotFound),
    };

    let button = ctx.t(match title {
        "reports-send" => title,
        "reports-exemptions" => "desk-confirm",
        _ => "confirm-figures",
    });
    let dialog = Dialog::new(ctx.t(title), button, done).back(subject.path());
    preview::show(&ctx, prepared, dialog, Some(page)).await
}
