//! Verification of registrants: open cases, and the decisions of staff.

use super::{DateTime, Operation, Receipt};
use serde::{Deserialize, Serialize};

/// Lists open cases: first those that wait for a user, then by date.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ListCases {
    /// Only cases of this TLD.
    pub zone: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseList {
    /// At most 200.
    pub cases: Vec<CaseView>,
}

/// What a registrant still has to prove in a TLD.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseView {
    pub holder: String,
    pub zone: String,
    pub names: u32,
    /// `name`, `address`, `email`, `phone`.
    pub wanted: Vec<String>,
    /// Why it was opened, such as `create`.
    pub reason: String,
    pub opened: DateTime,
    /// `open`, `held` (its domains are out of the zone), `review` (staff must review it) or `brake` (the limit of
    /// suspensions is reached).
    pub stands: String,
    /// When its names leave the zone, or left it.
    pub hold: DateTime,
    /// When they are deleted; set while they are out of the zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delete: Option<DateTime>,
}

/// Shows a registrant's verification status. This shows no personal data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowVerification {
    pub holder: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrantView {
    pub holder: String,
    pub registrar: String,
    /// `natural`, `legal`, `sole` or `unstated`.
    pub kind: String,
    pub claims: Vec<ClaimView>,
    pub cases: Vec<CaseView>,
    /// When a name was last deleted because this registrant did not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lapsed: Option<DateTime>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimView {
    pub claim: String,
    /// `open`, `wanted`, `verified` or `false`.
    pub stands: String,
    /// Since when, how and by whom it was verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<String>,
}

/// Records whether claims are true.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ReviewClaims {
    pub holder: String,
    #[serde(rename = "true")]
    pub good: Vec<String>,
    #[serde(rename = "false")]
    pub wrong: Vec<String>,
    /// What the registrant sent for these is not enough.
    pub back: Vec<String>,
    pub reason: String,
}

/// Opens a case for one name, after somebody reported its registrant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenCase {
    pub name: String,
    /// A level of the TLD's policy.
    pub level: String,
    pub reason: String,
}

/// Gives a registrant more time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExtendCase {
    pub holder: String,
    #[serde(default)]
    pub zone: Option<String>,
    pub days: u16,
    pub reason: String,
}

/// Takes a registrant's names out of the zone now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HoldCase {
    pub holder: String,
    #[serde(default)]
    pub zone: Option<String>,
    pub reason: String,
}

/// Closes a case without proof. The registrant's domains are back in the zone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WithdrawCase {
    pub holder: String,
    #[serde(default)]
    pub zone: Option<String>,
    pub reason: String,
}

/// Revokes the attestations that a registrar sent since a day, and accepts no more from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RevokeRegistrarAttestations {
    /// Its clID.
    pub registrar: String,
    pub since: DateTime,
    pub reason: String,
}

/// Shows the settings that hold for the registrants of all TLDs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowSettings {}

/// Changes some settings; the others stay as they are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateSettings {
    pub email_change_hours: Option<u16>,
    pub mails_a_day: Option<u8>,
    pub quiet_days: Option<u16>,
    pub open_requests: Option<u16>,
    /// Replaces the whole list.
    pub mail_domains: Option<Vec<String>>,
}

/// The settings that hold for the registrants of all TLDs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettingsView {
    /// How long a new e-mail address waits for its confirmation. 0: it counts at once.
    pub email_change_hours: u16,
    /// How many mails one address gets in a day.
    pub mails_a_day: u8,
    /// How long a registrant may not learn of a disclosure, if an authority asked for silence.
    pub quiet_days: u16,
    /// How many requests for disclosure one user without an account can have under way.
    pub open_requests: u16,
    /// Domains of throwaway mailboxes.
    pub mail_domains: Vec<String>,
}

macro_rules! operations {
    ($($operation:ident $name:literal $reply:ty;)*) => {
        $(impl Operation for $operation {
            const NAME: &'static str = $name;
            type Reply = $reply;
        })*
    };
}

operations! {
    ListCases "verification/list" CaseList;
    ShowVerification "verification/show" RegistrantView;
    ReviewClaims "verification/judge" Receipt;
    OpenCase "verification/open" Receipt;
    ExtendCase "verification/extend" Receipt;
    HoldCase "verification/hold" Receipt;
    WithdrawCase "verification/withdraw" Receipt;
    RevokeRegistrarAttestations "verification/distrust" Receipt;
    ShowSettings "rules/show" SettingsView;
    UpdateSettings "rules/set" SettingsView;
}
