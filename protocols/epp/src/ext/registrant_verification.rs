//! Our own extension `verify-0.1`: what a registrar has verified of a registrant, and the verification status. Its
//! schema is `schema/verify-0.1.xsd`. No client needs it, because the texts of the poll messages say everything.

use registry::{
    Backend, Freshness, RuleError, Timestamp,
    contact::{self, seal_reference},
    domain,
    domain::info::Visibility,
    verification::{
        Claim, ClaimState, Claims, Evidence, RegistrantKind, RegistrantState, VerificationMethod,
        state as state_of,
    },
};
use storage::{StorageError, View};

use crate::{
    request_kind::RequestKind,
    response::ResponseBody,
    session::{LoggedInClient, Session},
    shared_state::EppService,
    xml::{
        Element, Ns, SyntaxError, XmlWriter,
        simple_types::{collapse, enumeration},
    },
};
use registry::crypto::seal::SealError;

/// The content of `verify:holder`.
#[derive(Clone, Debug, Default)]
pub struct RegistrantExtension {
    pub kind: Option<RegistrantKind>,
    proofs: Vec<ParsedEvidence>,
}

/// A proof as the client sent it.
#[derive(Clone, Debug)]
struct ParsedEvidence {
    claims: Claims,
    method: VerificationMethod,
    means: String,
    at: Timestamp,
    reference: Option<String>,
}

/// The longest reference, in characters.
pub const REFERENCE_MAX: usize = 100;

/// Parses `verify:holder`.
pub fn parse(element: &Element<'_>) -> Result<RegistrantExtension, SyntaxError> {
    element.seq(|s| {
        let kinds = RegistrantKind::ALL.map(|kind| (kind.as_str(), kind));
        let kind =
            s.attr("kind").map(|kind| enumeration(element, "the attribute kind", &collapse(&kind), &kinds));
        Ok(RegistrantExtension { kind: kind.transpose()?, proofs: s.many("proof", 0..=4, proof)? })
    })
}

fn proof(element: &Element<'_>) -> Result<ParsedEvidence, SyntaxError> {
    element.empty(|s| {
        let claims = s.required_attr("claims")?;
        let known = Claim::ALL.map(|claim| (claim.as_str(), claim));
        let claims = claims.split_whitespace().map(|claim| enumeration(element, "a claim", claim, &known));
        let claims = claims.collect::<Result<Claims, _>>()?;
        let methods = VerificationMethod::ALL.map(|method| (method.as_str(), method));
        let method = enumeration(element, "the method", &collapse(&s.required_attr("method")?), &methods)?;
        let means = collapse(&s.required_attr("with")?).into_owned();
        let at = s.required_attr("at")?;
        let at = Timestamp::parse(&collapse(&at));
        let at = at.ok_or_else(|| {
            SyntaxError::schema(element, "'at' must be an instant, as 2027-03-01T09:12:00Z")
        })?;
        let reference = s.attr("ref").map(|text| collapse(&text).into_owned());
        if reference.as_ref().is_some_and(|text| text.chars().count() > REFERENCE_MAX) {
            return Err(SyntaxError::schema(
                element,
                format!("'ref' has more than {REFERENCE_MAX} characters"),
            ));
        }
        Ok(ParsedEvidence { claims, method, means, at, reference })
    })
}

impl RegistrantExtension {
    /// The proofs with their references sealed.
    pub fn proofs(
        &self,
        service: &EppService,
        repository: &str,
        handle: &str,
    ) -> Result<Vec<Evidence>, SealError> {
        let proof = |parsed: &ParsedEvidence| {
            let seal =
                |text: &String| seal_reference(&service.keys, repository, handle, random::bytes(), text);
            Ok(Evidence {
                claims: parsed.claims,
                method: parsed.method,
                means: parsed.means.as_str().into(),
                at: parsed.at,
                reference: parsed.reference.as_ref().map(seal).transpose()?,
            })
        };
        self.proofs.iter().map(proof).collect()
    }
}

