//! Drafts of a TLD's policy: prices, promotions, phases and all other keys. A draft is saved, and colleagues can continue
//! it. Its page is the preview of what would change. From there the draft goes to four-eyes approval.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

mod editor;
mod launch_form;
mod merge;
mod period_form;
mod phase_form;
mod policy_form;
mod price_form;
pub(crate) mod promotion_form;
mod scheduled_price_form;

pub use launch_form::{form as launch_form, save as save_launch};
pub use phase_form::{add_phase, phase_form};
pub use policy_form::{form as policy_form, save as save_policy};
pub use price_form::{form as price_form, save as save_prices};
pub use promotion_form::{add_promotion, promotion_form};

use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Form, Inline, Line, Page, Severity, Shape, Table,
    },
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages::{self, domain::unicode},
    request_context::RequestContext,
    review::{
        effect_cards,
        preview::{self, Dialog},
    },
};
use editor::{DraftTld, conflicting_value, value_of};
use operations::{
    Mutation,
    dry_run::CommandDetails,
    tld::{ApplyDraft, DiscardDraft},
};
use registry::{
    Command, DomainName,
    auth::{Permission, approval},
    engine::record_with_history::change_chain,
    tld::{self, DraftKey, Policy, PolicyDraft, PolicySet},
};

/// How many versions of a TLD are searched for the one that a request was based on.
const VERSIONS_MAX: usize = 100;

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

fn draft_status(ctx: &RequestContext, draft: &PolicyDraft, tld: &DraftTld) -> Result<DraftStatus, PageError> {
    let Ok(policy) = tld.merge(&tld.rebase(&draft.keys)) else { return Ok(DraftStatus::Open) };
    if policy == tld.policy && tld.roid_suffix.is_none() {
        return Ok(DraftStatus::InForce);
    }
    let is_this = |command: &Command| match command {
        Command::PolicySet(set) => set.tld == draft.tld && set.policy == policy,
        Command::TldCreate(create) => create.name == draft.tld && create.policy == policy,
        _ => false,
    };
    let waiting = approval::pending(&ctx.view, ctx.state_time())?;
    let found = waiting.into_iter().find(|(_, waits)| waits.planned.as_deref().is_some_and(is_this));
    Ok(found.map_or(DraftStatus::Open, |(number, _)| DraftStatus::AwaitsApproval(number)))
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
        let tld = DraftTld::find(&ctx, &draft.tld, &draft.keys)?;
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(*number), draft.title.as_str())),
            format!(".{}", unicode(&tld.name)).into(),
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
    let tld = DraftTld::find(&ctx, &draft.tld, &draft.keys)?;
    let name = &tld.name;
    let is_new = tld.roid_suffix.is_some();
    let about = |page: Page| {
        let saved =
            [("name", draft.editor.as_str().into()), ("date", ctx.texts.date_time(draft.changed).into())];
        let page =
            page.breadcrumb("/drafts", ctx.t("menu-drafts")).subtitle(ctx.t_args("draft-saved", &saved));
        if is_new {
            return page.subtitle(ctx.t_args("tld-create-title", &[("name", unicode(name).into())]));
        }
        page.breadcrumb(pages::tld::path(name), format!(".{}", unicode(name)))
    };
    let plain = || about(Page::new("drafts", draft.title.clone()));
    let end = |page: Page| with_discard_form(&ctx, number, with_edit_buttons(&ctx, page, name, number));

    let keys = tld.rebase(&draft.keys);
    let policy = match tld.merge(&keys) {
        Ok(policy) => policy,
        Err(errors) => {
            let alerts = errors.into_iter().map(|error| Alert::new(Severity::Error, error.text(&ctx)));
            return Ok(end(alerts.fold(plain(), Page::block)).into());
        }
    };

    let request = tld.request(policy, draft.title.clone());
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
            return Ok(with_differences(&ctx, with_status().block(alert), &request).await?.into());
        }
        DraftStatus::Open if !ctx.has_permission(Permission::RulesDraft) => {
            return Ok(with_differences(&ctx, with_status(), &request).await?.into());
        }
        DraftStatus::Open => {}
    }

    let policy = &request.change.policy;
    let mut first = Vec::new();
    let mut dialog =
        Dialog::new(draft.title.clone(), ctx.t("put-in-force"), path(number)).back(pages::tld::path(name));
    if let Some(conflicts) = conflicts_card(&ctx, &tld.policy, &keys) {
        first.push(Block::Card(conflicts));
        dialog = dialog.acknowledge(ctx.t("draft-conflict-acknowledgement"));
    }
    if is_new {
        let example = value_of(&draft.keys, pages::tld::EXAMPLE_KEY);
        let text = example.and_then(|example| ctx.texts.find(&format!("tld-example-{example}-text"), &[]));
        first.extend(text.map(|text| Alert::new(Severity::Info, text).into()));
        first.push(pages::tld::draft_checklist(&ctx, name, policy, number)?.into());

        dialog =
            Dialog::new(draft.title.clone(), ctx.t("tld-create"), pages::tld::path(name)).back("/drafts");
        if !policy.admits_nobody() && !policy.is_priced() {
            dialog = dialog.acknowledge(ctx.t("tld-open-free-acknowledgement"));
        }
    }

    let prepared = request.clone().prepare(&ctx.operation_context()?).await;
    let mut page = match preview::build(&ctx, prepared, dialog).await? {
        Ok(mut page) => {
            let before_buttons = page.blocks.len().saturating_sub(1);
            page.blocks.insert(before_buttons, pages::tld::life_card::card(&ctx, policy).into());
            about(Page { menu_key: "drafts", ..page })
        }
        Err(alert) => with_differences(&ctx, plain().block(alert), &request).await?,
    };
    page.blocks.splice(..0, first);
    Ok(end(page).into())
}

