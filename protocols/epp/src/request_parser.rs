//! Parses a frame: the root element, the command with its extensions, and the client's transaction identifier.
//!
//! This checks only the form. `dispatch` checks whether the client may use the command.

use crate::{
    command::{read::ReadCommand, write::WriteCommand},
    contact, domain,
    ext::{Extensions, UsedExtensions, fee, funds_balance},
    host,
    login::{self, LoginCommand},
    poll::{self, PollCommand},
    request_kind::RequestKind,
    response::result_code::ResultCode,
    xml::{
        Element, Ns, Seq, SyntaxError, XmlLimits, parse_document,
        simple_types::{collapse, enumeration, token},
    },
};
use registry::{billing::TokenHash, domain::TransferOp};

/// A parsed frame. If possible, the client's identifier is known even if the rest is refused.
#[derive(Debug)]
pub struct ParsedFrame {
    pub cltrid: Option<String>,
    pub request: Result<EppRequest, SyntaxError>,
}

#[derive(Debug)]
pub enum EppRequest {
    Hello,
    Command(Box<EppCommand>),
}

#[derive(Debug)]
pub struct EppCommand {
    pub body: CommandBody,
    pub extension: UsedExtensions,
}

/// What a command asks for. Texts are those of the client, except for white space.
#[derive(Debug)]
pub enum CommandBody {
    Login(Box<LoginCommand>),
    Logout,
    Poll(PollCommand),
    /// A command on an object that only reads.
    Read(Box<ReadCommand>),
    /// A command on an object that changes something.
    Write(Box<WriteCommand>),
    /// A command on objects from an unknown namespace.
    Foreign(Ns),
}

impl From<LoginCommand> for CommandBody {
    fn from(login: LoginCommand) -> CommandBody {
        CommandBody::Login(Box::new(login))
    }
}

impl From<ReadCommand> for CommandBody {
    fn from(read: ReadCommand) -> CommandBody {
        CommandBody::Read(Box::new(read))
    }
}

impl From<WriteCommand> for CommandBody {
    fn from(write: WriteCommand) -> CommandBody {
        CommandBody::Write(Box::new(write))
    }
}

impl CommandBody {
    pub fn kind(&self) -> RequestKind {
        match self {
            CommandBody::Login(_) => RequestKind::Login,
            CommandBody::Logout => RequestKind::Logout,
            CommandBody::Poll(PollCommand::Request) => RequestKind::PollRequest,
            CommandBody::Poll(PollCommand::Acknowledge { .. }) => RequestKind::PollAcknowledge,
            CommandBody::Read(read) => read.kind,
            CommandBody::Write(write) => write.kind,
            CommandBody::Foreign(_) => RequestKind::Foreign,
        }
    }

    /// The name or handle of the command's object. Empty if there is none, or several.
    pub(crate) fn object_name(&self) -> &str {
        match self {
            CommandBody::Read(read) => read.object_name(),
            CommandBody::Write(write) => write.object_name(),
            CommandBody::Login(_) | CommandBody::Logout | CommandBody::Poll(_) | CommandBody::Foreign(_) => {
                ""
            }
        }
    }

    pub fn object(&self) -> Option<Ns> {
        match self {
            CommandBody::Foreign(ns) => Some(ns.clone()),
            _ => self.kind().object(),
        }
    }
}

/// The length of `trIDStringType`.
const CLTRID_CHARS_MIN: usize = 3;
const CLTRID_CHARS_MAX: usize = 64;

/// The commands of RFC 5730.
const COMMAND_NAMES: [&str; 10] =
    ["check", "create", "delete", "info", "login", "logout", "poll", "renew", "transfer", "update"];

/// Parses a frame. A refusal is part of the result, because its response repeats the client's identifier too.
pub fn parse(frame: &[u8]) -> ParsedFrame {
    match parse_document(frame, &XmlLimits::default()) {
        Ok(root) => {
            let cltrid = root.child("command").and_then(find_cltrid);
            ParsedFrame { cltrid, request: request(&root) }
        }
        Err(syntax) => ParsedFrame { cltrid: recover_cltrid(frame), request: Err(syntax) },
    }
}

/// Parses `eppType`, of which a client may send `hello` and `command`.
fn request(root: &Element<'_>) -> Result<EppRequest, SyntaxError> {
    if !root.is(&Ns::Epp, "epp") {
        let reason = format!("the root must be 'epp' of the namespace {}", Ns::Epp.uri());
        return Err(SyntaxError::schema(root, reason));
    }
    check_command_is_known(root)?;

    root.seq(|s| match s.opt("hello", |_| Ok(EppRequest::Hello))? {
        Some(hello) => Ok(hello),
        None => s.one("command", command),
    })
}

