//! The sandbox's triggers: a `domain:update` whose new authInfo begins with `sandbox:`. Production refuses them, because
//! a published text must never become a domain's authInfo.

use registry::{
    Command, Refusal, RuleError, repository,
    sandbox::{
        self, ChecklistItem, OFFER_AUTHINFO, SandboxAge, SandboxBalance, SandboxOffer, SandboxPoll,
        SandboxRequest, TRIGGER_PREFIX, Trigger,
    },
};

use crate::{
    command::{
        read::{ReadCommand, ReadContext},
        write::WriteCommand,
    },
    domain::label,
    error::{CommandError, EppError},
    request_kind::RequestKind,
    request_parser::CommandBody,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    xml::{Element, Ns, SyntaxError},
};

const KIND: RequestKind = RequestKind::DomainUpdate;

fn trigger_text<'e>(update: &'e Element<'_>) -> Option<&'e str> {
    update.child("chg")?.child("authInfo")?.child("pw")?.text.trim().strip_prefix(TRIGGER_PREFIX)
}

pub(crate) fn is_trigger(update: &Element<'_>) -> bool {
    trigger_text(update).is_some()
}

/// Parses an `updateType` for which [`is_trigger`] holds.
pub(crate) fn parse(update: &Element<'_>) -> Result<CommandBody, SyntaxError> {
    // Many clients send `add` and `rem` even if they are empty.
    let mut changes = 0;
    let name = update.seq(|s| {
        let name = s.one("name", label)?;
        for part in ["add", "rem", "chg"] {
            changes += s.opt(part, |element| Ok(element.children.len()))?.unwrap_or_default();
        }
        Ok(name)
    })?;
    let subject = CommandSubject::new(Ns::Domain, &*name);
    if changes > 1 {
        let reason = "a sandbox trigger must be the only change in its command";
        return Ok(refuse(subject, EppError::new(ResultCode::CommandUse, reason).into()));
    }

    let command = match Trigger::parse(trigger_text(update).unwrap_or_default()) {
        Ok(Trigger::Age { days }) => Command::SandboxAge(SandboxAge { name, days }),
        Ok(Trigger::Request) => Command::SandboxRequest(SandboxRequest { name }),
        Ok(Trigger::Poll { kind }) => Command::SandboxPoll(SandboxPoll { kind }),
        Ok(Trigger::Balance(balance)) => Command::SandboxBalance(SandboxBalance { balance }),
        Ok(Trigger::Offer) => return Ok(offer(subject, name).into()),
        Ok(Trigger::Checklist) => return Ok(ReadCommand::new(KIND, subject, checklist).into()),
        Err(fault) => return Ok(refuse(subject, Refusal::SandboxInvalid { fault }.into())),
    };
    let build = move |ctx: &ReadContext<'_>| ensure_sandbox(ctx).map(|()| command);
    Ok(WriteCommand::compared(KIND, subject, build, |_| ResponseBody::default()).into())
}

/// The rules check this too, but a malformed trigger never reaches them.
fn ensure_sandbox(ctx: &ReadContext<'_>) -> Result<(), CommandError> {
    if repository::is_sandbox(ctx.view).map_err(RuleError::from)? {
        Ok(())
    } else {
        Err(Refusal::NotSandbox.into())
    }
}

fn refuse(subject: CommandSubject, error: CommandError) -> CommandBody {
    ReadCommand::new(KIND, subject, move |ctx| ensure_sandbox(ctx).and(Err(error))).into()
}

fn offer(subject: CommandSubject, name: String) -> WriteCommand {
    let build = move |ctx: &ReadContext<'_>| {
        ensure_sandbox(ctx)?;
        let repository = ctx.service.cache.repository(ctx.view)?;
        let offer = SandboxOffer::new(&ctx.service.keys, &repository, name, random::bytes())?;
        Ok(Command::SandboxOffer(Box::new(offer)))
    };
    WriteCommand::compared(KIND, subject, build, |_| with_note(format!("its authInfo is {OFFER_AUTHINFO}")))
}

fn checklist(ctx: &ReadContext<'_>) -> Result<ResponseBody, CommandError> {
    Ok(with_note(summary(&sandbox::checklist(ctx.view, ctx.client.id)?)))
}

/// Registrars' scripts read this text.
fn summary(items: &[ChecklistItem]) -> String {
    let open: Vec<_> = items.iter().filter(|item| item.passed.is_none()).map(|item| item.name).collect();
    let score = format!("{} of {} passed", items.len() - open.len(), items.len());
    if open.is_empty() {
        format!("{score}; checklist complete")
    } else {
        format!("{score}; open: {}", open.join(", "))
    }
}

fn with_note(note: String) -> ResponseBody {
    ResponseBody { note: Some(note), ..ResponseBody::default() }
}
