//! Follows every link and submits every form of the demonstration, as each role. Each role has one of the languages. No
//! page may be missing, forbidden or broken, or lack a text. A form may refuse the crawler's input only for a reason
//! that `crawler.toml` lists. Each form that is accepted is sent twice, and nothing may happen the second time.
//!
//! The demonstration has thousands of objects, so the crawler opens a few pages of each kind. It fills in forms, confirms
//! their reviews, and opens the pages to which they lead. CI has only the `MAIN_ROLES`.

use crate::panel::{
    http_client::{Client, HtmlField, HtmlForm, Response},
    repeated_forms::{self, Repeat},
};
use panel::{routes, server::percent_encode};
use registry::auth::Role;
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::LazyLock,
    time::{Duration, Instant},
};
use tests::{
    admin_cli::admin_args,
    calendar::{self, date_in_years},
    test_cluster::TestCluster,
};

const LANGUAGES: [&str; 4] = ["en", "de", "fr", "nl"];
/// The roles with the most permissions, of staff and of a registrar.
const MAIN_ROLES: [Role; 2] = [Role::Administrator, Role::Owner];
/// The registrar of the demonstration that has something on every page.
const REGISTRAR: &str = "northwind";
/// Query parameters whose values select another page, and not only other rows.
const SELECTORS: [&str; 7] = ["form", "as", "do", "only", "list", "kind", "tab"];

/// A login counts as step-up authentication for longer than this.
const LOGIN_AGE_MAX: Duration = Duration::from_secs(60);

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_link_and_form_works_for_the_roles_of_a_registrar() {
    crawl(|role| test_support::by_size(role == Role::Owner, !role.is_staff()));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_link_and_form_works_for_the_administrator() {
    crawl(|role| role == Role::Administrator);
}

/// CI runs `every_link_and_form_works_for_the_administrator` and `no_page_links_to_a_forbidden_action` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_every_link_and_form_works_for_the_other_staff() {
    crawl(|role| role.is_staff() && role != Role::Administrator);
}

fn crawl(is_wanted: fn(Role) -> bool) {
    let registry = TestCluster::demo(1);
    let ids = text_ids();
    let mut client = Client::new(&registry);
    // a role with more permissions can remove what the others open, so it comes later
    let mut roles = Role::ALL;
    roles.sort_by_key(|role| (role.is_staff(), role.permissions().len()));
    let mut findings = 0;
    let mut totals = [0; 3];
    for (role, language) in
        roles.into_iter().zip(LANGUAGES.into_iter().cycle()).filter(|(role, _)| is_wanted(*role))
    {
        let user = format!("crawler-{role}");
        let mut arguments = vec!["user", "add", &user, "--role", role.as_str(), "--language", language];
        arguments.extend(if role.is_staff() { &[][..] } else { &["--registrar", REGISTRAR] });
        admin_args(&registry, &arguments);
        let samples = if MAIN_ROLES.contains(&role) { 2 } else { 1 };
        let mut crawler = Crawler { client: &mut client, user, samples, ids: &ids, log: Log::default() };
        crawler.run();
        let Log { findings: found, pages, forms, confirmed, repeats, .. } = crawler.log;
        repeated_forms::assert_nothing_happened_twice(&registry, &crawler.user, &repeats);
        totals = [totals[0] + pages.values().sum::<usize>(), totals[1] + forms.len(), totals[2] + confirmed];
        println!("up to {role} ({language}): {totals:?} pages, forms and confirmed changes");
        findings += found;
    }
    assert_eq!(findings, 0, "see the findings above");
    assert!(totals[0] > 100 && totals[2] > 10, "the crawler stopped early");
}

/// The ids of the texts that can't be mistaken for a word or a name.
fn text_ids() -> BTreeSet<String> {
    let all = panel::i18n::CATALOG.source("en");
    let ids = all.lines().filter_map(|line| Some(line.split_once(" =")?.0.to_owned()));
    ids.filter(|id| id.contains('-') && !id.contains(' ')).collect()
}

/// Each route with its segments. They are split once, because every link of every page is compared with all routes.
static ROUTES: LazyLock<Vec<(&str, Vec<&str>)>> = LazyLock::new(|| {
    routes::all().iter().map(|route| (route.path, route.path.split('/').collect())).collect()
});