/// Refuses unknown commands before the schema is checked: they get code 2000, whatever they contain.
fn check_command_is_known(root: &Element<'_>) -> Result<(), SyntaxError> {
    let Some(first) = root.children.first() else { return Ok(()) };

    // The schema allows these, but only a server sends the first two, and we support no protocol extension.
    if ["greeting", "response", "extension"].iter().any(|other| first.is(&Ns::Epp, other)) {
        return Err(SyntaxError::unknown_command(first));
    }
    if !first.is(&Ns::Epp, "command") {
        return Ok(());
    }

    // A command that is missing is not unknown. The check of the schema reports it.
    let Some(element) = first.children.first() else { return Ok(()) };
    let is_missing = element.ns == Ns::Epp && matches!(element.local, "extension" | "clTRID");
    let is_known = element.ns == Ns::Epp && COMMAND_NAMES.contains(&element.local);
    if is_missing || is_known {
        return Ok(());
    }
    Err(SyntaxError::unknown_command(element))
}

/// What a command contains besides its body.
struct CommandExtras<'e, 'f> {
    extensions: Extensions<'e, 'f>,
    cltrid: Option<String>,
}

/// Parses `commandType`.
fn command(element: &Element<'_>) -> Result<EppRequest, SyntaxError> {
    // These two follow the body in the frame, but the body's parser needs them.
    let extensions = Extensions::from_element(element.child("extension"))?;
    let mut extras = CommandExtras { extensions, cltrid: find_cltrid(element) };

    element.seq(|s| {
        let body = command_body(s, &mut extras)?;
        let extension = extras.extensions.finish()?;

        // Both were read above. This checks their position, and refuses an identifier that is not valid.
        s.opt("extension", |_| Ok(()))?;
        s.opt("clTRID", token(CLTRID_CHARS_MIN, CLTRID_CHARS_MAX))?;
        Ok(EppRequest::Command(Box::new(EppCommand { body, extension })))
    })
}

fn command_body(s: &mut Seq<'_, '_>, extras: &mut CommandExtras<'_, '_>) -> Result<CommandBody, SyntaxError> {
    let name = s.peek().map(|element| element.local);
    let known = name.and_then(|name| COMMAND_NAMES.into_iter().find(|known| *known == name));
    match known {
        Some("login") => s.one("login", |e| login::parse(e, &mut extras.extensions).map(CommandBody::from)),
        Some("logout") => s.one("logout", |_| Ok(CommandBody::Logout)),
        Some("poll") => s.one("poll", |e| poll::parse(e).map(CommandBody::Poll)),
        Some("transfer") => s.one("transfer", |e| transfer(e, extras)),
        Some(name) => s.one(name, |e| read_write(e, extras)),
        None => Err(s.expected("a command")),
    }
}

/// Parses `readWriteType`: one element from another namespace.
fn read_write(element: &Element<'_>, extras: &mut CommandExtras<'_, '_>) -> Result<CommandBody, SyntaxError> {
    element.seq(|s| object_command(object(element, s)?, extras))
}

/// Parses `transferType`: the same with the attribute `op`.
fn transfer(element: &Element<'_>, extras: &mut CommandExtras<'_, '_>) -> Result<CommandBody, SyntaxError> {
    element.seq(|s| {
        let op = enumeration(element, "the attribute op", &s.required_attr("op")?, &domain::transfer::OPS)?;
        let object = object(element, s)?;
        match &object.ns {
            Ns::Domain => match domain::transfer::parse(object, op)? {
                CommandBody::Write(write) if op == Some(TransferOp::Request) => {
                    with_terms(*write, "transfer", extras)
                }
                other => Ok(other),
            },
            Ns::Contact => contact::transfer::parse(object, op),
            _ => unsupported_object(object),
        }
    })
}

/// Returns the element inside a command such as `create`, whose namespace says which kind of object it is about.
fn object<'e, 'f>(element: &Element<'f>, s: &mut Seq<'e, 'f>) -> Result<&'e Element<'f>, SyntaxError> {
    let object = s.foreign().ok_or_else(|| s.expected("an object"))?;

    // DEVIATION: the schema would take any element of the namespace here.
    let is_known = matches!(object.ns, Ns::Domain | Ns::Host | Ns::Contact | Ns::Funds | Ns::Maintenance);
    if is_known && object.local != element.local {
        let reason = format!("'{}' must hold an element of the same name", element.local);
        return Err(SyntaxError::schema(object, reason));
    }
    Ok(object)
}

