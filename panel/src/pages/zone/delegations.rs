//! Delegation checks: the domains with problems, a check on demand, and a registrar's choice about DS automation.

use crate::{
    components::{
        Alert, Block, Card, Cell, Column, Field, Form, Inline, Line, List, Page, Section, Severity, Table,
    },
    forms::{Text, form},
    i18n::format_count,
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{domain, registrar_link},
    request_context::RequestContext,
    review::preview,
};
use operations::{
    Mutation, Query, Workflow,
    zone::{
        CheckDelegation, DelegationScanView, DnsProblem, FaultyDelegation, ListDelegationFindings,
        SetCdsOptOut, StartDelegationScan, finding_views,
    },
};
use registry::{
    DomainName,
    auth::Permission,
    domain::Domain,
    registrar,
    tld::{self, CdsPolicy},
    types::idn,
    zone,
};

const PATH: &str = "/delegations";

form! {
    struct CheckForm {
        name: Text = "delegation-domain" => required(),
    }
}

form! {
    struct AutomationForm(ctx, is_out: bool) {
        opt_out: Text => hidden(!is_out),
    }
}

/// Whether the menu has the page.
pub fn is_enabled(ctx: &RequestContext) -> bool {
    ctx.panel.services.control.has_resolver()
        || zone::faulty_domains(&ctx.view, None, None, 1).is_ok_and(|found| !found.is_empty())
}

pub async fn list(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx).await?.into())
}

fn sentence(ctx: &RequestContext, finding: &DnsProblem) -> String {
    let id = format!("delegation-finding-{}", finding.kind.replace('_', "-"));
    ctx.texts
        .find(&id, &[("subject", finding.subject.clone().into())])
        .unwrap_or_else(|| finding.message.clone())
}

fn check_form(ctx: &RequestContext, fields: Vec<Field>) -> Option<Section> {
    let form = Form::new(PATH, fields, ctx.t("delegation-check"));
    ctx.panel.services.control.has_resolver().then_some(Section::Form(form))
}

async fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let check = check_form(ctx, CheckForm::fields(ctx));
    let check = check.unwrap_or_else(|| Line::from(ctx.t("delegation-no-resolver")).into());
    let mut page = Page::new("delegations", ctx.t("menu-delegations"))
        .subtitle(ctx.t("delegation-subtitle"))
        .block(Card::new("check", ctx.t("delegation-check-title")).section(check));

    let query = ListQuery::new(PATH, &[], &ctx.query);
    let request = ListDelegationFindings { registrar: None, after: query.from.clone() };
    let findings = request.run(&ctx.operation_context()?).await?;
    let found = query.batch(findings.domains, findings.next.is_some(), |domain| domain.name.clone());
    let mut list = List::new(&query, &found, table(ctx, &found.items), ctx.t("delegation-none"));
    list.view(ctx.t("delegation-faulty"), &[], None);
    if let Some(scan) = &findings.scan {
        list.note(scan_text(ctx, scan));
    }
    page = page.block(list);

    if ctx.has_permission(Permission::ClusterOperate)
        && (StartDelegationScan {}).prepare(&ctx.operation_context()?).await.is_ok()
    {
        let form = Form::new("/delegations/scan", Vec::new(), ctx.t("delegation-scan-start"));
        page = page.block(Card::untitled().section(form));
    }

    let is_automated = tld::all(&ctx.view)?.iter().any(|(_, tld)| tld.policy.cds != CdsPolicy::Off);
    let opt_out = findings.cds_opt_out.filter(|_| is_automated);
    page.blocks.extend(opt_out.map(|is_out| Block::Card(automation_card(ctx, is_out))));
    Ok(page)
}

fn table(ctx: &RequestContext, domains: &[FaultyDelegation]) -> Table {
    let mut columns = vec![
        Column::key(ctx.t("delegation-domain")),
        Column::new(ctx.t("delegation-problems")),
        Column::new(ctx.t("delegation-since")).secondary(),
    ];
    columns.extend(ctx.is_staff().then(|| Column::new(ctx.t("registrar")).secondary()));
    Table::new(ctx.t("delegation-faulty"), columns).with_rows(domains.iter().map(|domain| row(ctx, domain)))
}

