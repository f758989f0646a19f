//! Creates a contact for a registrar from plain fields.

use super::CreateContact;
use crate::{ApiError, Context, Mutation, operation::Prepared, values::any_script};
use clap::Args;
use registry::{
    contact::{ContactData, IdentityKind, IdentityNumber, Phone, PostalInfo, PostalInfoType},
    verification::RegistrantKind,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Creates a contact for a registrar. It has no authInfo.
#[derive(Args, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AddContact {
    /// The contact's handle: 3 to 16 letters, digits and -._
    pub handle: String,
    /// The sponsoring registrar
    #[arg(long, value_name = "CLID")]
    pub registrar: String,
    /// The name of the person or the role
    #[arg(long)]
    pub name: String,
    /// The organization
    #[arg(long, value_name = "NAME")]
    pub org: Option<String>,
    /// Up to three lines of the street address
    #[serde(default)]
    #[arg(long, value_name = "LINE")]
    pub street: Vec<String>,
    /// The city
    #[arg(long)]
    pub city: String,
    /// The state or province
    #[arg(long)]
    pub state: Option<String>,
    /// The postal code
    #[arg(long, value_name = "CODE")]
    pub postal_code: Option<String>,
    /// The country, as two letters
    #[arg(long, value_name = "CC")]
    pub country: String,
    /// The e-mail address
    #[arg(long, value_name = "ADDRESS")]
    pub email: String,
    /// The phone number: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    pub phone: Option<String>,
    /// The fax number: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    pub fax: Option<String>,
    /// An identity number, for TLDs that ask for one: personal:NUMBER or business:NUMBER
    #[arg(long, value_name = "KIND:NUMBER")]
    pub identity: Option<String>,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

/// Prints no personal data.
impl fmt::Debug for AddContact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "AddContact({})", self.handle)
    }
}

impl Mutation for AddContact {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let given = |text: Option<String>| text.filter(|text| !text.is_empty());
        let phone = |text| {
            crate::registrar::phone(given(text), &self.country)
                .map(|number| Phone { number, extension: None })
        };

        // EPP allows only ASCII in the internationalized form of an address.
        let optional = [&self.org, &self.state, &self.postal_code].into_iter().flatten();
        let is_ascii =
            optional.chain([&self.name, &self.city]).chain(&self.street).all(|text| text.is_ascii());
        let postal = PostalInfo {
            kind: if is_ascii { PostalInfoType::Int } else { PostalInfoType::Loc },
            name: self.name,
            org: given(self.org),
            street: self.street,
            city: self.city,
            state: given(self.state),
            postal_code: given(self.postal_code),
            country: self.country.to_ascii_uppercase(),
        };

        let data = ContactData {
            postal: vec![postal],
            voice: phone(self.phone),
            fax: phone(self.fax),
            email: any_script::email(Some(self.email)).unwrap_or_default(),
            disclose: None,
            kind: RegistrantKind::default(),
            identity: self.identity.as_deref().map(parse_identity).transpose()?,
        };
        let create = CreateContact { handle: self.handle, data, sponsor: Some(self.registrar) };
        Ok(Prepared::with_reason(create.prepare(context).await?.command, self.reason))
    }
}

fn parse_identity(text: &str) -> Result<IdentityNumber, ApiError> {
    let invalid =
        || ApiError::bad_request("identity", "write an identity as personal:NUMBER or business:NUMBER");
    let (kind, number) = text.split_once(':').ok_or_else(invalid)?;
    Ok(IdentityNumber { kind: IdentityKind::parse(kind).ok_or_else(invalid)?, number: number.into() })
}
