//! The menu and its tabs. A new feature gets a tab, not an entry. Users see only the pages that they may open.

use super::form_guides;
use crate::{
    components::Page,
    inbox::counts::{self, Count},
    pages::{doctor, domain::pending_creates, duties, help, launch, verification, zone::delegations},
    request_context::RequestContext,
    routes,
};

/// The label of an entry or a tab is the text `menu-KEY`. A tab's page is at `/KEY`.
struct Entry {
    key: &'static str,
    icon: &'static str,
    tabs: &'static [Tab],
}

struct Tab {
    key: &'static str,
    /// Where the Help link of its pages leads, below `docs/`.
    guide: &'static str,
}

const fn tab(key: &'static str, guide: &'static str) -> Tab {
    Tab { key, guide }
}

const STAFF_MENU: &[Entry] = &[
    Entry {
        key: "inbox",
        icon: "inbox",
        tabs: &[
            tab("tasks", "how-to/control-panel.md#work-through-the-inbox"),
            tab("approvals", "how-to/users.md#approve-or-reject-a-request"),
            tab("waiting", "how-to/control-panel.md#work-through-the-inbox"),
        ],
    },
    Entry {
        key: "domains",
        icon: "globe",
        tabs: &[
            tab("domains", "how-to/domains.md"),
            tab("contacts", "how-to/control-panel.md#look-at-a-contact"),
            tab("hosts", "how-to/control-panel.md#add-or-change-a-host"),
            tab("transfers", "how-to/control-panel.md#follow-transfers"),
            tab("pending-creates", "how-to/registration-rules.md#approve-each-registration"),
            tab("applications", "how-to/launch.md"),
            tab("exemptions", "how-to/domains.md#exempt-a-domain-from-expiry"),
            tab("bulk-actions", "how-to/control-panel.md#change-a-portfolio-or-undo"),
            tab("activity", "how-to/control-panel.md#see-the-activity"),
        ],
    },
    Entry {
        key: "registrars",
        icon: "users",
        tabs: &[
            tab("registrars", "how-to/registrars.md"),
            tab("epp", "how-to/epp-log.md"),
            tab("notices", "how-to/notices.md"),
            tab("sandbox", "how-to/run-a-sandbox.md"),
        ],
    },
    Entry {
        key: "compliance",
        icon: "shield",
        tabs: &[
            tab("cases", "how-to/cases.md"),
            tab("verification", "how-to/verification.md"),
            tab("locks", "how-to/registry-lock.md"),
            tab("disclosure", "how-to/disclosure.md"),
            tab("privacy", "how-to/personal-data.md"),
            tab("duties", "how-to/escrow.md"),
        ],
    },
    Entry {
        key: "billing",
        icon: "card",
        tabs: &[
            tab("balances", "how-to/payments.md#see-who-owes-what"),
            tab("invoices", "how-to/billing.md"),
            tab("payments", "how-to/payments.md"),
            tab("reports", "how-to/monthly-reports.md"),
        ],
    },
    Entry {
        key: "zones",
        icon: "zone",
        tabs: &[
            tab("zones", "how-to/policy.md"),
            tab("prices", "how-to/billing.md#set-prices"),
            tab("promotions", "how-to/billing.md#run-a-promotion"),
            tab("reserved", "how-to/policy.md#change-premium-and-reserved-names"),
            tab("drafts", "how-to/control-panel.md#change-a-policy-or-prices"),
        ],
    },
    Entry {
        key: "system",
        icon: "host",
        tabs: &[
            tab("cluster", "how-to/control-panel.md#watch-the-cluster"),
            tab("usage", "how-to/write-budgets.md#see-who-causes-the-load"),
            tab("dns", "how-to/dns.md"),
            tab("delegations", "how-to/delegations.md"),
            tab("readiness", "how-to/doctor.md"),
        ],
    },
    Entry {
        key: "settings",
        icon: "gear",
        tabs: &[
            tab("people", "how-to/users.md"),
            tab("journal", "how-to/domains.md#look-into-the-past"),
            tab("public-settings", "how-to/public-settings.md"),
        ],
    },
];

