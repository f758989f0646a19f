//! The menu and its tabs. A new feature gets a tab, not an entry. Users see only the pages that they may open.

use crate::{
    components::Page,
    inbox::counts::{self, Count},
    pages::{doctor, domain::pending_creates, duties, launch, verification, zone::delegations},
    request_context::RequestContext,
    routes,
};

/// The label of an entry or a tab is the text `menu-KEY`. A tab's page is at `/KEY`.
struct Entry {
    key: &'static str,
    icon: &'static str,
    tabs: &'static [&'static str],
}

const STAFF_MENU: &[Entry] = &[
    Entry { key: "inbox", icon: "inbox", tabs: &["tasks", "approvals", "waiting"] },
    Entry {
        key: "domains",
        icon: "globe",
        tabs: &[
            "domains",
            "contacts",
            "hosts",
            "transfers",
            "pending-creates",
            "applications",
            "exemptions",
            "bulk-actions",
            "activity",
        ],
    },
    Entry { key: "registrars", icon: "users", tabs: &["registrars", "epp", "notices", "sandbox"] },
    Entry {
        key: "compliance",
        icon: "shield",
        tabs: &["cases", "verification", "locks", "disclosure", "privacy", "duties"],
    },
    Entry { key: "billing", icon: "card", tabs: &["balances", "invoices", "payments", "reports"] },
    Entry { key: "zones", icon: "zone", tabs: &["zones", "prices", "promotions", "reserved", "drafts"] },
    Entry { key: "system", icon: "host", tabs: &["cluster", "usage", "dns", "delegations", "readiness"] },
    Entry { key: "settings", icon: "gear", tabs: &["people", "journal"] },
];

const REGISTRAR_MENU: &[Entry] = &[
    Entry { key: "inbox", icon: "inbox", tabs: &["tasks", "messages", "notices"] },
    Entry {
        key: "domains",
        icon: "globe",
        tabs: &[
            "domains",
            "contacts",
            "hosts",
            "transfers",
            "pending-creates",
            "applications",
            "delegations",
            "bulk-actions",
            "activity",
        ],
    },
    Entry { key: "compliance", icon: "shield", tabs: &["cases", "verification", "locks"] },
    Entry { key: "billing", icon: "card", tabs: &["account", "invoices", "prices"] },
    Entry {
        key: "developers",
        icon: "code",
        tabs: &["developers", "api-tokens", "webhooks", "access", "epp", "zones", "sandbox"],
    },
    Entry { key: "settings", icon: "gear", tabs: &["people", "journal"] },
];

pub struct NavLink {
    pub href: String,
    pub icon: &'static str,
    pub text: String,
    pub is_current: bool,
    /// The user's tasks there; empty if there are none.
    pub count: String,
}

#[derive(Default)]
pub struct Navigation {
    pub entries: Vec<NavLink>,
    /// The name of the current entry.
    pub label: String,
    /// Its tabs, if the page is one of them.
    pub tabs: Vec<NavLink>,
}

fn menu(ctx: &RequestContext) -> &'static [Entry] {
    if ctx.is_staff() { STAFF_MENU } else { REGISTRAR_MENU }
}

fn path(tab: &str) -> String {
    if tab == "tasks" { "/".into() } else { format!("/{tab}") }
}

fn is_visible(ctx: &RequestContext, tab: &str) -> bool {
    routes::can_open(ctx, &path(tab))
        && match tab {
            "verification" => verification::cases::is_enabled(ctx),
            "applications" => launch::is_enabled(ctx),
            "pending-creates" => pending_creates::is_enabled(ctx),
            "bulk-actions" => crate::pages::bulk::is_enabled(ctx),
            "promotions" => crate::pages::billing::promotions::is_enabled(ctx),
            "sandbox" => crate::pages::sandbox::is_enabled(ctx),
            "exemptions" => registry::domain::exempt_names(&ctx.view).is_ok_and(|names| !names.is_empty()),
            "duties" => duties::is_enabled(ctx),
            "delegations" => delegations::is_enabled(ctx),
            "developers" | "api-tokens" | "webhooks" => crate::pages::developers::is_enabled(ctx),
            _ => true,
        }
}

/// The path and label of every tab that the user sees.
pub fn pages(ctx: &RequestContext) -> Vec<(String, String)> {
    let tabs = menu(ctx).iter().flat_map(|entry| entry.tabs).filter(|tab| is_visible(ctx, tab));
    tabs.map(|tab| (path(tab), ctx.t(&format!("menu-{tab}")))).collect()
}

/// The inbox has one task for all messages, but their tab counts each.
fn unread(ctx: &RequestContext) -> Option<String> {
    let waiting = ctx.panel.cache.poll_head(&ctx.view, ctx.registrar()?).ok()??;
    Some(crate::i18n::format_count(waiting.count))
}

impl Navigation {
    pub fn new(ctx: &RequestContext, page: &Page) -> Navigation {
        let counts = counts::by_tab(ctx);
        let link = |key: &str, icon: &'static str, tabs: &[&str]| {
            let own = counts.iter().filter(|(tab, _)| tabs.contains(&"tasks") || tabs.contains(tab));
            let count = own.fold(Count::default(), |sum, (_, count)| sum.plus(*count));
            NavLink {
                href: path(tabs[0]),
                icon,
                text: ctx.t(&format!("menu-{key}")),
                is_current: tabs.contains(&page.menu_key),
                count: match key {
                    "messages" => unread(ctx).unwrap_or_default(),
                    "readiness" => doctor::tab_count(ctx).unwrap_or_else(|| count.label()),
                    _ => count.label(),
                },
            }
        };

        let here = ctx.url.split('?').next().unwrap_or_default();
        let mut navigation = Navigation::default();
        for entry in menu(ctx) {
            let tabs: Vec<&str> = entry.tabs.iter().copied().filter(|tab| is_visible(ctx, tab)).collect();
            if tabs.is_empty() {
                continue;
            }
            let item = link(entry.key, entry.icon, &tabs);
            if item.is_current && tabs.len() > 1 && page.breadcrumbs.is_empty() && here == path(page.menu_key)
            {
                navigation.label.clone_from(&item.text);
                let tab_link =
                    |tab: &str| link(if tab == "developers" { "summary" } else { tab }, "", &[tab]);
                navigation.tabs = tabs.iter().map(|&tab| tab_link(tab)).collect();
            }
            navigation.entries.push(item);
        }
        navigation
    }
}
