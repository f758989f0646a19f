//! `check` for domains, hosts and contacts (RFC 5731, 5732 and 5733, section 3.1.1).

use registry::{Refusal, Stop};

use crate::denial::{Denial, Trouble};
use crate::pieces::in_pieces;
use crate::read::{Read, Scene};
use crate::response::Answer;
use crate::result::ResultCode;
use crate::subject::Subject;
use crate::xml::{Ns, Writer};

/// The XML names for a kind of object.
pub(crate) struct Kind {
    /// Such as `domain:check`.
    pub verb: &'static str,
    pub ns: Ns,
    /// The namespace prefix.
    pub prefix: &'static str,
    /// The element with the object's name.
    pub name: &'static str,
}

/// Returns why an object can't be created, or `None` if it can.
type Availability = fn(&Scene<'_>, &str) -> Result<Option<Refusal>, Stop>;

struct Checked {
    /// The name exactly as in the command.
    name: String,
    /// Why it is not available. `None` if it is.
    taken: Option<&'static str>,
}

pub(crate) fn of(kind: Kind, names: Vec<String>, availability: Availability) -> Read {
    let subject = Subject::new(kind.ns.clone(), names.first().cloned().unwrap_or_default());
    Read::long(kind.verb, subject, move |scene| Box::pin(look(scene, kind, names, availability)))
}

pub(crate) async fn look(
    scene: &Scene<'_>,
    kind: Kind,
    names: Vec<String>,
    availability: impl Fn(&Scene<'_>, &str) -> Result<Option<Refusal>, Stop> + Send + Sync,
) -> Result<Answer, Trouble> {
    let most = scene.site.limits.checks_max;
    if names.len() > most {
        let reason = format!("at most {most} objects can be checked in one command");
        return Err(Denial::new(ResultCode::ParameterPolicy, reason).into());
    }
    let line = |name: String| {
        let taken = availability(scene, &name)?.map(|refusal| short_reason(&refusal));
        Ok::<_, Stop>(Checked { name, taken })
    };
    let lines = in_pieces(names, line).await?;
    Ok(Answer::with(move |w| render(w, &kind, &lines)))
}

/// Writes `chkDataType`.
fn render(w: &mut Writer, kind: &Kind, lines: &[Checked]) {
    let tag = |local: &str| format!("{}:{local}", kind.prefix);
    let (line, name, reason) = (tag("cd"), tag(kind.name), tag("reason"));
    w.element(&tag("chkData"), &[(&format!("xmlns:{}", kind.prefix), kind.ns.uri())], |w| {
        for checked in lines {
            w.element(&line, &[], |w| {
                let is_free = if checked.taken.is_none() { "1" } else { "0" };
                w.leaf_with(&name, &[("avail", is_free)], &checked.name);
                if let Some(why) = checked.taken {
                    w.leaf(&reason, why);
                }
            });
        }
    });
}

/// Returns a short reason: `reasonType` allows only 32 characters.
fn short_reason(refusal: &Refusal) -> &'static str {
    match refusal {
        Refusal::Exists { .. } => "In use",
        Refusal::Reserved { .. } => "Reserved",
        Refusal::Blocked { .. } => "Blocked",
        Refusal::NameSyntax { .. } => "Invalid name",
        Refusal::NotServed { .. } => "Not in a zone served here",
        Refusal::NotRegistrable { .. } => "Not one label below a zone",
        Refusal::ReservedHyphens { .. } => "Hyphens in position 3 and 4",
        Refusal::FakeALabel { .. } => "Invalid A-label",
        Refusal::IdnUnsupported { .. } => "No IDN in this zone",
        Refusal::FeeRequired { .. } => "Premium: ask with fee extension",
        Refusal::NotForSale { .. } => "Not for sale",
        Refusal::NoAccount { .. } => "No account for this zone",
        Refusal::NotAdmitted { .. } => "Not admitted to this zone",
        Refusal::PhaseClosed { .. } => "Not open yet",
        Refusal::TokenWrong => "Not with this token",
        Refusal::HandleSyntax { .. } => "Invalid identifier",
        Refusal::HostNotAllowed { .. } => "Not allowed as a host",
        Refusal::NotSponsor { .. } => "Superordinate is another's",
        Refusal::TooManySubordinates { .. } => "Too many hosts below the domain",
        _ => "Not available",
    }
}