/// The route of a URL, with what else selects its page.
fn kind_of(url: &str) -> String {
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    let given: Vec<_> = path.split('/').collect();
    let fill = |route: &'static str, own: &[&str]| {
        let fits = own.len() == given.len()
            && own.iter().zip(&given).all(|(own, is)| own.starts_with('{') || own == is);
        fits.then(|| {
            (route.matches('{').count(), route, given.last().copied().filter(|_| route.ends_with("{act}")))
        })
    };
    let best = ROUTES.iter().filter_map(|route| fill(route.0, &route.1)).min();
    let (_, route, action) = best.unwrap_or((0, "unknown", Some(path)));
    // A list's orders and pages combine with all its filters. One page for each is enough.
    if let Some(name) = ["as=csv", "skip=", "rows=", "sort="].into_iter().find(|name| query.contains(name)) {
        return format!("{route}?{name}");
    }
    let parameters = query.split('&').map(|pair| match pair.split_once('=') {
        Some((name, _)) if !SELECTORS.contains(&name) => name,
        _ => pair,
    });
    format!("{route}?{}", action.into_iter().chain(parameters).collect::<Vec<_>>().join("&"))
}

/// The content of `crawler.toml`, by route.
#[derive(serde::Deserialize)]
struct Settings {
    values: BTreeMap<String, BTreeMap<String, String>>,
    refusals: BTreeMap<String, Vec<String>>,
}

static SETTINGS: LazyLock<Settings> = LazyLock::new(|| {
    toml::from_str(&crate::values::objects::read("tests/panel/crawler.toml")).expect("settings")
});

/// It is computed once, so that the start and the end in a form have the same day.
static FUTURE_DATE: LazyLock<String> = LazyLock::new(|| date_in_years(12));

fn route_of(url: &str) -> String {
    kind_of(url.split('?').next().unwrap_or_default()).trim_end_matches(['?', '&']).to_owned()
}

fn is_expected_refusal(url: &str, page: &Response) -> bool {
    let alerts = page.alerts();
    let is_shown = |id: &String| {
        LANGUAGES.iter().any(|language| {
            let texts = panel::i18n::CATALOG.source(language);
            let text = texts.lines().find_map(|line| line.strip_prefix(id.as_str())?.strip_prefix(" = "));
            // The parts between the text's variables.
            text.unwrap_or(id).split(['{', '}']).step_by(2).all(|part| alerts.contains(part))
        })
    };
    SETTINGS.refusals.get(&route_of(url)).is_some_and(|ids| ids.iter().any(is_shown))
}

#[derive(Default)]
struct Log {
    /// How many pages of each kind were opened.
    pages: BTreeMap<String, usize>,
    forms: BTreeSet<String>,
    urls: BTreeSet<String>,
    confirmed: usize,
    repeats: Vec<Repeat>,
    findings: usize,
}

struct Crawler<'c> {
    client: &'c mut Client,
    user: String,
    /// How many pages of each kind are opened.
    samples: usize,
    ids: &'c BTreeSet<String>,
    log: Log,
}

