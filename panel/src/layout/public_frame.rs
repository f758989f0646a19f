//! The header and footer of pages without a login. They have the style, the languages and the texts of the look-up page.

use crate::{i18n::Texts, request_context::RequestContext, server::percent_encode};

pub struct PublicFrame {
    pub home: String,
    pub languages_label: String,
    /// Each with the URL of this page in it.
    pub languages: Vec<(Texts, String)>,
    pub links_label: String,
    /// URL and text.
    pub links: Vec<(String, String)>,
}

impl PublicFrame {
    pub fn new(ctx: &RequestContext) -> PublicFrame {
        let text =
            |id: &str| rdap::CATALOG.negotiate(ctx.texts.tag()).format(id, None, &[]).unwrap_or_default();
        let lookup = ctx.panel.lookup_url.as_deref();
        let links = [
            (lookup, "lookup-title"),
            (Some("/disclosure/new"), "link-disclosure"),
            (Some("/abuse"), "link-abuse"),
            (
                crate::pages::privacy::registrant_page::is_enabled(ctx).then_some("/registrant"),
                "link-registrant",
            ),
        ];

        // Another language loads the page again, which would lose the answer to a form.
        let can_switch = ctx.is_public && ctx.form.0.is_empty();
        let switch = |texts: Texts| {
            let others = ctx.query.0.iter().filter(|(name, _)| name != "lang");
            let mut query: Vec<_> = others
                .map(|(name, value)| format!("{}={}", percent_encode(name), percent_encode(value)))
                .collect();
            query.push(format!("lang={}", texts.tag()));
            (texts, format!("?{}", query.join("&")))
        };
        PublicFrame {
            home: keep_language(ctx, lookup.filter(|_| ctx.is_public).unwrap_or("/")),
            languages_label: text("languages"),
            languages: Texts::all().filter(|_| can_switch).map(switch).collect(),
            links_label: text("more"),
            links: links
                .into_iter()
                .filter_map(|(url, id)| Some((keep_language(ctx, url?), text(id))))
                .collect(),
        }
    }
}

/// Adds the language that a visitor chose to a URL. Public pages set no cookie.
pub fn keep_language(ctx: &RequestContext, url: &str) -> String {
    let is_ours = url.is_empty() || url.starts_with('/') || ctx.panel.lookup_url.as_deref() == Some(url);
    let has_language = url.contains("?lang=") || url.contains("&lang=");
    if !(ctx.is_public && ctx.query.has("lang") && is_ours) || has_language {
        return url.to_owned();
    }
    let separator = if url.contains('?') { '&' } else { '?' };
    format!("{url}{separator}lang={}", ctx.texts.tag())
}
