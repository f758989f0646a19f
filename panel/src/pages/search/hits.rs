//! The objects that match a text, for the search's suggestions and its page.

use crate::{
    components::Line,
    layout::navigation,
    page_error::PageError,
    pages::{
        self,
        auth::approvals,
        billing::{format_money, status_label},
        cases as case_pages, contact, domain, help, launch,
    },
    request_context::RequestContext,
    routes::can_open,
    server::percent_encode,
};
use registry::{
    auth::approval,
    billing, cases, registrar, tld,
    types::idn,
    view::{self, DomainFilter, DomainItem, paged_lists},
};
use std::{cell::Cell, collections::BTreeSet, net::IpAddr};

/// Approvals among which the search looks, newest first.
const APPROVALS_SCANNED: usize = 500;
/// Cases among which it looks for the beginning of a domain, newest first.
const CASES_SCANNED: usize = 1000;
/// Invoices and payments among which the suggestions look, newest first.
const REFERENCES_SCANNED: usize = 1000;

pub struct Hit {
    pub href: String,
    pub name: String,
    pub hint: String,
    pub status: Line,
}

impl Hit {
    pub fn new(href: String, name: String) -> Hit {
        Hit { href, name, hint: String::new(), status: Line::default() }
    }
}

/// The hits of one kind; never empty.
pub struct HitGroup {
    pub title: String,
    pub icon: &'static str,
    pub hits: Vec<Hit>,
}

#[derive(Clone, Copy)]
pub struct Limits {
    /// Of each kind.
    pub hits: usize,
    /// Whether the references of all older cases, invoices and payments are searched too, and the inside of domain names.
    pub has_all_references: bool,
    /// Whether all older cases and approvals are read, which the user has to ask for.
    pub has_older: bool,
}

/// The references of cases in lower case. Cases are large, and their references never change, so each is read once.
#[derive(Default)]
pub struct CaseReferences {
    newest: u64,
    all: Vec<(u64, String)>,
}

struct Search<'c> {
    ctx: &'c RequestContext,
    text: &'c str,
    lowercase: String,
    limits: Limits,
    skips_older: Cell<bool>,
    /// Whether the last finder stopped before the end of its list.
    has_stopped: Cell<bool>,
}

pub struct Results {
    pub groups: Vec<HitGroup>,
    /// Whether older cases or approvals were left out.
    pub skips_older: bool,
    /// The lists that were too long to search to their end, such as `domains`.
    pub unfinished: Vec<&'static str>,
}

type Hits = Result<Vec<Hit>, PageError>;
type Finder<'c> = fn(&Search<'c>) -> Hits;

pub fn find(ctx: &RequestContext, text: &str, limits: Limits) -> Result<Results, PageError> {
    let search = Search {
        ctx,
        text,
        lowercase: text.to_lowercase(),
        limits,
        skips_older: Cell::new(false),
        has_stopped: Cell::new(false),
    };
    let kinds: [(&str, &'static str, Finder<'_>); 10] = [
        ("registrars", "users", Search::registrars),
        ("domains", "globe", Search::domains),
        ("applications", "flag", Search::applications),
        ("hosts", "host", Search::hosts),
        ("contacts", "user", Search::contacts),
        ("cases", "flag", Search::cases),
        ("invoices", "file", Search::invoices),
        ("payments", "card", Search::payments),
        ("approvals", "checks", Search::approvals),
        ("drafts", "edit", Search::drafts),
    ];
    let mut groups = Vec::new();
    let mut unfinished = Vec::new();
    for (tab, icon, find) in kinds {
        if !text.is_empty() && can_open(ctx, &format!("/{tab}")) {
            let hits = find(&search)?;
            if search.has_stopped.take() && hits.len() < limits.hits {
                unfinished.push(tab);
            }
            groups.push(HitGroup { title: ctx.t(&format!("menu-{tab}")), icon, hits });
        }
    }
    let pages =
        navigation::pages(ctx).into_iter().filter(|(_, label)| !text.is_empty() && search.is_in(label));
    // The manual is in English, so its English name finds it in every language.
    let label = ctx.t("help-manual");
    let wants_help = search.lowercase == "help" || search.is_in_reference(&label);
    let pages = pages.chain(wants_help.then(|| (help::PATH.to_owned(), label)));
    let hits = pages.take(limits.hits).map(|(path, label)| Hit::new(path, label)).collect();
    groups.push(HitGroup { title: ctx.t("search-pages"), icon: "arrow", hits });
    groups.retain(|group| !group.hits.is_empty());
    Ok(Results { groups, skips_older: search.skips_older.get(), unfinished })
}

/// The page with all hits, which opens none of them at once.
pub fn list_url(text: &str) -> String {
    format!("/search?as=list&q={}", percent_encode(text))
}

/// One or two characters are part of too many names and references, so the search doesn't look inside those.
pub fn is_short(text: &str) -> bool {
    text.len() <= 2
}

/// The filter for the domains that contain a plain word.
pub fn anywhere_pattern(text: &str) -> Option<String> {
    let is_word = !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || c == '-');
    is_word.then(|| format!("*{text}*"))
}

