//! Pending transfers, and the form that requests one.

use super::{domains, registrar_link};
use crate::{
    components::{Block, Card, Cell, Column, Field, Form, Inline, Line, Page, Section, Table},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview::{self, Dialog},
    request_context::RequestContext,
};
use operations::RequestTransfer;
use registry::{
    DomainName, Refusal,
    auth::Permission,
    domain::{Domain, find_effective},
    registrar,
    types::authinfo::{self, AuthProof},
    view::{self, paged_lists},
};

const ROWS: usize = 100;

pub async fn list(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx, None)?.into())
}

fn page(ctx: &RequestContext, refusal: Option<&Refusal>) -> Result<Page, PageError> {
    let all = paged_lists::transfers(&ctx.view, ctx.registrar()).take(ROWS).collect::<Result<Vec<_>, _>>()?;
    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("from")).secondary(),
        Column::new(ctx.t("to")),
        Column::new(ctx.t("answer-until")),
    ];
    let row = |(name, domain): &(DomainName, Domain)| {
        let Some(transfer) = domain.pending_transfer() else { return Ok(Vec::new()) };
        let handle = |id| registrar::handle_of(&ctx.view, id);
        let readable = domains::unicode(name);
        // the gaining registrar can't open the name's page yet
        let may_open = ctx.tenant()?.covers(domain.sponsor);
        let name = if may_open {
            Inline::object_link(domains::path(name.as_str()), readable)
        } else {
            Inline::Strong(readable)
        };
        Ok::<_, PageError>(vec![
            Cell::from(name),
            registrar_link(ctx, &handle(transfer.losing)?).into(),
            registrar_link(ctx, &handle(transfer.gaining)?).into(),
            Line::from(ctx.texts.date_time(transfer.action))
                .and(Inline::Muted(ctx.texts.relative_time(ctx.state_time(), transfer.action)))
                .into(),
        ])
    };
    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let mut card = Card::new("waiting", ctx.t("transfers-waiting")).hint(ctx.t("transfers-hint"));
    card = match rows.is_empty() {
        true => card.section(Line::from(ctx.t("transfers-none"))),
        false => card.section(Table::new(ctx.t("transfers-waiting"), columns).with_rows(rows)),
    };
    let mut page = Page::new("transfers", ctx.t("menu-transfers"));
    if let Some(refusal) = refusal {
        page = page.block(preview::refusal_alert(ctx, refusal));
    }
    if ctx.registrar().is_none() || !ctx.has_permission(Permission::DomainWrite) {
        return Ok(page.block(card));
    }
    let form = Form {
        action: "/transfers".into(),
        fields: vec![
            Field::new("name", ctx.t("name"), ctx.form.get("name")).required(),
            Field::new("code", ctx.t("transfer-code"), "").hint(ctx.t("transfer-code-hint")).required(),
        ],
        button: ctx.t("see-the-plan"),
        ..Form::default()
    };
    let request_card = Card::new("ask", ctx.t("transfer-in")).section(Section::Form(form));
    Ok(page.block(Block::Columns("aside", vec![card.into()], vec![request_card.into()])))
}

/// Requests a transfer with the domain's authinfo.
pub async fn request(ctx: RequestContext) -> PageResult {
    let name = view::parse_name(ctx.form.get("name")).map_err(|_| PageError::NotFound);
    let found = name.as_ref().ok().map(|name| find_effective(&ctx.view, name)).transpose()?.flatten();
    let (Ok(name), Some(domain)) = (name, found) else {
        let missing =
            Refusal::NotFound { about: registry::CommandField::Object, object: ctx.form.get("name").into() };
        return Ok(PageResponse::InvalidForm(Box::new(page(&ctx, Some(&missing))?)));
    };
    let proof = check_authinfo(&ctx, &name, &domain).await?;
    let title = ctx.t_args("transfer-title", &[("name", domains::unicode(&name).into())]);
    let dialog = Dialog::new(title, ctx.t("transfer-button"), "/transfers");
    let request = RequestTransfer { name: name.to_string(), proof };
    preview::propose(&ctx, request, dialog, Some(page(&ctx, None)?)).await
}

/// Checks the authinfo. Each wrong one delays the next attempt.
async fn check_authinfo(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
) -> Result<AuthProof, PageError> {
    let throttle_keys = [format!("code {name} {}", ctx.registrar().unwrap_or_default())];
    let _permit = ctx.panel.memory.login_throttle.acquire(&throttle_keys).await.ok_or(PageError::Busy)?;
    let stored = domain.authinfo.filter(|set| set.is_valid_at(ctx.state_time()));
    let is_match = authinfo::matches(&ctx.panel.services.keys, stored.as_ref(), ctx.form.get("code"));
    match stored {
        Some(stored) if is_match.map_err(|error| PageError::Internal(error.to_string()))? => {
            Ok(AuthProof::Matches(stored))
        }
        _ => {
            ctx.panel.memory.login_throttle.record_failure(&throttle_keys);
            Ok(AuthProof::Wrong)
        }
    }
}
