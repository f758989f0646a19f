//! Changes to some or all of a registrar's domains: one name server, one contact, or their restore.

use super::{PATH, review, transfers};
use crate::{
    components::{Alert, Block, Form, ListAction, Page, Severity, Tab},
    forms::{self, Checkbox, Name, Optional, Options, OrShow, Reason, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{billing::may_waive_fees, domain, registrar},
    request_context::RequestContext,
    review::{
        bulk_preview::{self, EDITED_MAX},
        command_title,
        preview::{self, Dialog},
    },
    routes::can_open,
};
use operations::{
    Mutation, Query,
    bulk::{BulkWorkSpec, PortfolioSpec, ReviewBulkJob, StartBulkJob},
    values::ListKind,
};
use registry::bulk::BulkKind::{self, Contact, NameServer, Restore};

const FORM_PATH: &str = "/bulk/portfolio";
const KINDS: [BulkKind; 3] = [NameServer, Contact, Restore];

form! {
    struct PortfolioForm(ctx, kind: BulkKind, registrars: Options, picked: String) {
        registrar: Optional => select(registrars).or_query().only_if(ctx.is_staff()),
        remove: Optional<Name> = "portfolio-remove" => only_if(kind == NameServer),
        add: Optional<Name> = "portfolio-add" => hint("portfolio-add-hint").only_if(kind == NameServer),
        old: Text = "portfolio-old-contact" => required().only_if(kind == Contact),
        new: Text = "portfolio-new-contact" => hint("portfolio-contact-hint").required().only_if(kind == Contact),
        names: Optional => rows(4).initial(picked).hint("portfolio-names-hint"),
        tld: Optional<Name> = "portfolio-tld" => or_query(),
        free: Checkbox = "waive-fee" => only_if(kind == Restore && may_waive_fees(ctx)),
        /// A registrar gives one only as the report of its restores.
        reason: Reason => hint(if ctx.is_staff() { "reason-hint" } else { "restore-report-hint" })
            .only_if(ctx.is_staff() || kind == Restore),
    }
}

fn url(kind: BulkKind) -> String {
    format!("{FORM_PATH}?do={}", kind.as_str())
}

fn kind_in_query(ctx: &RequestContext) -> BulkKind {
    KINDS.into_iter().find(|kind| kind.as_str() == ctx.query.get("do")).unwrap_or(NameServer)
}

fn title(ctx: &RequestContext, kind: BulkKind) -> String {
    super::label(ctx, "bulk-kind-{}", kind.as_str())
}

fn offered_kinds(ctx: &RequestContext) -> impl Iterator<Item = BulkKind> + use<> {
    let is_offered = can_open(ctx, FORM_PATH);
    KINDS.into_iter().filter(move |_| is_offered)
}

/// Their buttons in the action bar of the list of domains.
pub fn list_actions(ctx: &RequestContext) -> impl Iterator<Item = ListAction> {
    offered_kinds(ctx).map(move |kind| ListAction {
        url: FORM_PATH,
        name: "do",
        value: kind.as_str().into(),
        text: title(ctx, kind),
        is_destructive: false,
    })
}

/// Gives the form of a bulk action, which is at the URL `current`, tabs that lead to the others.
pub fn with_tabs(ctx: &RequestContext, page: Page, current: &str) -> Page {
    let mut all = vec![("/bulk".to_owned(), ctx.t("portfolio-listed"))];
    all.extend(offered_kinds(ctx).map(|kind| (url(kind), title(ctx, kind))));
    if can_open(ctx, transfers::PATH) {
        all.push((transfers::PATH.into(), ctx.t("bulk-transfer")));
    }
    if all.len() == 1 {
        return page;
    }
    let tabs = all.into_iter().map(|(href, text)| Tab { is_current: href == current, href, text });
    Page { tabs: (ctx.t("many-title"), tabs.collect()), ..page }
}

fn page(ctx: &RequestContext, kind: BulkKind) -> Result<Page, PageError> {
    let registrars = match ctx.is_staff() {
        true => registrar::options(ctx, ctx.t("register-choose-registrar"))?,
        false => Vec::new(),
    };
    let picked = Vec::from_iter(ctx.query.all("pick")).join("\n");
    let form = Form::review(ctx, url(kind), PortfolioForm::fields(ctx, kind, registrars, picked))
        .hint(ctx.t("nothing-changes-yet"))
        .back(ctx, "/domains");
    let page =
        Page::new("domains", title(ctx, kind)).breadcrumb("/domains", ctx.t("menu-domains")).form(form);
    Ok(with_tabs(ctx, page, &url(kind)))
}

pub async fn form(mut ctx: RequestContext) -> PageResult {
    domain::pick_all_matches(&mut ctx).await?;
    Ok(page(&ctx, kind_in_query(&ctx))?.into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let kind = kind_in_query(&ctx);
    let mut page = page(&ctx, kind)?;
    let PortfolioForm { registrar, remove, add, old, new, names, tld, free, reason } =
        PortfolioForm::parse(&ctx).or_show(&page)?;

    if ctx.is_staff() && registrar.is_none() && names.is_none() {
        return Err(page.error_at("registrar", ctx.t("portfolio-no-registrar")));
    }

    // An empty field means all domains. A list in which no name is found must not.
    let mut portfolio = PortfolioSpec { registrar, tld, names: Vec::new() };
    let mut notices = Vec::new();
    if let Some(text) = names {
        let list = forms::pasted_names::parse(&ctx, &text, ListKind::Domains).or_show(&page)?;
        let names = bulk_preview::normalize_names(&ctx, list.names, EDITED_MAX).or_show(&page)?;
        portfolio.names = names.into_iter().map(|(_, stored)| stored).collect();
        notices = list.notices;
    }
    let work = match kind {
        NameServer if remove.is_none() && add.is_none() => {
            return Err(page.error_at("add", ctx.t("many-servers-missing")));
        }
        NameServer => BulkWorkSpec::NameServer { portfolio, remove, add },
        Contact => BulkWorkSpec::Contact { portfolio, old, new },
        Restore | BulkKind::Undo => BulkWorkSpec::Restore { portfolio },
    };

    let latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    let request = ReviewBulkJob {
        work: work.clone(),
        waive_fees: free,
        reviewed: None,
        limit: None,
        skip_groups: None,
    };
    let plan = match request.run(&latest.operation_context()?).await {
        Ok(plan) => plan,
        Err(error) => {
            return Ok(PageResponse::InvalidForm(Box::new(page.alert(preview::error_alert(&ctx, error)?))));
        }
    };
    if plan.changes == 0 {
        page.blocks.extend(review::items_card(&ctx, &plan).map(Block::Card));
        let alert = Alert::new(Severity::Error, ctx.t("bulk-nothing"));
        return Ok(PageResponse::InvalidForm(Box::new(page.alert(alert))));
    }

    let request = StartBulkJob { work, waive_fees: free, reviewed: plan.reviewed, reason };
    let prepared = request.prepare(&latest.operation_context()?).await;
    let title = prepared.as_ref().ok().and_then(|it| command_title::of(&ctx, &it.command, ""));
    let dialog = Dialog::new(title.unwrap_or_default(), ctx.t("portfolio-start"), PATH).back(url(kind));
    Ok(match preview::show(&latest, prepared, dialog, Some(page)).await? {
        PageResponse::Page(review) => forms::pasted_names::with_notices(*review, &notices).into(),
        refused => refused,
    })
}
