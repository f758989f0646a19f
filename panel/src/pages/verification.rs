//! Verification of holders: the list of open cases, and a section on the pages of contacts and domains. Both are hidden if
//! no zone verifies holders.

use super::contacts;
use crate::{
    ask::Ask,
    part::{Act, Bit, Cell, Column, Fact, Field, Form, Kind, Line, Page, Part, Shape, Sheet, Table, Tone},
    plan::{self, Proposal},
    problem::Problem,
    reply::Answer,
    text::count,
};
use registry::{
    DomainName, Timestamp, Verb,
    contact::{self, Contact},
    domain::Domain,
    person::Permission,
    tld::Policy,
    verification::{
        self, CaseDecide, CaseItem, CaseOpen, Claim, ClaimState, Claims, Concern, Decision, HolderJudge,
        Verifier,
    },
};

const ROWS: usize = 100;
const DAY_MS: i64 = 86_400_000;

/// Whether some zone verifies holders.
pub fn is_used(ask: &Ask) -> bool {
    let zones = ask.site.kept.zones(&ask.view);
    zones.is_ok_and(|zones| zones.any(|policy| !policy.verify.is_empty()))
}

fn claims(ask: &Ask, claims: Claims) -> String {
    claims.iter().map(|claim| ask.say(&format!("proof-{claim}"))).collect::<Vec<_>>().join(", ")
}

/// What happens to the names next, and when.
fn next(ask: &Ask, item: &CaseItem) -> (String, Timestamp) {
    match item.case.delete {
        Some(delete) => (ask.say("case-deleted"), delete),
        None => (ask.say("case-leaves"), item.case.hold),
    }
}

fn state(ask: &Ask, item: &CaseItem) -> Bit {
    match () {
        () if item.case.review.is_some() => Bit::warning(ask.say("case-review")),
        () if item.case.braked => Bit::warning(ask.say("case-braked")),
        () if item.case.is_out() => Bit::State(Tone::Bad, Shape::Square, ask.say("case-out")),
        () => Bit::State(Tone::Plain, Shape::Half, ask.say("case-asked")),
    }
}

pub async fn list(ask: Ask) -> Answer {
    if !is_used(&ask) {
        return Err(Problem::Missing);
    }
    let all = verification::list(&ask.view, ask.registrar(), None, ROWS)?;
    let tomorrow = ask.at().plus_ms(DAY_MS);
    let leaves = |item: &&CaseItem| !item.case.is_out() && !item.waits() && item.case.hold < tomorrow;
    let leaving: u64 = all.iter().filter(leaves).map(|item| u64::from(item.names)).sum();
    let waiting = all.iter().filter(|item| item.waits()).count() as u64;
    let [leaving, waiting] = [("cases-leaving", leaving), ("cases-waiting", waiting)]
        .map(|(id, n)| ask.tell(id, &[("n", n.into())]));
    let columns = vec![
        Column::key(ask.say("owner")),
        Column::new(ask.say("state")),
        Column::new(ask.say("case-wanted")),
        Column::number(ask.say("names")),
        Column::new(ask.say("next-title")).second(),
        Column::new(ask.say("zone")).third(),
    ];
    let row = |item: &CaseItem| {
        let (what, at) = next(&ask, item);
        vec![
            Cell::from(Bit::name(contacts::path(&item.holder), item.holder.as_str())),
            state(&ask, item).into(),
            claims(&ask, item.case.wanted).into(),
            count(item.names.into()).into(),
            Line::from(what).and(Bit::Mute(ask.texts.distance(ask.at(), at))).into(),
            format!(".{}", item.zone).into(),
        ]
    };
    let title = ask.say("menu-verification");
    let sheet = match all.is_empty() {
        true => Sheet::plain().part(Line::from(ask.say("cases-none"))),
        false => Sheet::plain().part(Table::new(title.clone(), columns).with(all.iter().map(row))),
    };
    let page = Page::new("verification", title)
        .lede(ask.tell("cases-lede", &[("leaving", leaving.into()), ("waiting", waiting.into())]));
    Ok(page.block(sheet).into())
}

