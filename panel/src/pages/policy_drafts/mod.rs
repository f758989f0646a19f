//! Drafts of a TLD's policy: prices, promotions, phases and all other keys. A draft is saved, and colleagues can continue
//! it. Its page is the preview of what would change. From there the draft goes to four-eyes approval.

mod launch_form;
mod merge_and_save;
mod policy_form;
mod price_diff;
mod price_form;
mod promotion_and_phase_forms;

pub use launch_form::{form as launch_form, save as save_launch};
pub use policy_form::{form as policy_form, save as save_policy};
pub use price_diff::price_changes;
pub use price_form::{form as price_form, save as save_prices};
pub use promotion_and_phase_forms::{add_phase, add_promotion, phase_form, promotion_form};

use super::tlds;
use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Form, Inline, Line, Page, Severity, Shape, Table,
    },
    effect_cards,
    object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    preview::{self, Dialog},
    request_context::RequestContext,
};
use merge_and_save::merge;
use operations::{DiscardDraft, Mutation, ReplacePolicy};
use registry::{
    Command, DomainName,
    auth::{Permission, approval},
    tld::{self, DraftKey, Policy, PolicyDraft, Tld},
};

fn path(number: u64) -> String {
    format!("/drafts/{number}")
}

enum DraftStatus {
    Open,
    /// Waits for approval, under this number.
    AwaitsApproval(u64),
    /// All its values are in force.
    InForce,
}

impl DraftStatus {
    fn to_inline(&self, ctx: &RequestContext) -> Inline {
        match self {
            DraftStatus::Open => Inline::Status(Severity::Neutral, Shape::Ring, ctx.t("draft-open")),
            DraftStatus::AwaitsApproval(_) => {
                Inline::Status(Severity::Warn, Shape::Half, ctx.t("draft-waits"))
            }
            DraftStatus::InForce => Inline::ok(ctx.t("draft-in-force")),
        }
    }
}

fn draft_status(ctx: &RequestContext, draft: &PolicyDraft, tld: &Tld) -> Result<DraftStatus, PageError> {
    let Ok(policy) = merge(tld, draft) else { return Ok(DraftStatus::Open) };
    if policy == tld.policy {
        return Ok(DraftStatus::InForce);
    }
    let is_this = |command: &Command| match command {
        Command::PolicySet(set) => set.tld == draft.tld && set.policy == policy,
        _ => false,
    };
    let waiting = approval::pending(&ctx.view, ctx.state_time())?;
    let found = waiting.into_iter().find(|(_, waits)| waits.planned.as_deref().is_some_and(is_this));
    Ok(found.map_or(DraftStatus::Open, |(number, _)| DraftStatus::AwaitsApproval(number)))
}

fn draft_tld(ctx: &RequestContext, draft: &PolicyDraft) -> Result<(DomainName, Tld), PageError> {
    let name = DomainName::parse(&draft.tld).map_err(|_| PageError::NotFound)?;
    let tld = tld::by_name(&ctx.view, &name)?.ok_or(PageError::NotFound)?;
    Ok((name, tld))
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let columns = vec![
        Column::key(ctx.t("draft-title")),
        Column::new(ctx.t("zone")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("who")).secondary(),
        Column::new(ctx.t("changed-on")).tertiary(),
    ];
    let row = |(number, draft): &(u64, PolicyDraft)| {
        let (_, tld) = draft_tld(&ctx, draft)?;
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(*number), draft.title.as_str())),
            format!(".{}", draft.tld).into(),
            draft_status(&ctx, draft, &tld)?.to_inline(&ctx).into(),
            draft.editor.as_str().into(),
            ctx.texts.date_time(draft.changed).into(),
        ])
    };
    let rows = tld::drafts(&ctx.view)?.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let title = ctx.t("menu-drafts");
    let none = Line::from(ctx.t("drafts-none")).and(Inline::link("/zones", ctx.t("menu-zones")));
    let card = Card::untitled().section(Table::new(title.clone(), columns).with_rows(rows).or_text(none));
    Ok(Page::new("drafts", title).subtitle(ctx.t("drafts-lede")).block(card).into())
}

