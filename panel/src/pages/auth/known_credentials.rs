//! The credentials of others that a user made or could see. They outlive the user's access.

use super::users;
use crate::{
    components::{Card, Cell, Column, Inline, Line, Page, Table},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    routes::can_open,
};
use operations::{
    Query,
    auth::{KnownCredentialView, ListKnownCredentials},
};
use registry::audit::known_credentials::KnownCredentialKind;

pub fn path(user: &str) -> String {
    format!("{}/credentials", users::path(user))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let name = users::find(&ctx)?.name;
    let card = fill(&ctx, Card::untitled(), &name).await?;
    let page = Page::new("people", ctx.t("known-credentials")).breadcrumb(users::path(&name), name);
    Ok(page.block(card).into())
}

/// For the review of a removal.
pub async fn review_card(ctx: &RequestContext, user: &str) -> Result<Card, PageError> {
    fill(ctx, Card::new("known-credentials", ctx.t("known-credentials")), user).await
}

async fn fill(ctx: &RequestContext, card: Card, user: &str) -> Result<Card, PageError> {
    let all = ListKnownCredentials { name: user.to_owned() }.run(&ctx.operation_context()?).await?;
    let columns = vec![
        Column::key(ctx.t("kind")),
        Column::new(ctx.t("name")),
        Column::new(ctx.t("known-credentials-remedy")),
    ];
    let mut table = Table::new(ctx.t("known-credentials"), columns);
    for credential in &all {
        let name = format!("{} {}", credential.owner, credential.name);
        table.push(vec![
            Cell::from(ctx.t(&format!("known-credential-{}", credential.kind))),
            Inline::Code(name.trim_end().to_owned()).into(),
            Line::from(remedy(ctx, credential)).into(),
        ]);
    }

    let text = ctx.t_args("known-credentials-text", &[("name", user.into())]);
    Ok(card.section(Line::from(text)).section(table.or_text(ctx.t("known-credentials-none"))))
}

/// Staff get the command. Registrars have no command line, and get the page.
fn remedy(ctx: &RequestContext, credential: &KnownCredentialView) -> Option<Inline> {
    use KnownCredentialKind::*;
    if ctx.is_staff() {
        return Some(Inline::Code(credential.command.clone()));
    }
    let link = |path: &'static str, text: &str| can_open(ctx, path).then(|| Inline::link(path, ctx.t(text)));
    match credential.kind.known()? {
        // A new invitation would go to the same address.
        UserEmail | Invitation => Some(Inline::Strong(ctx.t("known-credentials-check-address"))),
        UserSecrets | Account => can_open(ctx, "/people/{name}")
            .then(|| Inline::link(users::path(&credential.owner), ctx.t("accounts-reset-sign-in"))),
        EppPassword | EppCertificate | Network => link("/access", "menu-access"),
        ApiToken => link("/api-tokens", "menu-api-tokens"),
        Webhook => link("/webhooks", "menu-webhooks"),
        RegistryLock => Some(Inline::Strong(ctx.t("known-credentials-check-lock"))),
        // Only staff make these.
        UserCertificate | UnixUser | AllocationToken | RequesterToken | TsigKey | Destination => None,
    }
}