fn claim_state(ask: &Ask, state: ClaimState) -> Bit {
    let text = ask.say(&format!("proof-state-{}", state.word()));
    match state {
        ClaimState::Open => Bit::State(Tone::Idle, Shape::Ring, text),
        ClaimState::Wanted => Bit::State(Tone::Warn, Shape::Half, text),
        ClaimState::Verified { since } => {
            Bit::fine(ask.tell("proof-verified-since", &[("date", ask.texts.day(since).into())]))
        }
        ClaimState::False => Bit::State(Tone::Bad, Shape::Square, text),
    }
}

/// What a holder has proved, what is missing, and what staff can do about it.
pub fn of_contact(ask: &Ask, id: u64, contact: &Contact) -> Result<Vec<Sheet>, Problem> {
    if !is_used(ask) || !ask.may(Permission::VerificationRead) {
        return Ok(Vec::new());
    }
    let holder = verification::state(&ask.view, id, contact)?;
    let mut facts: Vec<Fact> = holder
        .claims
        .iter()
        .map(|(claim, state)| Fact::new(ask.say(&format!("proof-{claim}")), claim_state(ask, *state)))
        .collect();
    for case in &holder.cases {
        let names = ask.tell("case-names", &[("n", i64::from(case.names).into())]);
        let (id, at) =
            case.delete.map_or(("case-leaves-on", case.hold), |delete| ("case-deleted-on", delete));
        let date = ask.tell(id, &[("date", ask.texts.minute(at).into())]);
        facts.push(Fact::new(format!(".{}", case.zone), Line::from(names).and(Bit::Mute(date))).begins());
    }
    let mut sheets = vec![Sheet::new("verification", ask.say("menu-verification")).part(Part::Facts(facts))];
    if ask.is_staff() && ask.may(Permission::VerificationJudge) {
        sheets.push(judge_form(ask, &contact.handle));
    }
    if !holder.cases.is_empty() {
        sheets.extend(decide_form(ask, &contact.handle));
    }
    Ok(sheets)
}

fn reason(ask: &Ask, form: &'static str) -> Field {
    Field::new("reason", ask.say("reason"), "").within(form).required()
}

fn judge_form(ask: &Ask, handle: &str) -> Sheet {
    let choice =
        ["leave", "good", "wrong", "back"].map(|word| (word.to_owned(), ask.say(&format!("judge-{word}"))));
    let field = |claim: Claim| {
        Field::new(claim.word(), ask.say(&format!("proof-{claim}")), "")
            .kind(Kind::Choice(choice.clone().into()))
    };
    let mut fields: Vec<Field> = Claim::ALL.into_iter().map(field).collect();
    fields.push(reason(ask, "judge"));
    let form = Form {
        action: format!("{}/judge", contacts::path(handle)),
        fields,
        button: ask.say("see-the-plan"),
        ..Form::default()
    };
    Sheet::new("judge", ask.say("judge-title")).part(Part::Form(form))
}

fn decide_form(ask: &Ask, handle: &str) -> Option<Sheet> {
    let (judges, holds) = (ask.may(Permission::VerificationJudge), ask.may(Permission::VerificationHold));
    let words = [("extend", judges), ("hold", holds), ("withdraw", holds)];
    let choice: Vec<_> = words
        .into_iter()
        .filter(|(_, may)| *may && ask.is_staff())
        .map(|(word, _)| (word.to_owned(), ask.say(&format!("case-{word}"))))
        .collect();
    if choice.is_empty() {
        return None;
    }
    let form = Form {
        action: format!("{}/case", contacts::path(handle)),
        fields: vec![
            Field::new("decision", ask.say("many-what"), "").kind(Kind::Choice(choice)),
            Field::new("days", ask.say("case-days"), "10").hint(ask.say("case-days-hint")),
            reason(ask, "case"),
        ],
        button: ask.say("see-the-plan"),
        ..Form::default()
    };
    Some(Sheet::new("case", ask.say("case-title")).part(Part::Form(form)))
}

