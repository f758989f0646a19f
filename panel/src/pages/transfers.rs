//! Pending transfers, and the form that requests one.

use super::{domains, registrar_link};
use crate::{
    ask::Ask,
    part::{Bit, Block, Cell, Column, Field, Form, Line, Page, Part, Sheet, Table},
    plan::{self, Proposal},
    problem::Problem,
    refuse,
    reply::{Answer, Reply},
};
use registry::{
    DomainName, Refusal, Verb,
    authinfo::{self, AuthProof},
    domain::{Domain, DomainTransfer, TransferOp, settled},
    person::Permission,
    registrar,
    view::{self, objects},
};

const ROWS: usize = 100;

pub async fn list(ask: Ask) -> Answer {
    Ok(page(&ask, None)?.into())
}

fn page(ask: &Ask, refusal: Option<&Refusal>) -> Result<Page, Problem> {
    let all = objects::transfers(&ask.view, ask.registrar()).take(ROWS).collect::<Result<Vec<_>, _>>()?;
    let columns = vec![
        Column::key(ask.say("name")),
        Column::new(ask.say("from")).second(),
        Column::new(ask.say("to")),
        Column::new(ask.say("answer-until")),
    ];
    let row = |(name, domain): &(DomainName, Domain)| {
        let Some(transfer) = domain.pending_transfer() else { return Ok(Vec::new()) };
        let handle = |id| registrar::handle_of(&ask.view, id);
        let readable = domains::unicode(name);
        // the gaining registrar can't open the name's page yet
        let may_open = ask.tenant()?.covers(domain.sponsor);
        let name =
            if may_open { Bit::name(domains::path(name.as_str()), readable) } else { Bit::Strong(readable) };
        Ok::<_, Problem>(vec![
            Cell::from(name),
            registrar_link(ask, &handle(transfer.losing)?).into(),
            registrar_link(ask, &handle(transfer.gaining)?).into(),
            Line::from(ask.texts.minute(transfer.action))
                .and(Bit::Mute(ask.texts.distance(ask.at(), transfer.action)))
                .into(),
        ])
    };
    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let mut sheet = Sheet::new("waiting", ask.say("transfers-waiting")).hint(ask.say("transfers-hint"));
    sheet = match rows.is_empty() {
        true => sheet.part(Line::from(ask.say("transfers-none"))),
        false => sheet.part(Table::new(ask.say("transfers-waiting"), columns).with(rows)),
    };
    let mut page = Page::new("transfers", ask.say("menu-transfers"));
    if let Some(refusal) = refusal {
        page = page.block(plan::refused(ask, refusal));
    }
    if ask.registrar().is_none() || !ask.may(Permission::DomainWrite) {
        return Ok(page.block(sheet));
    }
    let form = Form {
        action: "/transfers".into(),
        fields: vec![
            Field::new("name", ask.say("name"), ask.form.get("name")).required(),
            Field::new("code", ask.say("transfer-code"), "").hint(ask.say("transfer-code-hint")).required(),
        ],
        button: ask.say("see-the-plan"),
        ..Form::default()
    };
    let ask_for = Sheet::new("ask", ask.say("transfer-in")).part(Part::Form(form));
    Ok(page.block(Block::Columns("aside", vec![sheet.into()], vec![ask_for.into()])))
}

/// Requests a transfer with the name's transfer code.
pub async fn request(ask: Ask) -> Answer {
    let name = view::name(ask.form.get("name")).map_err(|_| Problem::Missing);
    let found = name.as_ref().ok().map(|name| settled(&ask.view, name)).transpose()?.flatten();
    let (Ok(name), Some(domain)) = (name, found) else {
        let missing =
            Refusal::NotFound { about: registry::About::Object, object: ask.form.get("name").into() };
        return Ok(Reply::Mend(Box::new(page(&ask, Some(&missing))?)));
    };
    let proof = proof(&ask, &name, &domain).await?;
    let op = TransferOp::Request;
    let proposal = Proposal {
        verb: Verb::DomainTransfer(DomainTransfer { name: name.to_string(), op, period: None, proof }),
        reason: String::new(),
        title: ask.tell("transfer-title", &[("name", domains::unicode(&name).into())]),
        button: ask.say("transfer-button"),
        stops: false,
        back: "/transfers".into(),
        done: "/transfers".into(),
    };
    let refused = |refusal: &Refusal| {
        page(&ask, Some(refusal))
            .unwrap_or_else(|_| Page::new("transfers", refuse::sentence(ask.texts, refusal)))
    };
    plan::or_form(&ask, proposal, refused).await
}

/// Checks the transfer code. Each wrong code makes the next try slower.
async fn proof(ask: &Ask, name: &DomainName, domain: &Domain) -> Result<AuthProof, Problem> {
    let whose = [format!("code {name} {}", ask.registrar().unwrap_or_default())];
    let _turn = ask.site.memory.tries.turn(&whose).await.ok_or(Problem::Busy)?;
    let stored = domain.authinfo.filter(|set| set.lasts(ask.at()));
    let fits = authinfo::matches(&ask.site.keys, stored.as_ref(), ask.form.get("code"));
    match stored {
        Some(stored) if fits.map_err(|why| Problem::Fault(why.to_string()))? => {
            Ok(AuthProof::Matches(stored))
        }
        _ => {
            ask.site.memory.tries.failed(&whose);
            Ok(AuthProof::Wrong)
        }
    }
}
