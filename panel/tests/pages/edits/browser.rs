//! One user fills in forms and confirms their reviews.

use super::sample::Fields;
use crate::harness::{Harness, TestResponse};
use registry::{Command, Outcome, auth::approval::ApprovalGrant};
use std::collections::BTreeMap;
use test_support::html::{self, HtmlForm};

pub const STAFF: &str = "administrator";
pub const SECOND_STAFF: &str = "second";

/// The fields that say why a change is made. A draft's reason is its title.
pub const REASONS: [&str; 2] = ["reason", "title"];
pub const REASON_TEXT: &str = "agreed";

/// The error says what went wrong.
pub type Checked<T = ()> = Result<T, String>;

#[derive(Clone, Copy)]
pub struct Browser<'h> {
    pub harness: &'h Harness,
    pub user: &'h str,
}

/// A page without its menus.
pub fn content(page: &TestResponse) -> &str {
    html::contents(&page.text, "<main", "</main>").next().unwrap_or_default()
}

pub fn describe(page: &TestResponse) -> String {
    format!("{} {}{}", page.status, page.location, html::alerts(content(page)))
}

pub fn is_review(page: &TestResponse) -> bool {
    page.text.contains("action=\"/apply\"")
}

/// The path of the request that a confirmation has filed.
pub fn approval_path(done: &TestResponse) -> Option<&str> {
    done.location.split('?').next().filter(|path| path.starts_with("/approvals/"))
}

/// The value of each field that a user can change, as a sample writes it.
pub fn values(form: &HtmlForm) -> BTreeMap<&str, String> {
    let mut all = BTreeMap::<&str, Vec<&str>>::new();
    for field in form.fields.iter().filter(|field| field.kind != "hidden") {
        all.entry(&field.name).or_default().extend(field.value.as_deref());
    }
    all.into_iter().map(|(name, values)| (name, values.join(","))).collect()
}

impl Browser<'_> {
    pub async fn get(self, path: &str) -> TestResponse {
        Box::pin(self.harness.get(self.user, path)).await
    }

    /// The last form of a page. `PAGE > END` follows the page's first link with that end.
    pub async fn open(self, path: &str) -> Checked<HtmlForm> {
        let page = match path.split_once(" > ") {
            None => self.get(path).await,
            Some((first, end)) => {
                let list = self.get(first).await;
                let mut links = content(&list).split("<a").filter_map(|tag| html::attribute(tag, "href"));
                let link = links.find(|link| link.ends_with(end)).ok_or("the page has no such link")?;
                self.get(&link).await
            }
        };
        let form = html::forms(content(&page)).into_iter().rfind(|form| form.is_post);
        form.ok_or_else(|| format!("{path} has no form: {}", describe(&page)))
    }

    /// Sends fields with a reason. The review of a policy is on the page of its draft.
    pub async fn post(self, path: &str, fields: &[(String, String)]) -> TestResponse {
        let mut pairs = REASONS.map(|name| (name, REASON_TEXT)).to_vec();
        let others = fields.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        pairs.extend(others.filter(|(name, _)| !REASONS.contains(name)));

        let response = Box::pin(self.harness.post(self.user, path, &pairs)).await;
        if response.location.starts_with("/drafts/") && path != "/apply" {
            return self.get(&response.location).await;
        }
        response
    }

    /// Sends all fields of a form, some of them with typed values.
    pub async fn submit(self, form: &HtmlForm, typed: &[(String, String)]) -> Checked<TestResponse> {
        let typed: BTreeMap<String, String> = typed.iter().cloned().collect();
        let kept = form.fields.iter().filter(|it| it.kind == "hidden" || !typed.contains_key(&it.name));
        // Trials send one form many times, and none of them is a second click.
        let kept = kept.filter(|it| it.name != "once");
        let mut fields: Fields = kept.filter_map(|it| Some((it.name.clone(), it.value.clone()?))).collect();

        for (name, value) in typed {
            let field = form.fields.iter().find(|field| field.name == name && field.kind != "hidden");
            let field = field.ok_or_else(|| format!("{} has no field {name}", form.action))?;
            if field.kind == "checkbox" {
                fields.extend(value.split_terminator(',').map(|checked| (name.clone(), checked.to_owned())));
            } else {
                fields.push((name, value));
            }
        }
        Ok(self.post(&form.action, &fields).await)
    }

    /// Presses the button of a review. A response that is none is returned as it is.
    pub async fn confirm(self, review: TestResponse) -> Checked<TestResponse> {
        match html::forms(content(&review)).into_iter().find(|form| form.action == "/apply") {
            Some(form) => self.submit(&form, &[]).await,
            None => Ok(review),
        }
    }

    /// Checks that a change was accepted, and has it approved if it waits for that.
    pub fn finish(self, done: &TestResponse) -> Checked {
        if done.status >= 400 || is_review(done) || done.text.contains("role=\"alert\"") {
            return Err(format!("not saved: {}", describe(done)));
        }
        let Some(path) = approval_path(done) else { return Ok(()) };

        let number = path.trim_start_matches("/approvals/").parse().unwrap();
        let approver = self.harness.user(if self.user == STAFF { SECOND_STAFF } else { STAFF });
        let grant = ApprovalGrant::new(number);
        match self.harness.run(&approver.actor(""), Command::ApprovalGrant(grant)) {
            Outcome::Done(_) => Ok(()),
            other => Err(format!("not approved: {other:?}")),
        }
    }
}