/// On the page of a name: whether it depends on its holder's proofs. Staff can ask the holder for them.
pub fn of_domain(
    ask: &Ask,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Option<Sheet>, Problem> {
    if policy.verify.is_empty() || !ask.may(Permission::VerificationRead) {
        return Ok(None);
    }
    let holder = domain.registrant.map(|id| contact::handle_of(&ask.view, id)).transpose()?;
    let link = holder.map(|handle| Bit::link(contacts::path(&handle), handle));
    let state: Line = match domain.concern {
        // the name keeps the number of a case that is over
        Some(Concern::Asked { case, .. }) if !is_open(ask, domain, case)? => {
            Bit::fine(ask.say("name-free")).into()
        }
        Some(Concern::Asked { .. }) if verification::is_out(&ask.view, name, domain, policy)? => {
            Bit::State(Tone::Bad, Shape::Square, ask.say("name-out")).into()
        }
        Some(Concern::Asked { .. }) => Bit::State(Tone::Warn, Shape::Half, ask.say("name-asked")).into(),
        Some(Concern::Lapsed { missing }) => {
            Line::from(Bit::warning(ask.say("name-lapsed"))).and(claims(ask, missing))
        }
        None => Bit::fine(ask.say("name-free")).into(),
    };
    let mut sheet = Sheet::new("verification", ask.say("menu-verification")).part(state.and(link));
    if ask.is_staff() && ask.may(Permission::VerificationJudge) && domain.registrant.is_some() {
        let levels =
            policy.verify.iter().map(|level| (level.level.to_string(), level.level.to_string())).collect();
        let form = Form {
            action: format!("{}/verification", super::domains::path(name.as_str())),
            fields: vec![
                Field::new("level", ask.say("case-level"), "").kind(Kind::Choice(levels)),
                reason(ask, "open"),
            ],
            button: ask.say("case-open"),
            ..Form::default()
        };
        sheet = sheet.part(Part::Form(form));
    }
    Ok(Some(sheet))
}

fn is_open(ask: &Ask, domain: &Domain, number: u64) -> Result<bool, Problem> {
    let Some(holder) = domain.registrant else { return Ok(false) };
    Ok(verification::of_holder(&ask.view, holder)?.iter().any(|(_, case)| case.number == number))
}

async fn propose(ask: &Ask, verb: Verb, title: String, to: String, stops: bool) -> Answer {
    let proposal = Proposal {
        verb,
        reason: ask.form.get("reason").into(),
        title: title.clone(),
        button: ask.say("save"),
        stops,
        back: to.clone(),
        done: to.clone(),
    };
    plan::or_form(ask, proposal, |refusal| {
        let back = Act::new(to, ask.say("back")).first();
        Page::new("verification", title).block(plan::refused(ask, refusal)).act(back)
    })
    .await
}

pub async fn judge(ask: Ask) -> Answer {
    let handle = ask.path.get("handle").to_owned();
    let of = |word: &str| {
        let chosen = Claim::ALL.into_iter().filter(|claim| ask.form.get(claim.word()) == word);
        chosen.fold(Claims::NONE, |all, claim| all.and(Claims::only(claim)))
    };
    let judge = HolderJudge {
        handle: handle.clone(),
        good: of("good"),
        wrong: of("wrong"),
        unclear: Claims::NONE,
        back: of("back"),
        with: None,
        by: Verifier::Registry,
        of: None,
    };
    let title = ask.tell("judge-of", &[("name", handle.as_str().into())]);
    propose(&ask, Verb::HolderJudge(judge), title, contacts::path(&handle), false).await
}

pub async fn decide(ask: Ask) -> Answer {
    let handle = ask.path.get("handle").to_owned();
    let (decision, word) = match ask.form.get("decision") {
        "extend" => (Decision::Extend { days: ask.form.get("days").parse().unwrap_or(0) }, "extend"),
        "hold" => (Decision::Hold, "hold"),
        "withdraw" => (Decision::Withdraw, "withdraw"),
        _ => return Err(Problem::Missing),
    };
    let title = format!("{}: {handle}", ask.say(&format!("case-{word}")));
    let verb = Verb::CaseDecide(CaseDecide { handle: handle.clone(), zone: None, decision });
    propose(&ask, verb, title, contacts::path(&handle), decision == Decision::Hold).await
}

pub async fn open(ask: Ask) -> Answer {
    let name = ask.path.get("name").to_owned();
    let title = ask.tell("case-open-title", &[("name", name.as_str().into())]);
    let verb = Verb::CaseOpen(CaseOpen { name: name.clone(), level: ask.form.get("level").into() });
    propose(&ask, verb, title, super::domains::path(&name), false).await
}