impl Crawler<'_> {
    /// Reads all pages first, since a form can remove what a link leads to. Then it opens each form's page again, and
    /// submits the form.
    fn run(&mut self) {
        self.client.log_in(&self.user);
        let mut logged_in = Instant::now();
        let mut queue = VecDeque::from([("/".to_owned(), String::new())]);
        let mut with_forms = Vec::new();
        let mut form_kinds = BTreeSet::new();
        while let Some((url, from)) = queue.pop_front() {
            let opened = self.log.pages.entry(kind_of(&url)).or_default();
            // the tabs of a list lead to objects in other states
            let limit = if from.starts_with("/domains?status=") || url.starts_with("/domains?status=") {
                8
            } else {
                self.samples
            };
            if *opened >= limit || !self.log.urls.insert(url.clone()) {
                continue;
            }
            *opened += 1;
            let Some(page) = self.request(&url, None, &from) else { continue };
            queue.extend(
                first_of_each_kind(page.links(), self.samples).into_iter().map(|link| (link, url.clone())),
            );
            let new_forms = page.forms().into_iter().map(|form| form_kind(&url, &form));
            with_forms.extend(
                new_forms.filter(|kind| form_kinds.insert(kind.clone())).map(|kind| (url.clone(), kind)),
            );
        }
        with_forms.sort_by_key(|(_, kind)| {
            ["delete", "remove", "suspend", "do=close", "freeze"].iter().position(|word| kind.contains(word))
        });
        for (url, kind) in with_forms {
            let mut page = self.client.get(&url);
            // a form can end the session
            if page.status == 303 || logged_in.elapsed() > LOGIN_AGE_MAX {
                self.client.log_in(&self.user);
                (page, logged_in) = (self.client.get(&url), Instant::now());
            }
            let form = page.forms().into_iter().find(|form| form_kind(&url, form) == kind);
            if let Some(form) = form {
                let is_freeze = kind.contains("/freeze");
                self.log.forms.insert(kind);
                self.submit(&form, &url);
                // the users of a frozen registrar can't log in again
                if is_freeze {
                    break;
                }
            }
        }
    }

    /// Submits a form, confirms its review, and opens the links of the last page's content.
    fn submit(&mut self, form: &HtmlForm, from: &str) {
        let number = self.log.forms.len();
        let values =
            form.fields.iter().filter_map(|field| Some((field, self.value_for(form, field, number)?)));
        let body = values.map(|(field, value)| format!("{}={}", field.name, percent_encode(&value)));
        let mut pairs: Vec<String> = body.collect();
        // A value for a group of checkboxes ticks only one of them.
        pairs.dedup_by(|pair, before| {
            let is_its_checkbox =
                |field: &HtmlField| field.kind == "checkbox" && pair.starts_with(&format!("{}=", field.name));
            pair == before && form.fields.iter().any(is_its_checkbox)
        });
        let body = pairs.join("&");

        let page = match form.is_post {
            true => self.post_twice(form, &body, from),
            false => self.request(&format!("{}?{body}", form.action), None, from),
        };
        let is_confirmation = |form: &HtmlForm| form.action.starts_with("/apply");
        let Some(page) = page else { return };
        if is_confirmation(form) {
            self.log.confirmed += usize::from(page.status == 200);
            let content = page.text.split_once("<main").map_or("", |(_, content)| content).to_owned();
            for link in first_of_each_kind(Response { text: content, ..page }.links(), 1).into_iter().take(2)
            {
                self.request(&link, None, &format!("the result of {from}"));
            }
        } else if page.status == 200
            && let Some(next) =
                page.forms().into_iter().find(|next| next.step().is_some() && next.step() != form.step())
        {
            self.submit(&next, from);
        } else if let Some(review) = page.forms().into_iter().find(is_confirmation)
            // the crawler keeps its own user as it is
            && !form.action.contains(&self.user)
        {
            self.submit(&review, &format!("{from}, {}", form.action));
        }
    }

    /// Sends a form, and then again as a second click or a reload does. Returns the first result.
    fn post_twice(&mut self, form: &HtmlForm, body: &str, from: &str) -> Option<Response> {
        let sent = calendar::now();
        let page = self.request(&form.action, Some(body), from);
        // Too many wrong passwords or codes would lock the crawler out. Each download is rightly recorded.
        if page.as_ref().is_none_or(|page| page.status == 422) {
            return page;
        }

        let resent = calendar::now();
        let second = self.client.send(&form.action, Some(body)).expect("a response to the repeat");
        assert!(second.status < 500, "{} fails the second time: {}", form.action, second.text);
        if second.status == 303 {
            self.client.get(second.location.split('#').next().unwrap_or_default());
        }
        let route = route_of(&form.action);
        let is_public =
            routes::all().iter().any(|it| it.path == route && it.access == routes::RouteAccess::Public);
        let url = form.action.clone();
        self.log.repeats.push(Repeat {
            url,
            is_public,
            first: sent..resent,
            second: resent..calendar::now(),
        });
        page
    }

    /// Sends a request and follows its redirects. `None`: it led to no page, which may be a finding.
    fn request(&mut self, url: &str, body: Option<&str>, from: &str) -> Option<Response> {
        let mut response = self.client.send(url, body);
        let mut last = url.to_owned();
        for _ in 0..5 {
            let Some(to) =
                response.as_ref().ok().filter(|one| one.status == 303).map(|one| one.location.clone())
            else {
                break;
            };
            last = to.split('#').next().unwrap_or_default().to_owned();
            response = self.client.send(&last, None);
        }
        let is_missing_text = |text: &&str| self.ids.contains(*text) || text.contains("{$");
        let finding = match &response {
            Err(error) => Some(error.to_string()),
            Ok(page) if ![200, 422].contains(&page.status) => Some(format!("status {}", page.status)),
            Ok(page) if page.status == 422 && !is_expected_refusal(url, page) => {
                Some(format!("{:.300} is refused: {}", body.unwrap_or_default(), page.alerts()))
            }
            Ok(page) if page.is_html => {
                page.texts().find(is_missing_text).map(|text| format!("no text for {text}"))
            }
            Ok(_) => None,
        };
        let method = if body.is_some() { "POST" } else { "GET" };
        if let Some(finding) = finding {
            println!("{}: {method} {url} (from {from}, ends at {last}): {finding}", self.user);
            self.log.findings += 1;
        }
        response.ok().filter(|page| page.is_html)
    }

    /// What a user would enter. Fields that are filled in stay as they are.
    fn value_for(&self, form: &HtmlForm, field: &HtmlField, number: usize) -> Option<String> {
        if let Some(value) =
            SETTINGS.values.get(&route_of(&form.action)).and_then(|values| values.get(&field.name))
        {
            return Some(value.replace("NUMBER", &number.to_string()).replace("{DATE}", &FUTURE_DATE));
        }
        // No role is preselected, so the first is chosen.
        if field.name == "role" && field.kind == "radio" {
            let first = form.fields.iter().find(|other| other.name == field.name)?;
            return if first.options == field.options { field.options.first().cloned() } else { None };
        }
        let given =
            field.value.clone().or_else(|| (field.name == "acknowledged").then(|| "yes".to_owned()))?;
        if !given.is_empty() || field.kind == "hidden" {
            return Some(given);
        }
        let action = form.action.as_str();
        let unique = format!("{}{number}", self.user.replace("crawler-", "c").replace('-', ""));
        Some(match (field.name.as_str(), field.kind.as_str()) {
            ("certificate", _) => {
                rcgen::generate_simple_self_signed([unique]).expect("a certificate").cert.pem()
            }
            ("country", _) => "NL".into(),
            (_, "select") if field.is_required => field.options.last().cloned().unwrap_or_default(),
            (_, "select") => String::new(),
            // A form that takes a file adds domains to a case. Its other forms mean all its domains if they name none.
            ("names", _) if form.fields.iter().any(|field| field.name == "names-file") => {
                "demo-dns.example".into()
            }
            ("names", _) if action.starts_with("/cases") => String::new(),
            ("names", _) => format!("{unique}.town"),
            ("name", _) if action.starts_with("/hosts") => format!("ns.{unique}.example.net"),
            ("name" | "domain", _) if action == "/transfers" || field.name == "domain" => {
                "example.test".into()
            }
            ("name" | "handle" | "label", _) => unique,
            ("servers", _) => format!("ns.{unique}.example.net"),
            ("email", _) => format!("{unique}@crawler.example"),
            ("voice", _) => "020 123 4567".into(),
            ("city", _) => "Amsterdam".into(),
            ("currency", _) => "EUR".into(),
            ("amount" | "renew", _) => "11.00".into(),
            ("percent" | "days", _) => "10".into(),
            ("password", _) => "Kq7.tR2_xW5+zD8m".into(),
            ("until", _) if action.ends_with("/pause") => in_twenty_days(),
            ("until", _) if field.is_required => date_in_years(13),
            ("reason" | "title", _) => "the crawler tries it".into(),
            _ if !field.is_required => String::new(),
            (_, "email") => format!("{unique}@crawler.example"),
            (_, "date") => FUTURE_DATE.clone(),
            (_, "number") => "1".into(),
            _ => unique,
        })
    }
}