impl Search<'_> {
    fn is_in(&self, words: &str) -> bool {
        words.to_lowercase().contains(&self.lowercase)
    }

    fn is_in_reference(&self, reference: &str) -> bool {
        !is_short(self.text) && self.is_in(reference)
    }

    fn references_max(&self) -> usize {
        if self.limits.has_all_references { usize::MAX } else { REFERENCES_SCANNED }
    }

    /// By name, e-mail address or network.
    fn registrars(&self) -> Hits {
        let address = self.text.parse::<IpAddr>().ok();
        let is_match = |found: &registrar::Registrar| {
            let profile = &found.profile;
            // Access from anywhere would match every address.
            let mut networks =
                found.allow_from.iter().filter(|net| !registry::registrar::ANYWHERE.contains(net));
            address.is_some_and(|address| networks.any(|net| net.contains(&address)))
                || self.is_in(&profile.name)
                || self.is_in(&found.handle)
                || [&profile.email, &profile.abuse_email]
                    .into_iter()
                    .flatten()
                    .any(|own| own.to_lowercase() == self.lowercase)
        };
        let all = registrar::all(&self.ctx.view)?.into_iter().map(|(_, found)| found).filter(is_match);
        Ok(all
            .take(self.limits.hits)
            .map(|found| Hit {
                hint: found.handle.clone(),
                ..Hit::new(pages::registrar::path(&found.handle), found.profile.name)
            })
            .collect())
    }

    fn domains(&self) -> Hits {
        let ctx = self.ctx;
        let sponsor = ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?;
        let typed = domain::parse_filter(self.text, ctx.state_time());
        // Of several plain words, the filter would use only the last.
        let plain_words = self.text.split_whitespace().filter(|word| !word.contains([':', '<', '>'])).count();
        let names_other = sponsor
            .as_ref()
            .zip(typed.registrar.as_ref())
            .is_some_and(|(own, named)| !own.eq_ignore_ascii_case(named));
        if plain_words > 1 || names_other {
            return Ok(Vec::new());
        }

        let filter = DomainFilter { registrar: sponsor.or(typed.registrar), ..typed };
        let mut found = self.domains_matching(&filter);
        // Names that begin with a word come first, and have an index. Finding the others is too slow for suggestions.
        if found.len() < self.limits.hits
            && self.limits.has_all_references
            && !is_short(self.text)
            && let Some(pattern) = anywhere_pattern(self.text)
        {
            let mut others = self.domains_matching(&DomainFilter { name: Some(pattern), ..filter });
            others.retain(|item| !found.contains(item));
            found.extend(others);
        }

        let hits = found.iter().take(self.limits.hits).map(|item| Hit {
            href: domain::path(item.name.as_str()),
            name: domain::unicode(&item.name),
            hint: pages::registrar::name_of(ctx, &item.registrar),
            status: domain::status_in_list(ctx, &item.name).into(),
        });
        Ok(hits.collect())
    }

    /// A filter that names something unknown matches nothing.
    fn domains_matching(&self, filter: &DomainFilter) -> Vec<DomainItem> {
        let found = view::domains(&self.ctx.view, &self.ctx.panel.cache, filter, None, self.limits.hits);
        self.has_stopped.set(found.as_ref().is_ok_and(|page| page.next.is_some()));
        found.map(|page| page.domains).unwrap_or_default()
    }

    fn applications(&self) -> Hits {
        launch::search(self.ctx, &self.lowercase, self.limits.hits)
    }

    fn hosts(&self) -> Hits {
        let page =
            paged_lists::hosts(&self.ctx.view, self.ctx.registrar(), self.text, None, self.limits.hits)?;
        self.has_stopped.set(page.next.is_some());
        Ok(page
            .items
            .iter()
            .map(|host| Hit::new(format!("/hosts/{}", host.name), domain::unicode(&host.name)))
            .collect())
    }

    fn contacts(&self) -> Hits {
        let page =
            paged_lists::contacts(&self.ctx.view, self.ctx.registrar(), self.text, None, self.limits.hits)?;
        self.has_stopped.set(page.next.is_some());
        Ok(page.items.into_iter().map(|one| Hit::new(contact::path(&one.handle), one.handle)).collect())
    }

    /// By number, as in `14`, `#14` or `Case 14`, by first domain, and for staff by reference.
    fn cases(&self) -> Hits {
        let ctx = self.ctx;
        let digits = self.text.trim_start_matches(|c: char| !c.is_ascii_digit());
        let named = digits.parse::<u64>().ok().filter(|&number| {
            [
                number.to_string(),
                format!("#{number}"),
                format!("case {number}"),
                case_pages::title(ctx, number).to_lowercase(),
            ]
            .contains(&self.lowercase)
        });
        let max = if self.limits.has_older { usize::MAX } else { CASES_SCANNED };
        let mut candidates: BTreeSet<u64> = match ctx.registrar() {
            Some(own) => cases::of_registrar(&ctx.view, own, None).take(max).collect::<Result<_, _>>()?,
            None => cases::newest_first(&ctx.view).take(max).collect::<Result<_, _>>()?,
        };
        if candidates.len() == max {
            self.skips_older.set(true);
        }
        if ctx.is_staff() && self.limits.has_all_references {
            candidates.extend(self.cases_by_reference()?);
        }
        if let Ok(name) = idn::parse_name(self.text) {
            for number in cases::of_domain(&ctx.view, &name).take(max) {
                candidates.insert(number?);
            }
        }

        let mut hits = Vec::new();
        for number in
            named.into_iter().chain(candidates.into_iter().rev().filter(|number| Some(*number) != named))
        {
            let Some(case) = cases::by_number(&ctx.view, number)? else { continue };
            let domain = case_pages::visible_domain(ctx, &case).unwrap_or_default();
            let reference = if ctx.is_staff() { &*case.reference } else { "" };
            let is_match = named == Some(number)
                || domain.starts_with(&self.lowercase)
                || self.is_in_reference(reference);
            if is_match && ctx.registrar().is_none_or(|own| case.registrars().contains(&own)) {
                let hint =
                    format!("{} {reference}", case_pages::label(ctx, "category", case.category.as_str()));
                hits.push(Hit {
                    hint,
                    ..Hit::new(
                        case_pages::path(number),
                        format!("{}: {domain}", case_pages::title(ctx, number)),
                    )
                });
            }
            if hits.len() == self.limits.hits {
                break;
            }
        }
        Ok(hits)
    }

    fn cases_by_reference(&self) -> Result<Vec<u64>, PageError> {
        let view = &self.ctx.view;
        let mut known = self.ctx.panel.memory.case_references.lock();
        for number in cases::newer_than(view, known.newest) {
            let number = number?;
            let case = cases::by_number(view, number)?.filter(|case| !case.reference.is_empty());
            known.all.extend(case.map(|case| (number, case.reference.to_lowercase())));
            known.newest = number;
        }
        let found = known.all.iter().rev().filter(|(_, reference)| reference.contains(&self.lowercase));
        Ok(found.take(self.limits.hits).map(|(number, _)| *number).collect())
    }

    /// By a part of the number, or by the registrar's clID.
    fn invoices(&self) -> Hits {
        let ctx = self.ctx;
        let mut hits = Vec::new();
        let newest = |is_credit| billing::invoices(&ctx.view, is_credit, None).take(self.references_max());
        for invoice in newest(false).chain(newest(true)) {
            let invoice = invoice?;
            let name = invoice.number.to_string();
            if ctx.tenant()?.covers(invoice.registrar)
                && (self.is_in_reference(&name) || invoice.buyer.handle.eq_ignore_ascii_case(self.text))
            {
                let invoice = invoice.into_document(&ctx.view)?;
                let total = format_money(invoice.currency, invoice.net() + invoice.tax_amount());
                let status = invoice.status(billing::open_amount(&ctx.view, &invoice)?, ctx.state_time());
                let label = if invoice.number.is_credit {
                    None
                } else if invoice.is_correction() {
                    Some(pages::billing::invoice::correction_label(ctx, &invoice))
                } else {
                    Some(status_label(ctx, status))
                };
                hits.push(Hit {
                    href: pages::billing::invoice::path(invoice.number),
                    name,
                    hint: format!("{} · {total}", pages::registrar::name_of(ctx, &invoice.buyer.handle)),
                    status: label.into(),
                });
            }
            if hits.len() == self.limits.hits {
                break;
            }
        }
        Ok(hits)
    }

    /// By the bank's reference.
    fn payments(&self) -> Hits {
        let mut hits = Vec::new();
        for row in paged_lists::bank_references(&self.ctx.view).take(self.references_max()) {
            let (reference, number) = row?;
            if self.is_in_reference(&reference)
                && let Some(found) = billing::bank_transaction(&self.ctx.view, number)?
            {
                let hint = format_money(found.booking.money.currency, found.booking.money.units);
                hits.push(Hit { hint, ..Hit::new(format!("/payments/{number}"), found.booking.reference) });
            }
            if hits.len() == self.limits.hits {
                break;
            }
        }
        Ok(hits)
    }

    fn approvals(&self) -> Hits {
        let mut hits = Vec::new();
        let mut before = None;
        loop {
            let batch = approval::newest(&self.ctx.view, before, APPROVALS_SCANNED)?;
            let found =
                batch.iter().filter(|(number, it)| self.is_in(&it.object) || number.to_string() == self.text);
            for (number, it) in found.take(self.limits.hits - hits.len()) {
                hits.push(Hit::new(format!("/approvals/{number}"), approvals::title(self.ctx, it)));
            }

            before = batch.get(APPROVALS_SCANNED - 1).map(|(number, _)| *number);
            if before.is_none() || hits.len() == self.limits.hits {
                return Ok(hits);
            }
            if !self.limits.has_older {
                self.skips_older.set(true);
                return Ok(hits);
            }
        }
    }

    fn drafts(&self) -> Hits {
        let found = tld::drafts(&self.ctx.view)?.into_iter().filter(|(_, draft)| self.is_in(&draft.title));
        Ok(found
            .take(self.limits.hits)
            .map(|(number, draft)| Hit::new(format!("/drafts/{number}"), draft.title))
            .collect())
    }
}
