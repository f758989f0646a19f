//! Tries each edit of a sample on a registry of its own, while a colleague changes other fields.

use super::{
    browser::{
        self, Browser, Checked, REASON_TEXT, REASONS, SECOND_STAFF, STAFF, content, describe, is_review,
        values,
    },
    sample::{Edit, Refusal, Sample},
};
use crate::harness::{Harness, TestResponse, add_user};
use registry::auth::Role;
use std::collections::BTreeSet;
use test_support::html::{self, HtmlForm};

const SECOND_OWNER: &str = "alpha-second";

/// What a colleague saves while the user works.
#[derive(Clone, Copy)]
struct Meanwhile<'s> {
    after_opening: Option<&'s Edit>,
    after_review: Option<&'s Edit>,
}

struct Trial<'s> {
    sample: &'s Sample,
    harness: Harness,
    /// The sample's form, before any edit.
    form: &'s HtmlForm,
}

/// Everything that is wrong with a sample's form. `covered` has its fields that some sample edits. One in `step` edits
/// gets a trial.
pub async fn run_all(sample: &Sample, covered: &BTreeSet<&str>, step: usize) -> Vec<String> {
    let mut findings = Vec::new();
    if let Err(error) = run_trials(sample, covered, step, &mut findings).await {
        findings.push(format!("{} {}: {error}", sample.location, sample.page));
    }
    findings
}

async fn run_trials(
    sample: &Sample,
    covered: &BTreeSet<&str>,
    step: usize,
    findings: &mut Vec<String>,
) -> Checked {
    let harness = prepare(sample).await?;
    let form = &Browser { harness: &harness, user: &sample.user }.open(&sample.page).await?;
    if !is_route_of(&sample.route, &form.action) || sample.edits.is_empty() {
        return Err(format!("no edit is sent to {}; the form goes to {}", sample.route, form.action));
    }
    for (name, value) in values(form) {
        if !covered.contains(name) && !REASONS.contains(&name) {
            findings.push(format!(
                "{} {}: add an edit of {name}, which is {value:?}",
                sample.location, sample.page
            ));
        }
    }

    let finding = |edit: &Edit, error: String| {
        let field = edit.fields.first().map_or("", |(name, _)| name.as_str());
        format!("{} {} {field}: {error}", edit.location, edit.page)
    };
    for (position, edit) in sample.edits.iter().enumerate().step_by(step) {
        let mut errors = BTreeSet::new();
        for meanwhile in schedules(sample, position)? {
            let trial = Trial { sample, harness: prepare(sample).await?, form };
            let ended = Box::pin(trial.edit(edit, meanwhile, &mut errors)).await;
            errors.extend(ended.err());
        }
        findings.extend(errors.into_iter().map(|error| finding(edit, error)));
    }
    for refusal in &sample.refusals {
        let trial = Trial { sample, harness: prepare(sample).await?, form };
        findings.extend(trial.refuse(refusal).await.err().map(|error| finding(&refusal.edit, error)));
    }
    Ok(())
}

fn is_route_of(route: &str, url: &str) -> bool {
    let path = url.split('?').next().unwrap_or_default();
    let mut segments = route.split('/').zip(path.split('/'));
    route.matches('/').count() == path.matches('/').count()
        && segments.all(|(own, given)| own == given || own.starts_with('{'))
}

/// A colleague makes the next two edits that have other fields. If there is only one, it takes two trials.
fn schedules(sample: &Sample, position: usize) -> Checked<Vec<Meanwhile<'_>>> {
    let next = sample.edits[position + 1..].iter().chain(&sample.edits[..position]);
    let mut chosen = vec![&sample.edits[position]];
    for other in sample.colleagues.iter().chain(next) {
        if chosen.iter().flat_map(|edit| &edit.fields).all(|(name, _)| !other.has(name)) {
            chosen.push(other);
        }
    }

    match chosen[1..] {
        [] => Err("add a colleague's change of another field".into()),
        [only] => Ok(vec![
            Meanwhile { after_opening: Some(only), after_review: None },
            Meanwhile { after_opening: None, after_review: Some(only) },
        ]),
        [first, second, ..] => Ok(vec![Meanwhile { after_opening: Some(first), after_review: Some(second) }]),
    }
}

