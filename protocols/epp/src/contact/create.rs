//! `contact:create` (RFC 5733 section 3.2.1).

use registry::{
    Command, Refusal, Reply, Timestamp,
    contact::{ContactCreate, ContactData, PreparedContact},
    repository::Repository,
    types::value_limits::ValueField,
};

use super::{disclose, handle, phone, postal};
use crate::{
    authinfo,
    command::write::WriteCommand,
    error::{CommandError, EppError},
    ext::{Extensions, identica, registrant_verification},
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    session::LoggedInClient,
    shared_state::EppService,
    xml::{
        Element, ErrorValue, Ns, SyntaxError, XmlWriter,
        simple_types::{check_length, collapse},
    },
};

/// Parses `createType`.
pub fn parse(
    element: &Element<'_>,
    extensions: &mut Extensions<'_, '_>,
) -> Result<WriteCommand, SyntaxError> {
    let extension = extensions.opt(Ns::Verify, "holder", registrant_verification::parse)?.unwrap_or_default();
    let identity = extensions.opt(Ns::Identica, "create", identica::parse)?.flatten();

    element.seq(|s| {
        let handle = s.one("id", handle)?;
        let postal = s.many("postalInfo", 1..=2, postal)?;
        let voice = s.opt("voice", phone)?;
        // The schema allows an empty number. For a fax it means that there is none.
        let fax = s.opt("fax", phone)?.filter(|fax| !fax.number.is_empty());
        let email = s.one("email", email)?;
        let authinfo = s.one("authInfo", authinfo::element::parse)?;
        let disclose = s.opt("disclose", disclose)?;

        let data = ContactData {
            postal,
            voice,
            fax,
            email,
            disclose,
            kind: extension.kind.unwrap_or_default(),
            identity,
        };

        let subject = CommandSubject::contact(handle.clone(), data.clone());
        let build = move |service: &EppService, client: &LoggedInClient, repository: &Repository| {
            let authinfo = authinfo.hashed(service)?;
            ensure_within_limits(&data, None)?;
            let prepared = PreparedContact::new(&service.keys, repository, &handle, random::bytes(), &data)?;
            let proofs = extension.proofs(service, &client.repository, &handle)?;
            let create = ContactCreate { proofs, ..ContactCreate::new(handle, prepared, authinfo) };
            Ok(Command::ContactCreate(Box::new(create)))
        };

        Ok(WriteCommand::validated(RequestKind::ContactCreate, subject, build, response))
    })
}

/// Parses `minTokenType`: any text that is not empty.
pub(super) fn email(element: &Element<'_>) -> Result<String, SyntaxError> {
    element.leaf(|_, text| check_length(element, collapse(text).into_owned(), 1, usize::MAX))
}

/// Applies the registry's limits. The schema has checked all but those of phone extensions, whose error shows the number.
pub(super) fn ensure_within_limits(
    data: &ContactData,
    stored: Option<&ContactData>,
) -> Result<(), CommandError> {
    let Err(refusal) = data.ensure_within_limits(stored) else { return Ok(()) };
    let (element, phone) = match &refusal {
        Refusal::ValueInvalid { field: ValueField::PhoneExtension, .. } => ("voice", &data.voice),
        Refusal::ValueInvalid { field: ValueField::FaxExtension, .. } => ("fax", &data.fax),
        _ => return Err(refusal.into()),
    };
    let number = phone.as_ref().map_or("", |phone| phone.number.as_str());
    Err(EppError::refused(&refusal).with_value(ErrorValue::new(Ns::Contact, element, number)).into())
}

fn response(reply: Reply) -> ResponseBody {
    match reply {
        Reply::ContactCreated { handle, created, weak_authinfo } => authinfo::element::note_dropped(
            ResponseBody::with_data(move |w| render(w, &handle, created)),
            weak_authinfo,
        ),
        _ => ResponseBody::default(),
    }
}

/// Writes `creDataType`.
fn render(w: &mut XmlWriter, handle: &str, created: Timestamp) {
    w.element("contact:creData", &[("xmlns:contact", Ns::Contact.uri())], |w| {
        w.leaf("contact:id", handle);
        w.plain("contact:crDate", created);
    });
}
