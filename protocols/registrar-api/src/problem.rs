//! Errors, as problem documents (RFC 9457).

use axum::http::StatusCode;
use operations::{ApiError, api_error::ApiErrorKind};
use registry::{
    Refusal, RuleError, SvTrid, Unavailable, contact::ContactDataError, crypto::seal::SealError,
    types::value_limits::ValueField,
};
use schemars::JsonSchema;
use serde::Serialize;
use std::fmt;
use storage::StorageError;

pub(crate) const MEDIA_TYPE: &str = "application/problem+json";

#[derive(Clone, Debug)]
pub(crate) struct Problem {
    pub status: u16,
    pub epp_code: u16,
    pub code: String,
    pub detail: String,
    pub field: Option<String>,
    /// Whether a rule wrote `detail`. Only then is it free of personal data.
    pub is_refusal: bool,
    /// For `Retry-After`, if the status has it.
    pub retry_after_s: u32,
}

/// Why a request failed (RFC 9457).
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Problem")]
pub(crate) struct ProblemDocument {
    /// The name of the HTTP status.
    title: &'static str,
    status: u16,
    /// What was wrong, and what to do. The wording may change.
    detail: String,
    /// A stable word for programs, such as `no_funds`.
    code: String,
    /// The result code of RFC 5730.
    epp_code: u16,
    /// The member, query parameter or header at fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    field: Option<String>,
    /// The server's identifier of the request. Quote it when you ask for support.
    svtrid: String,
}

impl Problem {
    pub fn new(epp_code: u16, code: &str, detail: impl Into<String>) -> Problem {
        let status = http_status(epp_code);
        Problem {
            status,
            epp_code,
            code: code.to_owned(),
            detail: detail.into(),
            field: None,
            is_refusal: false,
            retry_after_s: 1,
        }
    }

    pub fn invalid(field: &str, detail: impl Into<String>) -> Problem {
        Problem::new(2005, "invalid_request", detail).at(field)
    }

    pub fn not_found(detail: impl Into<String>) -> Problem {
        Problem::new(2303, "not_found", detail)
    }

    pub fn superseded() -> Problem {
        Problem::new(2400, "superseded", "the object changed meanwhile; nothing was done, try again")
    }

    /// The handler panicked, perhaps after its write.
    pub fn interrupted() -> Problem {
        let detail = "the request was interrupted; repeat it only with the same Idempotency-Key";
        Problem::new(2500, "unknown_outcome", detail)
    }

    /// The cause goes to the node's log, not to the client.
    pub fn internal(cause: &dyn fmt::Display) -> Problem {
        tracing::error!(%cause, "a request of the registrar API failed");
        Problem::new(2400, "internal", "this node hit an internal error; nothing was done, try another node")
    }

    pub fn at(self, field: &str) -> Problem {
        Problem { field: Some(field.to_owned()), ..self }
    }

    /// For what only HTTP has a status for.
    pub fn with_status(self, status: u16) -> Problem {
        Problem { status, ..self }
    }

    pub fn into_document(self, svtrid: SvTrid) -> ProblemDocument {
        let Problem { status, epp_code, code, detail, field, .. } = self;
        let title = StatusCode::from_u16(status)
            .ok()
            .and_then(|status| status.canonical_reason())
            .unwrap_or_default();
        ProblemDocument { title, status, detail, code, epp_code, field, svtrid: svtrid.to_string() }
    }
}

fn http_status(epp_code: u16) -> u16 {
    match epp_code {
        2200 | 2501 => 401,
        2104 => 402,
        2201 | 2202 => 403,
        2303 => 404,
        2002 | 2105 | 2106 | 2300..=2302 | 2304 | 2305 => 409,
        2306 | 2308 => 422,
        2502 => 429,
        2400 => 503,
        2500 => 504,
        _ => 400,
    }
}

impl From<Refusal> for Problem {
    fn from(refusal: Refusal) -> Problem {
        // The registry's own sentences for these name EPP extensions.
        let detail = match &refusal {
            Refusal::FeeRequired { name, total } => {
                format!("{name} costs {total}: accept this price with max_price")
            }
            Refusal::FeeTooLow { given, total } => format!("the price is {total}, but max_price is {given}"),
            Refusal::ApplicationRequired { phase } => {
                format!("the phase {phase} takes only applications; send one over EPP")
            }
            Refusal::MarkRequired { name } => format!("{name} needs a signed_mark during sunrise"),
            Refusal::HostAttributesUnsupported => {
                "glue can't create hosts here; once the domain is registered, create them, and add them to name_servers".to_owned()
            }
            other => other.to_string(),
        };
        let field = field_of(&refusal).map(str::to_owned);
        Problem { field, is_refusal: true, ..Problem::new(refusal.code(), refusal.reason(), detail) }
    }
}