async fn prepare(sample: &Sample) -> Checked<Harness> {
    let harness = Harness::new();
    for (name, role, registrar) in
        [(SECOND_STAFF, Role::Administrator, None), (SECOND_OWNER, Role::Owner, Some("alpha"))]
    {
        harness.operate(add_user(name, role, registrar));
        harness.log_in(name, 10);
    }
    if sample.has_idn_table {
        crate::domain::registration_rules::restrict(&harness);
    }

    for given in &sample.given {
        let user = Browser { harness: &harness, user: &given.user };
        let review = user.post(&given.page, &given.typed()).await;
        user.finish(&user.confirm(review).await?).map_err(|error| format!("{}: {error}", given.location))?;
    }
    Ok(harness)
}

impl Trial<'_> {
    fn browser<'b>(&'b self, user: &'b str) -> Browser<'b> {
        Browser { harness: &self.harness, user }
    }

    /// Adds to `errors` what doesn't end the trial.
    async fn edit(&self, edit: &Edit, meanwhile: Meanwhile<'_>, errors: &mut BTreeSet<String>) -> Checked {
        let user = self.browser(&edit.user);
        let form = self.open(user, edit).await?;
        if self.check_stored(edit, self.form).await.is_ok() {
            return Err("the check for the new value passes before the edit".into());
        }

        self.save_as_colleague(meanwhile.after_opening).await?;
        let review = user.submit(&form, &edit.typed()).await?;
        if is_review(&review) == self.sample.is_unreviewed {
            return Err(format!("unexpected response to the form: {}", describe(&review)));
        }
        let mut shown = if is_review(&review) { check_shown("review", &review, edit, &form) } else { Ok(()) };
        errors.extend(shown.clone().err());
        let asks_for_reason = form.fields.iter().any(|field| field.name == "reason");
        if asks_for_reason && is_review(&review) && !content(&review).contains(REASON_TEXT) {
            errors.insert("the review lacks the reason".into());
        }

        self.save_as_colleague(meanwhile.after_review).await?;
        let mut done = user.confirm(review).await?;
        if is_review(&done) && meanwhile.after_review.is_some() {
            shown = shown.and_then(|()| check_shown("second review", &done, edit, &form));
            done = user.confirm(done).await?;
        }
        if let Some(path) = browser::approval_path(&done) {
            let approval = self.browser(SECOND_STAFF).get(path).await;
            shown = shown.and_then(|()| check_shown("approval", &approval, edit, &form));
        }
        errors.extend(shown.err());
        user.finish(&done)?;

        errors.extend(self.check_result(edit, meanwhile).await?);
        Ok(())
    }

    /// All changes are stored, and no other field of the form has changed.
    async fn check_result(&self, edit: &Edit, meanwhile: Meanwhile<'_>) -> Checked<Vec<String>> {
        // The form of an action, such as a suspension, is gone afterwards.
        let form = match edit.stores {
            Some(_) => self.form.clone(),
            None => self.browser(&edit.user).open(&self.sample.page).await?,
        };
        let mut errors = Vec::new();
        let mut untouched = values(self.form);
        for (made, error) in [
            (Some(edit), "not stored"),
            (meanwhile.after_opening, "lost a change made after the form was opened"),
            (meanwhile.after_review, "lost a change made after the review"),
        ] {
            let Some(made) = made else { continue };
            let found = match (&edit.stores, &made.stores) {
                (Some(_), None) => {
                    self.check_stored(made, &self.browser(&made.user).open(&made.page).await?).await
                }
                _ => self.check_stored(made, &form).await,
            };
            errors.extend(found.err().map(|found| format!("{error}: {found}")));
            untouched.retain(|name, _| !made.has(name));
        }

        let now = values(&form);
        for (name, old) in untouched {
            if now.get(name) != Some(&old) {
                errors
                    .push(format!("nobody edited {name}, but it is {:?} instead of {old:?}", now.get(name)));
            }
        }
        Ok(errors)
    }

    /// `form` is the sample's form as it is now.
    async fn check_stored(&self, edit: &Edit, form: &HtmlForm) -> Checked {
        let user = self.browser(&edit.user);
        if let Some((path, expected)) = &edit.stores {
            let text = words(content(&user.get(path).await));
            return if mentions(&text, expected) {
                Ok(())
            } else {
                Err(format!("no {expected:?} in {text:.1500}"))
            };
        }

        let form = if edit.page == self.sample.page { form.clone() } else { user.open(&edit.page).await? };
        let stored = values(&form);
        match edit.fields.iter().find(|(name, typed)| stored.get(name.as_str()) != Some(typed)) {
            Some((name, _)) => Err(format!("{name} is {:?}", stored.get(name.as_str()))),
            None => Ok(()),
        }
    }

    /// Each trial begins with the same state, so the sample's form is fetched only once.
    async fn open(&self, user: Browser<'_>, edit: &Edit) -> Checked<HtmlForm> {
        if edit.page == self.sample.page { Ok(self.form.clone()) } else { user.open(&edit.page).await }
    }

    async fn save_as_colleague(&self, edit: Option<&Edit>) -> Checked {
        let Some(edit) = edit else { return Ok(()) };
        let colleague = self.browser(match edit.user.as_str() {
            STAFF => SECOND_STAFF,
            "alpha-owner" => SECOND_OWNER,
            other => other,
        });
        let review = colleague.submit(&self.open(colleague, edit).await?, &edit.typed()).await?;
        let done = colleague.confirm(review).await?;
        colleague.finish(&done).map_err(|error| format!("the colleague's {}: {error}", edit.location))
    }

    async fn refuse(&self, Refusal { edit, says, after }: &Refusal) -> Checked {
        let user = self.browser(&edit.user);
        let form = self.open(user, edit).await?;
        let earlier = after.clone().map(|fields| Edit { fields, ..edit.clone() });
        self.save_as_colleague(earlier.as_ref()).await?;

        let response = user.submit(&form, &edit.typed()).await?;
        if response.status == 422 && !is_review(&response) && html::alerts(content(&response)).contains(says)
        {
            return Ok(());
        }
        Err(format!("not refused with {says:?}: {}", describe(&response)))
    }
}