/// Selects the parser for each object and command.
fn object_command(
    object: &Element<'_>,
    extras: &mut CommandExtras<'_, '_>,
) -> Result<CommandBody, SyntaxError> {
    match (&object.ns, object.local) {
        (Ns::Domain, "check") => domain::check::parse(object, &mut extras.extensions).map(CommandBody::from),
        (Ns::Domain, "info") => domain_info(object, extras),
        (Ns::Domain, "create") => {
            let cltrid = extras.cltrid.as_deref();
            let write = domain::create::parse(object, &mut extras.extensions, cltrid)?;
            with_terms(write, "create", extras)
        }
        (Ns::Domain, "delete") => {
            domain::delete::parse(object, &mut extras.extensions, extras.cltrid.as_deref())
                .map(CommandBody::from)
        }
        (Ns::Domain, "renew") => with_terms(domain::renew::parse(object)?, "renew", extras),
        (Ns::Domain, "update") if crate::domain::sandbox::is_trigger(object) => {
            crate::domain::sandbox::parse(object)
        }
        (Ns::Domain, "update") => {
            with_terms(domain::update::parse(object, &mut extras.extensions)?, "update", extras)
        }
        (Ns::Host, "check") => host::check::parse(object).map(CommandBody::from),
        (Ns::Host, "info") => host::info::parse(object).map(CommandBody::from),
        (Ns::Host, "create") => host::create::parse(object).map(CommandBody::from),
        (Ns::Host, "delete") => host::delete::parse(object).map(CommandBody::from),
        (Ns::Host, "update") => host::update::parse(object).map(CommandBody::from),
        (Ns::Contact, "check") => contact::check::parse(object).map(CommandBody::from),
        (Ns::Contact, "info") => contact::info::parse(object).map(CommandBody::from),
        (Ns::Contact, "create") => {
            contact::create::parse(object, &mut extras.extensions).map(CommandBody::from)
        }
        (Ns::Contact, "delete") => contact::delete::parse(object).map(CommandBody::from),
        (Ns::Contact, "update") => {
            let cltrid = extras.cltrid.as_deref();
            contact::update::parse(object, &mut extras.extensions, cltrid).map(CommandBody::from)
        }
        (Ns::Maintenance, "info") => crate::maintenance::parse(object).map(CommandBody::from),
        (Ns::Funds, "info") => funds_balance::parse(object).map(CommandBody::from),
        _ => unsupported_object(object),
    }
}

/// Adds to a command what the client says about its price: the fee (RFC 8748) and the token (RFC 8495).
fn with_terms(
    mut write: WriteCommand,
    fee_element: &str,
    extras: &mut CommandExtras<'_, '_>,
) -> Result<CommandBody, SyntaxError> {
    write.terms.fee = extras.extensions.opt(Ns::Fee, fee_element, fee::fee_limit)?;
    if matches!(write.kind, RequestKind::DomainCreate | RequestKind::DomainTransfer) {
        let token = extras.extensions.opt(Ns::AllocationToken, "allocationToken", fee::allocation_token)?;
        write.terms.token = token.as_deref().map(TokenHash::new);
    }
    Ok(write.into())
}

/// Parses `domain:info`. It is denied if it asks for the allocation token, which nobody may read (RFC 8495 section
/// 3.1.2).
fn domain_info(object: &Element<'_>, extras: &mut CommandExtras<'_, '_>) -> Result<CommandBody, SyntaxError> {
    let asks_for_token =
        extras.extensions.opt(Ns::AllocationToken, "info", |e| e.empty(|_| Ok(())))?.is_some();
    let info = domain::info::parse(object, &mut extras.extensions)?;
    if asks_for_token {
        return Ok(info.denied(ResultCode::Authorization, "allocation tokens can't be retrieved").into());
    }
    Ok(info.into())
}

/// Handles elements that are not a command on a known object.
fn unsupported_object(object: &Element<'_>) -> Result<CommandBody, SyntaxError> {
    match &object.ns {
        Ns::Domain | Ns::Host | Ns::Contact | Ns::Maintenance => {
            Err(SyntaxError::schema(object, format!("these objects have no '{}'", object.local)))
        }
        foreign => Ok(CommandBody::Foreign(foreign.clone())),
    }
}

/// Returns the command's identifier, wherever it is in the command.
fn find_cltrid(command: &Element<'_>) -> Option<String> {
    token(CLTRID_CHARS_MIN, CLTRID_CHARS_MAX)(command.child("clTRID")?).ok()
}

/// Finds the identifier in a frame that is not valid XML: the text in the only `clTRID` element, if it is plain.
fn recover_cltrid(frame: &[u8]) -> Option<String> {
    let text = std::str::from_utf8(frame).ok()?;
    let (before, rest) = text.split_once("clTRID>")?;
    let (value, after) = rest.split_once("</")?;

    // The name must be that of a start tag, with at most a prefix before it. Only the end tag may repeat it.
    let prefix = before.rsplit('<').next()?;
    let is_start_tag = !prefix.contains(['/', '>', ' ']);
    let is_only_one = after.matches("clTRID>").count() == 1;
    if !is_start_tag || !is_only_one {
        return None;
    }

    // Without a parser, we can't tell what markup or a reference stands for.
    let has_markup = value.contains(['<', '>', '&']);
    let has_control = value.chars().any(|c| c.is_control() && !c.is_whitespace());
    if has_markup || has_control {
        return None;
    }

    let value = collapse(value);
    if !(CLTRID_CHARS_MIN..=CLTRID_CHARS_MAX).contains(&value.chars().count()) {
        return None;
    }
    Some(value.into_owned())
}