/// The member that a refusal is about.
fn field_of(refusal: &Refusal) -> Option<&'static str> {
    if let Some(field) = refusal.element().and_then(|(element, _)| field_of_element(element)) {
        return Some(field);
    }
    Some(match refusal {
        Refusal::NameSyntax { .. }
        | Refusal::NotServed { .. }
        | Refusal::NotRegistrable { .. }
        | Refusal::ReservedHyphens { .. }
        | Refusal::FakeALabel { .. }
        | Refusal::IdnUnsupported { .. }
        | Refusal::IdnaInvalid { .. }
        | Refusal::IdnRequired { .. }
        | Refusal::NotInIdnTable { .. }
        | Refusal::VariantBlocked { .. }
        | Refusal::LabelLength { .. }
        | Refusal::Reserved { .. }
        | Refusal::Blocked { .. } => "name",
        Refusal::HandleSyntax { .. } => "id",
        Refusal::RegistrantRequired => "registrant",
        Refusal::ContactRequired { .. } => "contacts",
        Refusal::TooFewHosts { .. } => "name_servers",
        Refusal::AuthInfoWrong | Refusal::AuthInfoMissing | Refusal::AuthInfoWeak { .. } => "auth_info",
        Refusal::FeeRequired { .. } => "max_price",
        Refusal::TokenWrong => "allocation_token",
        Refusal::ContactInvalid { fault } => return field_of_contact_error(*fault),
        Refusal::ValueInvalid { field, .. } => return field_of_value(*field),
        Refusal::NoticeRequired { .. } | Refusal::NoticeSyntax | Refusal::NoticeInvalid { .. } => {
            "claims_notice"
        }
        Refusal::MarkRequired { .. } | Refusal::MarkInvalid { .. } => "signed_mark",
        _ => return None,
    })
}

fn field_of_element(element: &str) -> Option<&'static str> {
    Some(match element.split(':').next()? {
        "addr" => "addresses",
        "authInfo" => "auth_info",
        "contact" => "contacts",
        "curExpDate" => "current_expiry",
        "fee" => "max_price",
        "hostAttr" => "glue",
        "hostName" | "hostObj" => "name_servers",
        "idn" => "idn_table",
        "period" => "years",
        "registrant" => "registrant",
        "rgp" => "report",
        "secDNS" => "dnssec",
        "status" => "statuses",
        "verify" => "evidence",
        _ => return None,
    })
}

fn field_of_contact_error(error: ContactDataError) -> Option<&'static str> {
    Some(match error {
        ContactDataError::NameEmpty => "name",
        ContactDataError::CityEmpty => "city",
        ContactDataError::Country => "country",
        ContactDataError::VoiceSyntax => "phone",
        ContactDataError::FaxSyntax => "fax",
        ContactDataError::EmailSyntax => "email",
        ContactDataError::DiscloseEmpty => "disclose",
        ContactDataError::IdentitySyntax => "identity",
        _ => return None,
    })
}

fn field_of_value(field: ValueField) -> Option<&'static str> {
    Some(match field {
        ValueField::Name => "name",
        ValueField::Organization => "organization",
        ValueField::Street => "street",
        ValueField::City => "city",
        ValueField::State => "state",
        ValueField::PostalCode => "postal_code",
        ValueField::Phone | ValueField::PhoneExtension => "phone",
        ValueField::Fax | ValueField::FaxExtension => "fax",
        ValueField::IdentityNumber => "identity",
        ValueField::Url => "url",
        _ => return None,
    })
}

impl From<RuleError> for Problem {
    fn from(error: RuleError) -> Problem {
        match error {
            RuleError::Refused(refusal) => refusal.into(),
            RuleError::Superseded | RuleError::Overdue(_) => Problem::superseded(),
            RuleError::Storage(error) => error.into(),
        }
    }
}

impl From<StorageError> for Problem {
    fn from(error: StorageError) -> Problem {
        Problem::internal(&error)
    }
}

impl From<SealError> for Problem {
    fn from(error: SealError) -> Problem {
        Problem::internal(&error)
    }
}

impl From<Unavailable> for Problem {
    fn from(cause: Unavailable) -> Problem {
        match cause {
            Unavailable::Unknown { .. } => {
                let detail = "the outcome is unknown; repeat the request only with the same Idempotency-Key";
                Problem::new(2500, "unknown_outcome", detail)
            }
            Unavailable::Storage(reason) => Problem::internal(&reason),
            Unavailable::OverBudget { retry_after_s } => {
                Problem { retry_after_s, ..Problem::new(2502, "rate_limited", cause.to_string()) }
            }
            Unavailable::NoLeader | Unavailable::Busy | Unavailable::RestoreHold => {
                Problem::new(2400, "unavailable", cause.to_string())
            }
            _ => Problem::new(
                2400,
                "unavailable",
                "this node accepts no writes at the moment; try again, or use another node",
            ),
        }
    }
}

impl From<ApiError> for Problem {
    fn from(error: ApiError) -> Problem {
        if let Some(refusal) = error.refusal {
            return (*refusal).into();
        }
        let epp_code = match error.kind {
            ApiErrorKind::BadRequest => 2005,
            ApiErrorKind::Forbidden | ApiErrorKind::Waiting => 2201,
            ApiErrorKind::Refused => 2306,
            ApiErrorKind::Unavailable => 2400,
            ApiErrorKind::Unknown => 2500,
            ApiErrorKind::Internal => return Problem::internal(&error.message),
        };
        Problem::new(epp_code, &error.reason, error.message)
    }
}
