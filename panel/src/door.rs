//! Log-in with name, password and one-time code. Before a serious change, the person must enter a code again.

use crate::{
    ask::{Ask, Who},
    batch,
    part::{Act, Block, Field, Form, Kind, Note, Page, Tone},
    plan,
    problem::Problem,
    reply::{Answer, Reply},
    sealed,
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use registry::{
    Freshness, Outcome, Refusal, Timestamp, Verb,
    person::{self, Person, Proof, SessionBegin, SessionEnd, SessionProve},
};
use serde::{Deserialize, Serialize};
use std::time::UNIX_EPOCH;

/// How long the second step of a log-in can take.
const CODE_MS: i64 = 10 * 60_000;
/// The purpose for which [`First`] is encrypted.
const FIRST: (&str, &str) = ("panel log-in", "");

/// The first step of a log-in, which the second one sends along.
#[derive(Serialize, Deserialize)]
struct First {
    name: String,
    password: String,
    at: Timestamp,
}

/// The time for one-time codes. The registry's clock may stand still or be moved; that of an authenticator is not.
fn real_time() -> Timestamp {
    Timestamp(i64::try_from(UNIX_EPOCH.elapsed().unwrap_or_default().as_millis()).unwrap_or(i64::MAX))
}

/// Accepts only paths of the panel, so that a log-in never leads to another site.
fn own_path(text: &str) -> &str {
    // browsers drop tabs and line breaks, and read a backslash as a slash
    let is_plain = !text.contains(|c: char| c.is_control() || c == '\\');
    let is_own = text.starts_with('/') && !text.starts_with("//") && is_plain;
    if is_own && !text.starts_with("/login") { text } else { "/" }
}

pub async fn name(ask: Ask) -> Answer {
    if ask.who.is_some() {
        return Ok(Reply::To(own_path(ask.query.get("to")).into()));
    }
    Ok(first_page(&ask, ask.query.get("to"), None).into())
}

fn first_page(ask: &Ask, to: &str, problem: Option<&str>) -> Page {
    let password = Field::new("password", ask.say("password"), "").kind(Kind::Input("password"));
    let form = Form {
        action: "/login".into(),
        fields: vec![
            Field::new("name", ask.say("user-name"), ask.form.get("name"))
                .autocomplete("username")
                .required(),
            password.autocomplete("current-password").required(),
            Field::hidden("to", own_path(to)),
        ],
        button: ask.say("continue"),
        ..Form::default()
    };
    let mut page = Page::new("door", ask.say("log-in")).lede(ask.say("log-in-text"));
    if let Some(id) = problem {
        page = page.block(Note::new(Tone::Bad, ask.say(id)));
    }
    page.block(Block::Door { form, foot: ask.say("log-in-foot").into() })
}

fn second_page(ask: &Ask, first: &First, problem: Option<&str>) -> Result<Page, Problem> {
    let error = problem.map(|id| ask.say(id)).unwrap_or_default();
    let code = Field::new("code", ask.say("code"), "").autocomplete("one-time-code").required();
    let form = Form {
        action: "/login".into(),
        fields: vec![
            code.hint(ask.say("code-hint")).wrong("code", &error),
            Field::hidden("first", sealed::seal(ask, FIRST, first)?),
            Field::hidden("to", own_path(ask.form.get("to"))),
        ],
        button: ask.say("log-in"),
        ..Form::default()
    };
    let foot = ask.tell("code-foot", &[("name", first.name.as_str().into())]);
    let foot = crate::part::Line::from(foot).and(crate::part::Bit::link("/login", ask.say("not-you")));
    Ok(Page::new("door", ask.say("code-title")).lede(ask.say("code-text")).block(Block::Door { form, foot }))
}

/// Checks name, password and code together. The answer doesn't say which of them was wrong.
pub async fn enter(ask: Ask) -> Answer {
    let now = ask.site.state.now();
    if !ask.form.has("first") {
        let first =
            First { name: ask.form.get("name").into(), password: ask.form.raw("password").into(), at: now };
        return Ok(second_page(&ask, &first, None)?.into());
    }
    let first: Option<First> = sealed::open(&ask, FIRST, ask.form.get("first"));
    let Some(first) = first.filter(|first| now.0 - first.at.0 < CODE_MS) else {
        return Ok(Reply::Mend(Box::new(first_page(&ask, ask.form.get("to"), Some("log-in-late")))));
    };
    let Some((person, code)) = proved(&ask, &first, now).await? else {
        return Ok(Reply::Mend(Box::new(first_page(&ask, ask.form.get("to"), Some("log-in-wrong")))));
    };
    let secret: [u8; 32] = ask.site.draw();
    let begin = SessionBegin { person: person.name.clone(), token: person::token(&secret), code };
    match ask.site.state.submit(Verb::SessionBegin(begin), person.actor(""), ask.site.svtrids.next()).await? {
        Outcome::Done(_) => {}
        Outcome::Refused(Refusal::CodeUsed) => {
            return Ok(Reply::Mend(Box::new(second_page(&ask, &first, Some("code-used"))?)));
        }
        Outcome::Refused(refusal) => return Err(Problem::Refused(refusal)),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => return Err(Problem::Busy),
    }
    // the next page must know the session
    ask.site.state.view(Freshness::Linearizable).await?;
    Ok(Reply::Enter { to: own_path(ask.form.get("to")).into(), cookie: URL_SAFE_NO_PAD.encode(secret) })
}

async fn proved(ask: &Ask, first: &First, now: Timestamp) -> Result<Option<(Person, u64)>, Problem> {
    let whose = [format!("address {}", net::block_of(ask.peer)), format!("name {}", first.name)];
    let turn = ask.site.memory.tries.turn(&whose).await.ok_or(Problem::Busy)?;
    let (site, view, repository) = (ask.site.clone(), ask.view.clone(), ask.site.repository(&ask.view)?);
    let (name, password, code) =
        (first.name.clone(), first.password.clone(), ask.form.get("code").to_owned());
    let proved = tokio::task::spawn_blocking(move || {
        let _turn = turn;
        let proof = Proof { name: &name, password: &password, code: &code, entered: real_time() };
        let proved = person::prove(&view, (&site.keys, &repository), proof, now);
        if matches!(proved, Ok(None)) {
            site.memory.tries.failed(&whose);
        }
        proved.map_err(|why| format!("{why:?}"))
    });
    let proved = proved.await.map_err(|why| Problem::Fault(why.to_string()))?.map_err(Problem::Fault)?;
    if proved.is_none() {
        tracing::info!(peer = %ask.peer, "a log-in to the panel failed");
    }
    Ok(proved)
}

pub async fn leave(ask: Ask) -> Answer {
    let Who { person, token, .. } = ask.who()?;
    let end = SessionEnd { person: person.name.clone(), token: Some(*token) };
    ask.site.state.submit(Verb::SessionEnd(end), person.actor(""), ask.site.svtrids.next()).await?;
    Ok(Reply::Enter { to: "/login".into(), cookie: String::new() })
}

/// What follows after the code: the field `ticket` or `batch` with a plan, or `to` with a page of the panel.
pub type Asked<'a> = (&'static str, &'a str);

/// Asks for a code before a serious change.
pub fn proof_page(ask: &Ask, asked: Asked<'_>, problem: Option<&str>) -> Page {
    let error = problem.map(|id| ask.say(id)).unwrap_or_default();
    let code = Field::new("code", ask.say("code"), "").autocomplete("one-time-code").required();
    let form = Form {
        action: "/prove".into(),
        fields: vec![code.hint(ask.say("code-hint")).wrong("code", &error), Field::hidden(asked.0, asked.1)],
        button: ask.say("continue"),
        back: Some(Act::new("/", ask.say("back"))),
        ..Form::default()
    };
    let sheet = plan::form_sheet(form);
    Page::new("", ask.say("prove-title")).lede(ask.say("prove-text")).block(sheet)
}

pub async fn prove(ask: Ask) -> Answer {
    let Who { person, token, .. } = ask.who()?;
    let asked = match ask.form.has("to") {
        true => ("to", own_path(ask.form.get("to"))),
        false if ask.form.has("batch") => ("batch", ask.form.get("batch")),
        false => ("ticket", ask.form.get("ticket")),
    };
    // counted apart from log-ins, so that strangers can't delay somebody who is logged in
    let whose = [format!("proof {}", person.name)];
    let turn = ask.site.memory.tries.turn(&whose).await.ok_or(Problem::Busy)?;
    let repository = ask.site.repository(&ask.view)?;
    let code = person::check_code((&ask.site.keys, &repository), person, ask.form.get("code"), real_time());
    let Some(code) = code.map_err(|why| Problem::Fault(why.to_string()))? else {
        ask.site.memory.tries.failed(&whose);
        return Ok(Reply::Mend(Box::new(proof_page(&ask, asked, Some("code-wrong")))));
    };
    drop(turn);
    let secret: [u8; 32] = ask.site.draw();
    let prove =
        SessionProve { person: person.name.clone(), token: *token, new_token: person::token(&secret), code };
    match ask.site.state.submit(Verb::SessionProve(prove), person.actor(""), ask.site.svtrids.next()).await? {
        Outcome::Done(_) => {}
        Outcome::Refused(Refusal::CodeUsed) => {
            return Ok(Reply::Mend(Box::new(proof_page(&ask, asked, Some("code-used")))));
        }
        Outcome::Refused(refusal) => return Err(Problem::Refused(refusal)),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => return Err(Problem::Busy),
    }
    ask.site.state.view(Freshness::Linearizable).await?;
    let cookie = URL_SAFE_NO_PAD.encode(secret);
    match asked {
        ("to", to) => Ok(Reply::Enter { to: to.into(), cookie }),
        ("batch", ticket) => {
            let page = batch::again(&ask, ticket, Note::new(Tone::Ok, ask.say("batch-proved")))?;
            Ok(Reply::Proved { page: Box::new(page), cookie })
        }
        (_, ticket) => Ok(Reply::Proved { page: Box::new(plan::again(&ask, ticket).await?), cookie }),
    }
}

/// For serious acts that are not commands. Returns the page that asks for a code, unless the person entered one lately.
/// After that, `to` opens again.
///
/// # Errors
/// Nobody is logged in.
pub fn must_prove(ask: &Ask, to: &str) -> Result<Option<Page>, Problem> {
    let is_proved = ask.who()?.session.is_proved(ask.site.state.now());
    Ok((!is_proved).then(|| proof_page(ask, ("to", to), None)))
}

#[cfg(test)]
mod tests {
    use super::own_path;

    #[test]
    fn nobody_is_sent_elsewhere() {
        assert_eq!(own_path("/domains?q=a"), "/domains?q=a");
        for bad in [
            "",
            "https://evil.example",
            "//evil.example",
            "/\t/evil.example",
            "/\\evil.example",
            "/login?to=/login",
            "/a\r\nb: c",
        ] {
            assert_eq!(own_path(bad), "/", "{bad}");
        }
    }
}
