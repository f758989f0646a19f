//! Our own extension `verify-0.1`: what a registrar has verified of a holder, and how the holder stands. Its schema is
//! `schema/verify-0.1.xsd`. No client needs it, because the texts of the messages say everything.

use registry::contact::{self, seal_reference};
use registry::domain::info::Standing;
use registry::verification::{
    Claim, ClaimState, Claims, HolderKind, HolderState, Method, Proof, state as state_of,
};
use registry::{Backend, Freshness, Stop, Timestamp, domain};
use storage::{Fault, View};

use crate::response::Answer;
use crate::session::{Client, Session};
use crate::site::Site;
use crate::xml::types::{collapse, word};
use crate::xml::{El, Ns, Syntax, Writer};
use registry::seal::SealFault;

/// The content of `verify:holder`.
#[derive(Clone, Debug, Default)]
pub struct Holder {
    pub kind: Option<HolderKind>,
    proofs: Vec<ParsedProof>,
}

/// A proof as the client sent it.
#[derive(Clone, Debug)]
struct ParsedProof {
    claims: Claims,
    method: Method,
    means: String,
    at: Timestamp,
    reference: Option<String>,
}

/// The longest reference, in characters.
const REFERENCE_MAX: usize = 100;

/// Parses `verify:holder`.
pub fn holder(element: &El<'_>) -> Result<Holder, Syntax> {
    element.seq(|s| {
        let kinds = HolderKind::ALL.map(|kind| (kind.word(), kind));
        let kind = s.attr("kind").map(|kind| word(element, "the attribute kind", &collapse(&kind), &kinds));
        Ok(Holder { kind: kind.transpose()?, proofs: s.many("proof", 0..=4, proof)? })
    })
}

fn proof(element: &El<'_>) -> Result<ParsedProof, Syntax> {
    element.empty(|s| {
        let claims = s.required_attr("claims")?;
        let known = Claim::ALL.map(|claim| (claim.word(), claim));
        let claims = claims.split_whitespace().map(|claim| word(element, "a claim", claim, &known));
        let claims = claims.collect::<Result<Claims, _>>()?;
        let methods = Method::ALL.map(|method| (method.word(), method));
        let method = word(element, "the method", &collapse(&s.required_attr("method")?), &methods)?;
        let means = collapse(&s.required_attr("with")?).into_owned();
        let at = s.required_attr("at")?;
        let at = Timestamp::parse(&collapse(&at));
        let at =
            at.ok_or_else(|| Syntax::schema(element, "'at' must be an instant, as 2027-03-01T09:12:00Z"))?;
        let reference = s.attr("ref").map(|text| collapse(&text).into_owned());
        if reference.as_ref().is_some_and(|text| text.chars().count() > REFERENCE_MAX) {
            return Err(Syntax::schema(element, format!("'ref' has more than {REFERENCE_MAX} characters")));
        }
        Ok(ParsedProof { claims, method, means, at, reference })
    })
}

impl Holder {
    /// The proofs with their references sealed.
    pub fn proofs(&self, site: &Site, repository: &str, handle: &str) -> Result<Vec<Proof>, SealFault> {
        let proof = |parsed: &ParsedProof| {
            let seal = |text: &String| seal_reference(&site.keys, repository, handle, site.draw(), text);
            Ok(Proof {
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

/// Adds how a holder stands to an answer or a message. `event`: what the message is about.
pub(crate) fn tell(state: HolderState, event: Option<&'static str>, answer: Answer) -> Answer {
    answer.extended(Ns::Verify, move |w| render(w, &state, event))
}

fn render(w: &mut Writer, state: &HolderState, event: Option<&'static str>) {
    let mut attributes =
        vec![("xmlns:verify", Ns::Verify.uri()), ("id", &*state.handle), ("kind", state.kind.word())];
    attributes.extend(event.map(|event| ("event", event)));
    w.element("verify:state", &attributes, |w| {
        for (claim, is) in &state.claims {
            let since = if let ClaimState::Verified { since } = is { Some(since.to_string()) } else { None };
            let mut attributes = vec![("name", claim.word()), ("is", is.word())];
            attributes.extend(since.as_deref().map(|since| ("at", since)));
            w.empty("verify:claim", &attributes);
        }
        for case in &state.cases {
            let (names, hold) = (case.names.to_string(), case.hold.to_string());
            let delete = case.delete.map(|at| at.to_string());
            let mut attributes = vec![("zone", case.zone.as_str()), ("names", &*names), ("hold", &*hold)];
            attributes.extend(delete.as_deref().map(|delete| ("delete", delete)));
            w.empty("verify:case", &attributes);
        }
    });
}

/// How a contact stands, if the client knows the extension. The caller has checked that it may see the contact.
pub(crate) fn of_contact(view: &View, client: &Client, handle: &str) -> Result<Option<HolderState>, Fault> {
    if !client.announced.contains(&Ns::Verify) {
        return Ok(None);
    }
    let found = contact::settled(view, handle)?;
    found.map(|(id, contact)| state_of(view, id, &contact)).transpose()
}

/// The same for the holder of a domain, if the client may see that contact. A domain's authInfo does not open it.
pub(crate) fn of_registrant(view: &View, client: &Client, handle: &str) -> Result<Option<HolderState>, Stop> {
    if !client.announced.contains(&Ns::Verify) {
        return Ok(None);
    }
    let (id, contact, standing) = contact::info::find(view, &client.actor(), handle)?;
    Ok((standing == Standing::Full).then(|| state_of(view, id, &contact)).transpose()?)
}

impl<B: Backend> Session<B> {
    /// Adds to the answer of a command how the holder stands after it.
    pub(crate) async fn tell_holder(
        &self,
        command: &'static str,
        object: &str,
        client: &Client,
        answer: Answer,
    ) -> Answer {
        let has_holder = matches!(command, "contact:create" | "contact:update" | "domain:create");
        if !has_holder || !client.announced.contains(&Ns::Verify) {
            return answer;
        }
        // the command is done; a missing extension must not turn it into a failure
        let Ok(view) = self.backend.view(Freshness::Linearizable).await else { return answer };
        let handle = match command {
            "domain:create" => holder_of(&view, object).ok().flatten(),
            _ => Some(object.to_owned()),
        };
        match handle.map(|handle| of_contact(&view, client, &handle)) {
            Some(Ok(Some(state))) => tell(state, None, answer),
            _ => answer,
        }
    }
}

/// The handle of a name's holder.
fn holder_of(view: &View, name: &str) -> Result<Option<String>, Stop> {
    let Ok(name) = registry::DomainName::parse(name) else { return Ok(None) };
    let domain = domain::settled(view, &name)?;
    domain.and_then(|domain| domain.registrant).map(|id| contact::handle_of(view, id)).transpose()
}