fn row(ctx: &RequestContext, domain: &FaultyDelegation) -> Vec<Cell> {
    let sentences: Vec<String> = domain.findings.iter().map(|finding| sentence(ctx, finding)).collect();
    let mut cells: Vec<Cell> = vec![
        Inline::object_link(domain::path(&domain.name), idn::unicode_name(&domain.name)).into(),
        sentences.join(" ").into(),
        ctx.texts.date(domain.since.0).into(),
    ];
    cells.extend(ctx.is_staff().then(|| Cell::from(registrar_link(ctx, &domain.registrar))));
    cells
}

fn scan_text(ctx: &RequestContext, scan: &DelegationScanView) -> String {
    let id = if scan.finished.is_some() { "delegation-scan-done" } else { "delegation-scan-running" };
    let time = ctx.texts.date_time(scan.finished.unwrap_or(scan.started).0);
    ctx.t_args(id, &[("time", time.into()), ("checked", format_count(scan.checked).into())])
}

fn automation_card(ctx: &RequestContext, is_out: bool) -> Card {
    let (state, button) = match is_out {
        true => ("delegation-cds-off", "delegation-cds-turn-on"),
        false => ("delegation-cds-on", "delegation-cds-turn-off"),
    };
    let card = Card::new("automation", ctx.t("delegation-cds")).section(Line::from(ctx.t(state)));
    if !ctx.has_permission(Permission::RegistrarAccess) {
        return card;
    }
    card.section(Form::new("/delegations/automation", AutomationForm::fields(ctx, is_out), ctx.t(button)))
}

pub async fn check(ctx: RequestContext) -> PageResult {
    let request = CheckDelegation { name: CheckForm::parse(&ctx)?.name };
    let checked = match request.execute(&ctx.operation_context()?).await {
        Ok(checked) => checked,
        Err(error) => {
            let id = match error.reason.as_str() {
                "not_delegated" => "delegation-not-delegated",
                "too_many_checks" => "delegation-too-many",
                "no_resolver" => "delegation-no-resolver",
                "check_failed" => "delegation-check-failed",
                // the same for a domain of another registrar
                _ if error.refusal.is_some() || error.reason == "name" => "delegation-unknown-domain",
                _ => return Err(error.into()),
            };
            return Ok(PageResponse::form_error(page(&ctx).await?, ctx.t(id)));
        }
    };

    let mut result = Page::new("delegations", idn::unicode_name(&checked.name).into_owned())
        .breadcrumb(PATH, ctx.t("menu-delegations"))
        .subtitle(Inline::link(domain::path(&checked.name), ctx.t("delegation-open-domain")));
    if checked.ds_changed {
        result = result.alert(Alert::new(Severity::Info, ctx.t("delegation-ds-changed")));
    }
    Ok(result.block(findings_card(&ctx, &checked.name, &checked.findings, "delegation-sound")).into())
}

pub async fn start_scan(ctx: RequestContext) -> PageResult {
    let form = page(&ctx).await?;
    preview::execute(&ctx, StartDelegationScan {}, PATH, form).await
}

pub async fn set_automation(ctx: RequestContext) -> PageResult {
    let registrar = registrar::handle_of(&ctx.view, ctx.registrar().ok_or(PageError::Forbidden)?)?;
    let request = SetCdsOptOut { registrar, opt_out: AutomationForm::parse(&ctx)?.opt_out == "true" };
    let form = page(&ctx).await?;
    preview::execute(&ctx, request, PATH, form).await
}

/// `if_none`: the text for no findings.
fn findings_card(ctx: &RequestContext, name: &str, findings: &[DnsProblem], if_none: &str) -> Card {
    let mut card = Card::new("delegation", ctx.t("delegation-title"));
    let mut lines: Vec<Line> = findings.iter().map(|finding| sentence(ctx, finding).into()).collect();
    if lines.is_empty() {
        lines.push(ctx.t(if_none).into());
    } else {
        card = card.header_end(Inline::warning(ctx.t("delegation-problems")));
    }
    check_form(ctx, vec![Field::hidden("name", name)])
        .into_iter()
        .fold(card.section(Section::Paragraphs(lines)), Card::section)
}

/// The card on a domain's page.
pub fn domain_card(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
) -> Result<Option<Block>, PageError> {
    let findings =
        zone::findings(&ctx.view, name)?.map(|row| finding_views(&row.findings)).unwrap_or_default();
    let can_check = ctx.panel.services.control.has_resolver() && domain.delegation().is_some();
    let card = || findings_card(ctx, name.as_str(), &findings, "delegation-nothing-known").into();
    Ok((can_check || !findings.is_empty()).then(card))
}