/// The text of some HTML, with one space between its words and its elements.
fn words(html: &str) -> String {
    Vec::from_iter(html::text(&html.replace('<', " <")).split_whitespace()).join(" ")
}

/// Whether a text has each line of a value, and not as a part of a longer word: `45 days` doesn't mention `5`.
fn mentions(text: &str, value: &str) -> bool {
    let text = text.to_lowercase();
    let is_whole = |(at, found): (usize, &str)| {
        !text[..at].ends_with(char::is_alphanumeric)
            && !text[at + found.len()..].starts_with(char::is_alphanumeric)
    };
    value.to_lowercase().lines().all(|line| text.match_indices(line).any(is_whole))
}

/// One row of the page has the old value, and the new one beside it.
fn check_shown(what: &str, page: &TestResponse, edit: &Edit, form: &HtmlForm) -> Checked {
    let or_none = |value: &str| if value.is_empty() { "none".to_owned() } else { value.to_owned() };
    let typed = || {
        let (name, new) = edit.fields.first().expect(&edit.location);
        (or_none(&values(form)[name.as_str()]), or_none(new))
    };
    let (old, new) = edit.shows.clone().unwrap_or_else(typed);

    let mut rows: Vec<Vec<String>> = Vec::new();
    for row in html::contents(content(page), "<tr", "</tr>") {
        rows.push(html::contents(row, "<td", "</td>").map(words).collect());
    }
    for property in html::contents(content(page), "<dd", "</dd>") {
        rows.push(property.split('→').map(words).collect());
    }
    rows.retain(|row| row.len() > 1);

    let is_change =
        |cells: &[String]| cells[0] != cells[1] && mentions(&cells[0], &old) && mentions(&cells[1], &new);
    if rows.iter().flat_map(|row| row.windows(2)).any(is_change) {
        return Ok(());
    }
    Err(format!("the {what} doesn't show {old:?} -> {new:?}, only {rows:?}"))
}