/// Each pause must end later than the one before.
fn in_twenty_days() -> String {
    let now_s = calendar::now().0 / 1000;
    registry::Timestamp(now_s * 1000).plus_days(20).to_string()
}

fn first_of_each_kind(links: Vec<String>, samples: usize) -> Vec<String> {
    let mut counts = BTreeMap::<String, usize>::new();
    let is_early = |link: &String| {
        let count = counts.entry(kind_of(link)).or_default();
        *count += 1;
        *count <= samples || link.starts_with("/domains?status=") && !link.contains('&')
    };
    // The manual has its own test, and its pages can quote the ID of a text.
    links.into_iter().filter(|link| !link.starts_with("/help/")).filter(is_early).collect()
}

/// Forms are of one kind if they go to the same route with the same fields. A review belongs to its page.
fn form_kind(page: &str, form: &HtmlForm) -> String {
    // A list's filters carry each other in hidden fields, in every combination.
    let own = form.fields.iter().filter(|field| form.is_post || field.kind != "hidden");
    let fields = own.map(|field| match field.value.as_deref() {
        Some(word) if field.kind == "hidden" && word.bytes().all(|b| b.is_ascii_lowercase()) => {
            format!("{}={word}", field.name)
        }
        _ => field.name.clone(),
    });
    let page = if form.action.starts_with("/apply") { kind_of(page) } else { String::new() };
    format!("{}{page} {:?}", kind_of(&form.action), fields.collect::<BTreeSet<_>>())
}
