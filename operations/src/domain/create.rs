//! Registers a domain for a registrar.

use super::{
    panel_only_actions::hash_authinfo,
    parse_contacts_ns_ds::{contact_links, fee_terms, parse_ds_records, parse_name_servers},
};
use crate::{
    ApiError, ContactLink, Context, DateTime, DsRecord, Mutation, Prepared, Secret, SubmittedCommand,
    operation_traits::MutationReply,
};
use clap::Args;
use registry::{
    Command, Reply,
    domain::{self, Period, PeriodUnit},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Registers a domain for a registrar. The name may be reserved.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateDomain {
    /// The domain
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
    pub name_servers: Vec<String>,
    /// DS records; on the command line as in a zone file, in quotes: "12345 13 2 49FD…"
    #[serde(default)]
    #[arg(long, value_name = "RECORD")]
    pub ds: Vec<DsRecord>,
    /// The authorization information [default: unset, so that it can't be transferred]
    #[serde(default)]
    #[arg(long, value_name = "TEXT")]
    pub authinfo: Option<Secret>,
    /// Waives the fee: the sponsor pays nothing. This needs a reason.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(skip)]
    pub free: bool,
    /// The reason, kept in the journal and sent to the registrar
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for CreateDomain {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let authinfo = hash_authinfo(context, self.authinfo.as_ref()).await?;
        let name_servers = parse_name_servers(&context.view().await?, &self.name, self.name_servers)?;
        let create = domain::DomainCreate {
            name: self.name,
            period: self.years.map(|number| Period { number, unit: PeriodUnit::Year }),
            name_servers,
            registrant: self.registrant,
            contacts: contact_links(self.contacts),
            authinfo,
            secdns: parse_ds_records(&self.ds)?,
            // a registrar's own user names no sponsor
            sponsor: Some(self.sponsor).filter(|sponsor| !sponsor.is_empty()),
            options: Default::default(),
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
}

impl MutationReply for DomainCreated {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<DomainCreated, ApiError> {
        let Reply::DomainCreated { name, created, expiry, weak_authinfo } = submitted.reply else {
            return Err(submitted.unexpected());
        };
        Ok(DomainCreated {
            svtrid: submitted.svtrid.to_string(),
            name,
            created: DateTime(created),
            expiry: DateTime(expiry),
            warning: weak_authinfo.map(|needed| {
                format!("the authInfo is too easy to guess and was not stored; to set one, {needed}")
            }),
        })
    }
}
