//! The four forms of `launch:create` (RFC 8334 section 3.3), and the verification of a mark before it is proposed.

use registry::{
    Backend, Command, Refusal, Timestamp,
    clearinghouse::{TmchList, authority},
    crypto::document::Document,
    launch::{ClaimsNotice, LaunchCreate, LaunchObject, PhaseName, SignedMark},
};
use tmch::signed_mark::{self, SignedMarkError, VerifiedMark};

use super::{TOKEN_CHARS_MAX, phase, write_phase};
use crate::{
    error::{EppError, from_rule_error, from_seal_error},
    response::{ResponseBody, result_code::ResultCode},
    session::Session,
    shared_state::EppService,
    xml::{
        Element, ErrorValue, Ns, Seq, SyntaxError, date_time,
        simple_types::{check_length, collapse, enumeration},
    },
};

/// The content of `launch:create`.
pub struct CreateForm {
    phase: PhaseName,
    object: Option<LaunchObject>,
    /// The Base64 of each mark. `None` stands for one in another form.
    marks: Vec<Option<String>>,
    notices: Vec<ClaimsNotice>,
}

/// Parses `createType`.
pub fn parse(element: &Element<'_>) -> Result<CreateForm, SyntaxError> {
    const OBJECTS: [(&str, LaunchObject); 2] =
        [("application", LaunchObject::Application), ("registration", LaunchObject::Registration)];
    element.seq(|s| {
        let object = s.attr("type").map(|word| enumeration(element, "the attribute type", &word, &OBJECTS));
        Ok(CreateForm {
            object: object.transpose()?,
            phase: s.one("phase", phase)?,
            marks: marks(s)?,
            notices: s.many("notice", 0..=usize::MAX, notice)?,
        })
    })
}

fn marks(s: &mut Seq<'_, '_>) -> Result<Vec<Option<String>>, SyntaxError> {
    let mut marks = s.many("codeMark", 0..=usize::MAX, |_| Ok(None))?;
    while let Some(mark) = s.foreign() {
        marks.push(match (&mark.ns, mark.local) {
            (Ns::SignedMark, "signedMark") => None,
            (Ns::SignedMark, "encodedSignedMark") => mark.leaf(|s, text| {
                let is_base64 = s.attr("encoding").is_none_or(|name| name.eq_ignore_ascii_case("base64"));
                Ok(is_base64.then(|| text.to_owned()))
            })?,
            _ => return Err(SyntaxError::schema(mark, "'create' holds an element that is no signed mark")),
        });
    }
    Ok(marks)
}

/// Parses `createNoticeType`.
fn notice(element: &Element<'_>) -> Result<ClaimsNotice, SyntaxError> {
    element.seq(|s| {
        let (id, validator) = s.one("noticeID", notice_id)?;
        Ok(ClaimsNotice {
            id,
            validator,
            not_after: s.one("notAfter", time)?,
            accepted: s.one("acceptedDate", time)?,
        })
    })
}

/// Parses `noticeIDType`: the identifier and its validator.
fn notice_id(element: &Element<'_>) -> Result<(String, Option<String>), SyntaxError> {
    let bounded = |text: &str| check_length(element, text.to_owned(), 1, TOKEN_CHARS_MAX);
    element.leaf(|s, text| {
        let validator = s.attr("validatorID").as_deref().map(bounded).transpose()?;
        Ok((bounded(&collapse(text))?, validator))
    })
}

/// Parses `dateTime`. A time without a zone is in UTC, like all times of EPP.
fn time(element: &Element<'_>) -> Result<Timestamp, SyntaxError> {
    element.leaf(|_, text| {
        date_time(element, text)?;
        let text = collapse(text);
        let time = Timestamp::parse(&text).or_else(|| Timestamp::parse(&format!("{text}Z")));
        // DEVIATION: the schema also allows 24:00:00, and more than nine decimals.
        time.ok_or_else(|| SyntaxError::schema(element, "write the time as 2026-12-31T12:00:00Z"))
    })
}

impl CreateForm {
    /// Refuses what the schema allows, but the Clearinghouse doesn't issue.
    fn ensure_supported(&self) -> Result<(), EppError> {
        let reason = if !matches!(self.marks.as_slice(), [] | [Some(_)]) {
            "send one mark, as smd:encodedSignedMark in Base64"
        } else if self.notices.len() > 1 {
            "send one claims notice, that of the Trademark Clearinghouse"
        } else {
            return Ok(());
        };
        Err(EppError::new(ResultCode::ParameterPolicy, reason).with_value(ErrorValue::new(
            Ns::Launch,
            "create",
            "",
        )))
    }
}

impl<B: Backend> Session<B> {
    /// Adds the extension to a create. Of a mark, only verified facts enter the command.
    pub(crate) async fn attach_launch(
        &self,
        command: &mut Command,
        mut form: CreateForm,
    ) -> Result<(), EppError> {
        form.ensure_supported()?;
        let mark = match form.marks.pop().flatten() {
            Some(encoded) => Some(verify_mark(&self.service, self.view().await?, encoded).await?),
            None => None,
        };
        if let Command::DomainCreate(create) = command {
            let notice = form.notices.pop();
            let launch = LaunchCreate { phase: Some(form.phase), object: form.object, mark, notice };
            create.options.launch = Some(Box::new(launch));
        }
        Ok(())
    }
}

/// Verifies the signature of a mark, and seals its content.
///
/// # Errors
/// The mark is malformed or not signed by a validator, or the Clearinghouse's CA is not loaded.
pub async fn verify_mark(
    service: &EppService,
    view: storage::View,
    encoded: String,
) -> Result<SignedMark, EppError> {
    let repository = service.cache.repository(&view).map_err(from_rule_error)?;
    let ca = authority(&view).map_err(|error| from_rule_error(error.into()))?;
    drop(view);
    // Without the CA there is no CRL either.
    let ca = ca.ok_or_else(|| EppError::refused(&Refusal::TmchListMissing { list: TmchList::Crl }))?;

    let verified = net::blocking(move || signed_mark::verify(&encoded, &ca)).await;
    let verified = verified.map_err(|_| {
        EppError::new(ResultCode::Failed, "the mark could not be verified; nothing was changed")
    })?;
    let VerifiedMark { id, labels, not_before, not_after, certificate, mark_xml } =
        verified.map_err(mark_refused)?;

    let keys = service.keys.for_repository(&repository.name);
    let document_id = random::u64();
    let document = Document::seal(keys, document_id, random::bytes(), &mark_xml);
    let document = document.map_err(|error| from_seal_error(&error))?;
    Ok(SignedMark { id, labels, not_before, not_after, certificate, document })
}

fn mark_refused(error: SignedMarkError) -> EppError {
    let refused = if error.is_malformed() {
        EppError::new(ResultCode::ParameterSyntax, error.to_string())
    } else {
        // Counted and logged like the marks that the rule refuses.
        EppError {
            refusal: Some("mark_invalid"),
            ..EppError::new(ResultCode::ParameterPolicy, error.to_string())
        }
    };
    refused.with_value(ErrorValue::new(Ns::SignedMark, "encodedSignedMark", ""))
}

/// Adds `launch:creData` to the response to an application.
pub fn extend(phase: PhaseName, id: u64, response: ResponseBody) -> ResponseBody {
    response.with_extension(Ns::Launch, move |w| {
        w.element("launch:creData", &[("xmlns:launch", Ns::Launch.uri())], |w| {
            write_phase(w, &phase);
            w.plain("launch:applicationID", id);
        });
    })
}
