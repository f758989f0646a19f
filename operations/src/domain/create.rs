//! Registers a domain for a registrar.

use super::{
    ContactLink, DsRecord,
    input::{contact_links, fee_terms, parse_dnssec, parse_name_servers},
    panel_only_actions::hash_authinfo,
};
use crate::{
    ApiError, Context, Mutation,
    operation::{MutationReply, Prepared, SubmittedCommand},
    values::{DateTime, Secret},
};
use clap::Args;
use registry::{
    Command, Reply,
    domain::{self, Period, PeriodUnit},
    idn::IdnChoice,
    launch::{self, ClaimsNotice, LaunchCreate, LaunchObject},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Registers a domain for a registrar. The name may be reserved.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateDomain {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long = "registrar", value_name = "CLID")]
    pub sponsor: String,
    /// For how many years, 1 to 10 [default: 1]
    #[serde(default)]
    #[arg(long, value_name = "N")]
    pub years: Option<u16>,
    /// The registrant, by contact handle
    #[serde(default)]
    #[arg(long, value_name = "HANDLE")]
    pub registrant: Option<String>,
    /// The other contacts.
    #[serde(default)]
    #[arg(skip)]
    pub contacts: Vec<ContactLink>,
    /// Name servers. In a TLD without host objects as NAME,ADDRESS,ADDRESS
    #[serde(default)]
    #[arg(long = "ns", value_name = "HOST")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name_servers: Vec<String>,
    /// DS records; on the command line as in a zone file, in quotes: "12345 13 2 49FD…"
    #[serde(default)]
    #[arg(long, value_name = "RECORD")]
    pub ds: Vec<DsRecord>,
    /// DNSKEY records, in a TLD with dnssec = "key"; on the command line in quotes: "257 3 13 mdss…"
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[arg(long = "key", value_name = "RECORD")]
    pub keys: Vec<String>,
    /// The authorization information [default: unset, so that it can't be transferred]
    #[serde(default)]
    #[arg(long, value_name = "TEXT")]
    pub authinfo: Option<Secret>,
    /// The IDN table, by its language tag [default: the first one that allows the name]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TAG")]
    pub idn_table: Option<String>,
    /// The ID of the trademark claims notice that the registrant accepted
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "ID")]
    pub notice_id: Option<String>,
    /// When that notice expires, exactly as it says
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TIME")]
    pub notice_not_after: Option<String>,
    /// When the registrant accepted that notice
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TIME")]
    pub notice_accepted: Option<String>,
    /// Apply for the name, during a landrush
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub application: bool,
    /// Waives the fee: the sponsor pays nothing. This needs a reason.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(skip)]
    pub free: bool,
    /// The reason, kept in the journal and sent to the registrar
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl CreateDomain {
    fn notice(&self) -> Result<Option<ClaimsNotice>, ApiError> {
        if self.notice_id.is_none() && self.notice_not_after.is_none() && self.notice_accepted.is_none() {
            return Ok(None);
        }
        let missing = |field: &str| {
            ApiError::bad_request(
                field,
                "a claims notice needs its ID, its expiry and the time of its acceptance",
            )
        };
        let time = |field: &str, text: Option<&str>| {
            let parsed = text.ok_or_else(|| missing(field))?.trim().parse::<DateTime>();
            parsed.map(|time| time.0).map_err(|error| ApiError::bad_request(field, error.to_string()))
        };
        Ok(Some(ClaimsNotice {
            id: self.notice_id.as_deref().ok_or_else(|| missing("notice_id"))?.trim().into(),
            validator: None,
            not_after: time("notice_not_after", self.notice_not_after.as_deref())?,
            accepted: time("notice_accepted", self.notice_accepted.as_deref())?,
        }))
    }
}

impl Mutation for CreateDomain {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let object = self.application.then_some(LaunchObject::Application);
        let launch = LaunchCreate { object, notice: self.notice()?, ..LaunchCreate::default() };
        let authinfo = hash_authinfo(context, self.authinfo.as_ref())?;
        let name_servers = parse_name_servers(&context.view().await?, &self.name, self.name_servers)?;
        let secdns = parse_dnssec(&self.name, &self.ds, &self.keys)?;
        let create = domain::DomainCreate {
            name: self.name,
            period: self.years.map(|number| Period { number, unit: PeriodUnit::Year }),
            name_servers,
            registrant: self.registrant,
            contacts: contact_links(self.contacts),
            authinfo,
            secdns,
            // a registrar's own user names no sponsor
            sponsor: Some(self.sponsor).filter(|sponsor| !sponsor.is_empty()),
            options: domain::CreateOptions {
                idn: self.idn_table.map(|table| IdnChoice { table, u_name: None }),
                launch: (launch != LaunchCreate::default()).then(|| Box::new(launch)),
                ..Default::default()
            },
        };
        let command = Command::DomainCreate(Box::new(create)).with_terms(fee_terms(self.free));
        Ok(match self.free {
            true => Prepared::with_reason(command, self.reason),
            false => Prepared::with_optional_reason(command, self.reason),
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainCreated {
    pub svtrid: String,
    pub name: String,
    pub created: DateTime,
    pub expiry: DateTime,
    /// Set if the authInfo was too weak to be stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
    /// Set if the domain waits for approval: the deadline. The expiry is provisional until then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending_until: Option<DateTime>,
    /// Set if the create became an application: its ID. The expiry is provisional then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub application: Option<u64>,
    /// What it has charged or refunded, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub charges: Vec<String>,
    /// What would have stopped a registrar.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for DomainCreated {
    async fn build(submitted: SubmittedCommand, context: &Context) -> Result<DomainCreated, ApiError> {
        let mut application = None;
        let (name, created, expiry, weak_authinfo, until) = match submitted.reply.clone().split_fees().0 {
            Reply::DomainCreated { name, created, expiry, weak_authinfo } => {
                (name, created, expiry, weak_authinfo, None)
            }
            Reply::DomainCreatePending { name, created, until, weak_authinfo } => {
                let found = domain::info::find(&context.view().await?, context.actor(), &name);
                (
                    name,
                    created,
                    found.map_or(until, |(_, domain, _)| domain.expiry),
                    weak_authinfo,
                    Some(until),
                )
            }
            Reply::ApplicationCreated { name, created, id, weak_authinfo, .. } => {
                application = Some(id);
                let found = launch::by_id(&context.view().await?, id)?;
                (name, created, found.map_or(created, |found| found.domain.expiry), weak_authinfo, None)
            }
            _ => return Err(submitted.unexpected()),
        };
        Ok(DomainCreated {
            svtrid: submitted.svtrid.to_string(),
            name,
            created: DateTime(created),
            expiry: DateTime(expiry),
            pending_until: until.map(DateTime),
            application,
            charges: submitted.charges,
            warnings: submitted.warnings,
            unchanged: submitted.unchanged,
            warning: weak_authinfo.map(|needed| {
                format!("the authInfo is too easy to guess and was not stored; to set one, {needed}")
            }),
        })
    }
}
