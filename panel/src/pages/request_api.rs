//! `POST /disclosure`: requesters with an account submit requests as JSON. The reply has the request's number and deadline,
//! and the link and code for collecting the data.

use super::disclosure::{sealing, seat, submit};
use crate::{
    ask::Ask,
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{
    DomainName, Refusal, Reply as RegistryReply, Verb,
    disclosure::{self, Account, Code, DisclosureAsk, Part as Paper, Petition, Requester, WHY_MAX},
    person,
    verification::{Claim, Claims},
};
use serde::{Deserialize, Serialize};

/// A request. Who asks is known from the account.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Asked {
    name: String,
    ground: String,
    /// `name`, `address`, `email`, `phone`
    fields: Vec<Claim>,
    why: String,
    /// A life is at stake, or an attack is running.
    #[serde(default)]
    urgent: bool,
    /// The holder should not learn of it yet.
    #[serde(default)]
    quiet: bool,
}

#[derive(Serialize)]
struct Taken {
    number: u64,
    state: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    due: Option<String>,
    link: String,
    code: String,
}

/// Why there is no answer, in a form for programs.
#[derive(Serialize)]
struct Wrong<'a> {
    error: &'a str,
    why: String,
}

fn json(status: u16, value: &impl Serialize) -> Answer {
    let text = serde_json::to_string(value).map_err(|why| Problem::Fault(why.to_string()))?;
    Ok(Reply::Json { status, text: text + "\n" })
}

fn wrong(status: u16, error: &str, why: impl Into<String>) -> Answer {
    json(status, &Wrong { error, why: why.into() })
}

pub async fn take(ask: Ask) -> Answer {
    let whose = [format!("disclosure account {}", net::block_of(ask.peer))];
    let Some((name, account)) = account(&ask)? else {
        drop(ask.site.memory.tries.turn(&whose).await.ok_or(Problem::Busy)?);
        ask.site.memory.tries.failed(&whose);
        return wrong(401, "token", "send the account's token as: Authorization: Bearer ACCOUNT.TOKEN");
    };
    let asked: Asked = match serde_json::from_str(ask.form.raw("")) {
        Ok(asked) => asked,
        Err(why) => return wrong(400, "body", why.to_string()),
    };
    if asked.why.trim().is_empty() || asked.why.chars().count() > WHY_MAX {
        return wrong(400, "why", format!("say why you need the data, in {WHY_MAX} characters at most"));
    }
    // a holder may change its data between the copy and the command
    for _ in 0..3 {
        match carry_out(&ask, &name, &account, &asked).await {
            Err(Problem::Busy) => ask.freshest().await,
            answer => return answer,
        };
    }
    wrong(503, "busy", "try again in a minute")
}

/// The account whose token came with the request.
fn account(ask: &Ask) -> Result<Option<(String, Account)>, Problem> {
    let Some((name, secret)) = ask.bearer.as_deref().and_then(|token| token.split_once('.')) else {
        return Ok(None);
    };
    let found = disclosure::account(&ask.view, name)?.filter(|account| account.closed.is_none());
    let found = found.filter(|account| account.token == person::token(secret.as_bytes()));
    Ok(found.map(|account| (name.to_owned(), account)))
}

async fn carry_out(ask: &Ask, name: &str, account: &Account, asked: &Asked) -> Answer {
    let view = ask.freshest().await;
    let repository = ask.site.repository(&view)?;
    let seat = seat(ask, &repository);
    let owner = disclosure::open_account(seat, name, &account.owner).map_err(sealing)?;
    let petition = Petition {
        name: format!("{}, {}", account.organisation, owner.name),
        why: asked.why.clone(),
        ..owner
    };
    let text = Code::text(ask.site.draw());
    let (code, fields): (_, Claims) = (Code::of(&text), asked.fields.iter().copied().collect());
    let needed = match DomainName::parse(&asked.name) {
        Ok(name) => disclosure::disclosed_at_once(&view, &name, (account.kind, &asked.ground, fields))?,
        Err(_) => None,
    };
    let copy = needed.map(|(holder, fields)| disclosure::copy(seat, &code, ask.site.draw(), &holder, fields));
    drop(view);
    let verb = DisclosureAsk {
        requester: Requester::Account(name.into()),
        name: asked.name.clone(),
        ground: asked.ground.clone(),
        fields,
        is_urgent: asked.urgent,
        wants_silence: asked.quiet,
        code,
        petition: disclosure::seal(seat, (&code, Paper::Petition), ask.site.draw(), &petition)
            .map_err(sealing)?,
        copy: copy.transpose().map_err(sealing)?,
    };
    match submit(ask, Verb::DisclosureAsk(Box::new(verb))).await? {
        Ok(RegistryReply::Request { number, state, due }) => {
            let link = disclosure::link(&ask.site.keys, number, &petition).map_err(sealing)?;
            let taken = Taken {
                number,
                state: state.word(),
                due: due.map(|due| due.to_string()),
                link: format!("/disclosure/r/{link}"),
                code: text,
            };
            json(201, &taken)
        }
        Ok(_) => Err(Problem::Busy),
        Err(Refusal::NothingToDo) => wrong(400, "fields", "name a ground, and at least one field"),
        Err(refusal) => wrong(422, refusal.reason(), refusal.to_string()),
    }
}