/// Adds a registrant's verification status to a response or a poll message. `event`: what the message is about.
pub(crate) fn extend(
    state: RegistrantState,
    event: Option<&'static str>,
    response: ResponseBody,
) -> ResponseBody {
    response.with_extension(Ns::Verify, move |w| render(w, &state, event))
}

fn render(w: &mut XmlWriter, state: &RegistrantState, event: Option<&'static str>) {
    let mut attributes =
        vec![("xmlns:verify", Ns::Verify.uri()), ("id", &*state.handle), ("kind", state.kind.as_str())];
    attributes.extend(event.map(|event| ("event", event)));
    w.element("verify:state", &attributes, |w| {
        for (claim, is) in &state.claims {
            let since = if let ClaimState::Verified { since } = is { Some(since.to_string()) } else { None };
            let mut attributes = vec![("name", claim.as_str()), ("is", is.as_str())];
            attributes.extend(since.as_deref().map(|since| ("at", since)));
            w.empty("verify:claim", &attributes);
        }
        for case in &state.cases {
            let names = case.names.to_string();
            let hold = case.hold.to_string();
            let delete = case.delete.map(|at| at.to_string());
            let mut attributes = vec![("zone", case.tld.as_str()), ("names", &*names), ("hold", &*hold)];
            attributes.extend(delete.as_deref().map(|delete| ("delete", delete)));
            w.empty("verify:case", &attributes);
        }
    });
}

/// A contact's verification status, if the client announced the extension. The caller has checked its access.
pub(crate) fn contact_state(
    view: &View,
    client: &LoggedInClient,
    handle: &str,
) -> Result<Option<RegistrantState>, StorageError> {
    if !client.announced.contains(&Ns::Verify) {
        return Ok(None);
    }
    let found = contact::find_effective(view, handle)?;
    found.map(|(id, contact)| state_of(view, id, &contact)).transpose()
}

/// The same for the registrant of a domain, if the client may see that contact. A domain's authInfo does not open it.
pub(crate) fn registrant_state(
    view: &View,
    client: &LoggedInClient,
    handle: &str,
) -> Result<Option<RegistrantState>, RuleError> {
    if !client.announced.contains(&Ns::Verify) {
        return Ok(None);
    }
    let (id, contact, visibility) = contact::info::find(view, &client.actor(), handle)?;
    Ok((visibility == Visibility::Full).then(|| state_of(view, id, &contact)).transpose()?)
}

impl<B: Backend> Session<B> {
    /// Adds the registrant's verification status after a command to its response.
    pub(crate) async fn add_registrant_state(
        &self,
        command: RequestKind,
        object: &str,
        client: &LoggedInClient,
        response: ResponseBody,
    ) -> ResponseBody {
        let has_registrant = matches!(
            command,
            RequestKind::ContactCreate | RequestKind::ContactUpdate | RequestKind::DomainCreate
        );
        if !has_registrant || !client.announced.contains(&Ns::Verify) {
            return response;
        }
        // the command is done; a missing extension must not turn it into a failure
        let Ok(view) = self.backend.view(Freshness::Linearizable).await else { return response };
        let handle = match command {
            RequestKind::DomainCreate => registrant_handle(&view, object).ok().flatten(),
            _ => Some(object.to_owned()),
        };
        match handle.map(|handle| contact_state(&view, client, &handle)) {
            Some(Ok(Some(state))) => extend(state, None, response),
            _ => response,
        }
    }
}

/// The handle of a name's registrant.
fn registrant_handle(view: &View, name: &str) -> Result<Option<String>, RuleError> {
    let Ok(name) = registry::DomainName::parse(name) else { return Ok(None) };
    let domain = domain::find_effective(view, &name)?;
    domain.and_then(|domain| domain.registrant).map(|id| contact::handle_of(view, id)).transpose()
}