fn find(ctx: &RequestContext) -> Result<(u64, PolicyDraft), PageError> {
    let number = ctx.path.get("id").parse().map_err(|_| PageError::NotFound)?;
    Ok((number, tld::draft(&ctx.view, number)?))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let (number, draft) = find(&ctx)?;
    let (name, tld) = draft_tld(&ctx, &draft)?;
    let about = |page: Page| {
        page.breadcrumb("/drafts", ctx.t("menu-drafts"))
            .breadcrumb(tlds::path(&name), format!(".{name}"))
            .subtitle(ctx.t_args(
                "draft-saved",
                &[
                    ("name", draft.editor.as_str().into()),
                    ("date", ctx.texts.date_time(draft.changed).into()),
                ],
            ))
    };
    let plain = || about(Page::new("drafts", draft.title.clone()));
    let end = |page: Page| with_discard_form(&ctx, number, with_edit_buttons(&ctx, page, &name, number));

    let policy = match merge(&tld, &draft) {
        Ok(policy) => policy,
        Err(errors) => {
            let alerts = errors.into_iter().map(|message| Alert::new(Severity::Error, message));
            return Ok(end(alerts.fold(plain(), Page::block)).into());
        }
    };

    let replace = ReplacePolicy { tld: draft.tld.clone(), policy, reason: draft.title.clone() };
    let state = draft_status(&ctx, &draft, &tld)?;
    let with_status = || plain().status(state.to_inline(&ctx));
    match &state {
        DraftStatus::InForce => {
            let alert = Alert::new(Severity::Ok, ctx.t("draft-in-force-text"));
            return Ok(with_discard_form(&ctx, number, with_status().block(alert)).into());
        }
        DraftStatus::AwaitsApproval(approval) => {
            let link = Inline::link(format!("/approvals/{approval}"), ctx.t("draft-see-approval"));
            let alert = Alert::new(Severity::Warn, Line::from(ctx.t("draft-waits-text")).and(link));
            let page = with_status().block(alert);
            return Ok(with_differences(&ctx, page, &tld, replace).await?.into());
        }
        DraftStatus::Open => {}
    }

    let conflicts = conflicts_card(&ctx, &tld.policy, &draft);
    if !ctx.has_permission(Permission::RulesDraft) {
        return Ok(with_differences(&ctx, with_status(), &tld, replace).await?.into());
    }

    let prepared = replace.clone().prepare(&ctx.operation_context()?).await;
    let dialog =
        Dialog::new(draft.title.clone(), ctx.t("put-in-force"), path(number)).back(tlds::path(&name));
    let page = match preview::build(&ctx, prepared, dialog).await? {
        Ok(mut page) => {
            page.blocks.splice(..0, conflicts.map(Block::Card));
            about(Page { menu_key: "drafts", ..page })
        }
        Err(alert) => with_differences(&ctx, plain().block(alert), &tld, replace).await?,
    };
    Ok(end(page).into())
}

/// Adds what a draft changes to a page that has no preview.
async fn with_differences(
    ctx: &RequestContext,
    mut page: Page,
    tld: &Tld,
    replace: ReplacePolicy,
) -> Result<Page, PageError> {
    let prices = price_diff::price_card(ctx, &tld.policy, &replace.policy)?;
    let details = replace.describe(&ctx.operation_context()?).await?;
    page.blocks.extend(effect_cards::detail_blocks(ctx, &details, prices));
    Ok(page)
}

/// The forms that change the draft.
fn with_edit_buttons(ctx: &RequestContext, page: Page, tld_name: &DomainName, number: u64) -> Page {
    let links = [
        ("prices", "tag"),
        ("promotion", "percent"),
        ("launch", "flag"),
        ("phase", "clock"),
        ("rules", "gear"),
    ];
    links.into_iter().fold(page, |page, (word, icon)| {
        let to = format!("{}/{word}?draft={number}", tlds::path(tld_name));
        page.more(Button::new(to, ctx.t(&format!("draft-add-{word}"))).icon(icon))
    })
}

fn with_discard_form(ctx: &RequestContext, number: u64, page: Page) -> Page {
    if !ctx.has_permission(Permission::RulesDraft) {
        return page;
    }
    let form = Form::new(path(number), Vec::new(), ctx.t("draft-drop")).destructive(true);
    let mut object = ObjectPage::new(ctx, page, path(number));
    object.form("discard", ctx.t("draft-drop"), ctx.t("draft-drop-hint"), form);
    object.finish()
}

/// Keys that a colleague changed after this draft did, with the original value, theirs and the draft's.
fn conflicts_card(ctx: &RequestContext, policy: &Policy, draft: &PolicyDraft) -> Option<Card> {
    let now = policy.pairs();
    let theirs =
        |key: &DraftKey| now.iter().find(|(name, _)| *name == key.key).map(|(_, value)| value.clone());
    let changed: Vec<_> = draft
        .keys
        .iter()
        .filter_map(|key| Some((key, theirs(key)?)))
        .filter(|(key, theirs)| *theirs != key.was && *theirs != key.value)
        .collect();
    if changed.is_empty() {
        return None;
    }

    let columns = ["rule", "draft-was", "draft-theirs", "draft-yours"].map(|id| ctx.t(id));
    let [rule, was, theirs, yours] = columns;
    let columns = vec![Column::key(rule), Column::new(was), Column::new(theirs), Column::new(yours)];
    let rows = changed.into_iter().map(|(key, theirs)| {
        vec![
            Cell::from(Inline::Code(key.key.clone())),
            Inline::Muted(key.was.clone()).into(),
            theirs.into(),
            Inline::Strong(key.value.clone()).into(),
        ]
    });

    let title = ctx.t("draft-conflict");
    let table = Table::new(title.clone(), columns).with_rows(rows);
    Some(Card::new("conflict", title).hint(ctx.t("draft-conflict-text")).section(table))
}

pub async fn discard(ctx: RequestContext) -> PageResult {
    let (number, draft) = find(&ctx)?;
    let to = format!("/zones/{}", draft.tld);
    preview::execute(&ctx, DiscardDraft { number }, &to, Page::new("drafts", draft.title)).await
}