const REGISTRAR_MENU: &[Entry] = &[
    Entry {
        key: "inbox",
        icon: "inbox",
        tabs: &[
            tab("tasks", "how-to/registrar-panel.md#work-through-the-inbox"),
            tab("messages", "how-to/registrar-panel.md#read-messages"),
            tab("notices", "how-to/registrar-panel.md#read-notices"),
        ],
    },
    Entry {
        key: "domains",
        icon: "globe",
        tabs: &[
            tab("domains", "how-to/registrar-panel.md#register-a-domain"),
            tab("contacts", "how-to/registrar-panel.md#add-or-change-a-contact"),
            tab("hosts", "how-to/registrar-panel.md#add-or-change-a-host"),
            tab("transfers", "how-to/registrar-panel.md#transfer-a-domain"),
            tab("pending-creates", "how-to/registrar-panel.md#follow-a-pending-registration"),
            tab("applications", "how-to/registrar-panel.md#apply-for-a-name-in-a-launch"),
            tab("delegations", "how-to/registrar-panel.md#check-delegations"),
            tab("bulk-actions", "how-to/registrar-panel.md#change-many-domains"),
            tab("activity", "how-to/registrar-panel.md#see-your-activity"),
        ],
    },
    Entry {
        key: "compliance",
        icon: "shield",
        tabs: &[
            tab("cases", "how-to/registrar-panel.md#answer-a-case"),
            tab("verification", "how-to/registrar-panel.md#help-a-registrant-through-verification"),
            tab("locks", "how-to/registrar-panel.md#request-a-registry-lock"),
        ],
    },
    Entry {
        key: "billing",
        icon: "card",
        tabs: &[
            tab("account", "how-to/registrar-panel.md#check-your-balance-and-add-funds"),
            tab("invoices", "how-to/registrar-panel.md#pay-an-invoice"),
            tab("prices", "how-to/registrar-panel.md#look-up-a-tlds-rules-and-prices"),
        ],
    },
    Entry {
        key: "developers",
        icon: "code",
        tabs: &[
            tab("developers", "tutorial/first-api-call.md"),
            tab("api-tokens", "how-to/api-tokens.md"),
            tab("webhooks", "how-to/webhooks.md"),
            tab("access", "how-to/registrar-panel.md#set-up-epp-access"),
            tab("epp", "how-to/registrar-panel.md#find-a-command-or-a-login"),
            tab("zones", "how-to/registrar-panel.md#look-up-a-tlds-rules-and-prices"),
            tab("sandbox", "how-to/sandbox.md"),
        ],
    },
    Entry {
        key: "settings",
        icon: "gear",
        tabs: &[
            tab("people", "how-to/registrar-panel.md#manage-your-users"),
            tab("journal", "how-to/registrar-panel.md#see-who-changed-what"),
        ],
    },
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
    pub help_url: String,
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
            "promotions" => crate::pages::billing::promotions::is_enabled(ctx),
            "sandbox" => crate::pages::sandbox::is_enabled(ctx),
            "exemptions" => registry::domain::exempt_names(&ctx.view).is_ok_and(|names| !names.is_empty()),
            "duties" => duties::is_enabled(ctx),
            "delegations" => delegations::is_enabled(ctx),
            "developers" | "api-tokens" | "webhooks" => crate::pages::developers::is_enabled(ctx),
            _ => true,
        }
}

fn visible_tabs(ctx: &RequestContext, entry: &Entry) -> Vec<&'static str> {
    entry.tabs.iter().map(|tab| tab.key).filter(|key| is_visible(ctx, key)).collect()
}

/// A form's own guide, or that of its tab. A page outside the menu gets the manual's contents.
fn help_url(ctx: &RequestContext, path: &str, page: &Page) -> String {
    let own = menu(ctx).iter().flat_map(|entry| entry.tabs).find(|tab| tab.key == page.menu_key);
    let guide = form_guides::find(path, ctx.is_staff()).or(own.map(|tab| tab.guide));
    guide.map_or_else(|| help::PATH.into(), |guide| format!("{}docs/{guide}", help::PATH))
}

/// The path and label of every tab that the user sees, and of the VAT export, which has none.
pub fn pages(ctx: &RequestContext) -> Vec<(String, String)> {
    let tabs = menu(ctx).iter().flat_map(|entry| visible_tabs(ctx, entry));
    let mut all = Vec::from_iter(tabs.map(|tab| (path(tab), ctx.t(&format!("menu-{tab}")))));
    if routes::can_open(ctx, "/tax") {
        all.push(("/tax".into(), ctx.t("tax-export")));
    }
    all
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
        let mut navigation = Navigation { help_url: help_url(ctx, here, page), ..Navigation::default() };
        for entry in menu(ctx) {
            let tabs = visible_tabs(ctx, entry);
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
