//! What an import has to say about its zone files.

use crate::FileLocation;
use words::words;

words! {
    /// The first kinds are about domains and hosts, the others about records that are no delegation.
    pub enum ZoneFindingKind {
        OtherServers = "other-name-servers" => "Name servers that differ from the zone's. Those of the files are imported",
        OtherDs = "other-ds" => "DS records or keys that differ from the zone's. Those of the files are imported",
        OtherAddresses = "other-addresses" => "Addresses that differ from the zone's. Those of the files are imported",
        NewlyDelegated = "newly-delegated"
            => "Domains with name servers that the zone doesn't delegate. They enter it, unless they are on hold",
        NotDelegated = "not-delegated" => "Domains that are not in the zone. They are registered without name servers",
        OnlyHosts = "only-hosts"
            => "Names that are not delegated, but hold others' name servers. They are registered without name servers",
        OtherTld = "other-tld" => "Delegations in TLDs that --tld doesn't name. They are left out",
        OneServer = "one-name-server" => "Delegations with only one name server. They stay as they are",
        OwnRecord = "own-record" => "Records that stay only if you copy them to dns.records of the policy",
        OwnServer = "own-name-server"
            => "Addresses of the zone's own name servers. If those stay, put them in dns.servers of the policy",
        InnerTld = "inner-tld" => "Delegations of TLDs of this registry. Their policies name the servers from now on",
        Unsupported = "unsupported" => "Records that a zone can't have here. They stop resolving",
        UnusedGlue = "unused-glue" => "Glue that no imported domain uses. It is left out",
        SiblingGlue = "sibling-glue"
            => "Glue that only other domains use. Host attributes can't hold it, so resolvers must ask its own domain",
        Malformed = "malformed" => "DS, A or AAAA records that can't be read. They are left out",
        Hidden = "hidden" => "Records in a delegated domain, or DS records without a delegation. They are left out",
        Outside = "outside" => "Records outside their zone. They are left out",
        Ttl = "ttl" => "TTLs, which are not imported. Set them in dns.ttl_s of the policy",
    }
    /// What such findings are, and what becomes of them.
    pub fn heading;
}

/// A conflict between the files and a zone, or a record that goes into no object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ZoneFinding {
    pub kind: ZoneFindingKind,
    pub location: FileLocation,
    /// The name with its values, or the record as a line of a zone file.
    pub text: String,
}

/// A name that resolves now, and might not after the import.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LostDelegation {
    pub location: FileLocation,
    pub name: String,
    pub cause: LossCause,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LossCause {
    #[error("is delegated, but in no readable row of the files, so it would stop resolving: add it to them")]
    NotInFiles,
    #[error("is delegated more than one label below a TLD, so it would stop resolving: create the TLD {0}")]
    TooDeep(String),
    #[error(
        "keeps none of its name servers ({0}): correct the files, or remove them there to take the zone's"
    )]
    NoServerStays(String),
    #[error(
        "keeps none of its DNSSEC keys ({0}): correct the files, or remove them there to take the zone's"
    )]
    NoKeyStays(String),
    #[error(
        "keeps none of the addresses that the zone has for its name servers ({0}): correct the files, or remove the \
         addresses there to take the zone's"
    )]
    NoAddressStays(String),
    #[error(
        "needs glue in other domains ({0}), which host attributes can't hold: let those domains use these name \
         servers too, or give the TLD host objects"
    )]
    NeedsSiblingGlue(String),
    #[error(
        "resolves only through records in the zone, such as {0}, so it would stop resolving: copy them to dns.records \
         of the policy, or give it name servers"
    )]
    OnlyRecords(String),
}