/// What a draft changes, for a page that has no preview.
pub async fn differences(ctx: &RequestContext, request: &ApplyDraft) -> Result<Vec<Block>, PageError> {
    let command = request.to_command(&ctx.view)?;
    let details =
        CommandDetails::new(&ctx.operation_context()?, ctx.view.clone(), command.clone(), Vec::new()).await?;
    effect_cards::detail_blocks(ctx, &command, &details)
}

async fn with_differences(
    ctx: &RequestContext,
    mut page: Page,
    request: &ApplyDraft,
) -> Result<Page, PageError> {
    page.blocks.extend(differences(ctx, request).await?);
    Ok(page.block(pages::tld::life_card::card(ctx, &request.change.policy)))
}

/// The keys that an earlier request has changed, on today's policy.
pub struct Rebased {
    pub request: ApplyDraft,
    /// The keys among them that somebody else has changed since.
    pub conflicts: Option<Card>,
}

/// `None`: the TLD is gone, or the values no longer fit together.
pub fn rebase(ctx: &RequestContext, set: &PolicySet) -> Result<Option<Rebased>, PageError> {
    let Ok(name) = DomainName::parse(&set.tld) else { return Ok(None) };
    let Some(stored) = tld::by_name(&ctx.view, &name)? else { return Ok(None) };
    let tld = DraftTld { name, policy: stored.policy.clone(), roid_suffix: None };

    let versions = change_chain::versions(&ctx.view, &set.tld, Some(stored), VERSIONS_MAX)?;
    let base = versions.into_iter().find(|version| version.key == set.revision);
    let Some(base) = base.and_then(|version| version.values?.policy) else { return Ok(None) };

    let keys = tld.rebase(&DraftKey::between(&base, &set.policy));
    Ok(tld.merge(&keys).ok().map(|policy| Rebased {
        request: tld.request(policy, String::new()),
        conflicts: conflicts_card(ctx, &tld.policy, &keys),
    }))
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
        let to = format!("{}/{word}?draft={number}", pages::tld::path(tld_name));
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
fn conflicts_card(ctx: &RequestContext, policy: &Policy, keys: &[DraftKey]) -> Option<Card> {
    let changed: Vec<_> =
        keys.iter().filter_map(|key| Some((key, conflicting_value(policy, key)?))).collect();
    if changed.is_empty() {
        return None;
    }

    let columns = ["rule", "draft-was", "draft-theirs", "draft-yours"].map(|id| ctx.t(id));
    let [rule, was, theirs, yours] = columns;
    let columns = vec![Column::key(rule), Column::new(was), Column::new(theirs), Column::new(yours)];
    let rows = changed.into_iter().map(|(key, theirs)| {
        vec![
            Cell::from(crate::field_changes::field_label(ctx, &key.key)),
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
    let is_new = value_of(&draft.keys, DraftKey::ROID_SUFFIX).is_some();
    let to = if is_new { "/drafts".to_owned() } else { format!("/zones/{}", draft.tld) };
    preview::execute(&ctx, DiscardDraft { number }, &to, Page::new("drafts", draft.title)).await
}
