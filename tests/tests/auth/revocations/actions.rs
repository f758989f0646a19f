//! The commands of each revocation, and those that lift it.

use super::{node::EPP_CERTIFICATE, setup::*};
use crate::fixture::*;
use registry::{
    Command,
    auth::{
        self, Role, SessionEnd, TotpSecret, UserRemove, UserResume, UserSecrets, UserSuspend,
        api_token::ApiTokenRevoke,
        credential_table::Revocation::{self, *},
        sign_in::UserInvite,
    },
    billing::{TokenHash, TokenRemove},
    cluster::node::{CertifyStep, NodeCertify, NodeRemove, NodeRole},
    crypto::seal::Sealed,
    disclosure::{RequesterClose, RequesterToken},
    key_rotation::{AuthInfoUnset, KeyRetire},
    registrar::{AcceptedCertificate, RegistrarFreeze, RegistrarPassword, RegistrarUnfreeze},
    registry_lock::LockAction,
    verification::LinkResponse,
    webhook::{self, WebhookDelete},
    zone::ProviderRemove,
};

/// The users who own credentials.
const OWNERS: [&str; 3] = ["ada", "sam", "neo"];
const DOMAINS_WITH_CODES: [&str; 2] = ["own-code.test", "issued-code.test"];

impl Scenario {
    pub fn revoke(&self, revocation: Revocation) {
        let fixture = &self.fixture;
        let expire = |user: &str| edit_user(user, |it| it.until = Some(Some(fixture.now())));
        let commands = match revocation {
            SetEppPassword => vec![set_password()],
            RevokeEppCertificate => vec![replace_certificate(EPP_CERTIFICATE, [6; 32])],
            WithdrawNetwork => {
                vec![edit_registrar("alpha", |it| it.access.disallow_from = vec![NETWORK.parse().unwrap()])]
            }
            SuspendRegistrar => vec![suspend("alpha", "")],
            Freeze => vec![freeze()],
            ReplaceCredentials => vec![freeze(), unfreeze(Some(hash_for_alpha("another-secret")))],
            RevokeApiToken => vec![Command::ApiTokenRevoke(ApiTokenRevoke {
                registrar: "alpha".into(),
                name: "shop".into(),
            })],
            DeleteWebhook => {
                let id = webhook::all(&fixture.view()).unwrap()[0].id;
                vec![Command::WebhookDelete(WebhookDelete { id })]
            }

            SignOut => vec![Command::SessionEnd(SessionEnd { user: "ada".into(), token: None })],
            ResetPassword | ResetTotp => reset_secrets(revocation == ResetTotp),
            Reinvite => OWNERS.map(reinvite).into(),
            RevokeUserCertificate => {
                vec![edit_user("sam", |it| it.withdraw_certificate = Some(USER_CERTIFICATE))]
            }
            RemoveUnixUser => vec![edit_user("sam", |it| it.remove_unix_user = Some("sam".into()))],
            SuspendUser => OWNERS.map(suspend_user).into(),
            ExpireUser => OWNERS.map(expire).into(),
            RemoveUser => OWNERS.map(remove_user).into(),
            SuspendInviter => vec![suspend_user("ivy")],
            DemoteInviter => vec![edit_user("ivy", |it| it.role = Some(Role::ReadOnly))],
            ExpireInviter => vec![expire("ivy")],
            RemoveInviter => vec![remove_user("ivy")],

            RotateKey => return activate_key(fixture, 2),
            RetireKey => {
                activate_key(fixture, 2);
                retire_first_key(fixture)
            }
            ChangeAddress => return change_address(fixture, "reg-1"),
            EndRequest => {
                vec![lock_action(LockAction::Cancel), answer_of_contact(fixture, LinkResponse::Stop)]
            }
            ReplaceAuthInfo => {
                DOMAINS_WITH_CODES.map(|domain| edit_domain(domain, |it| it.authinfo = Some(unset()))).into()
            }
            ReplaceRequesterToken => {
                vec![Command::RequesterToken(RequesterToken { name: "police".into(), token: [1; 32] })]
            }
            CloseRequester => vec![Command::RequesterClose(RequesterClose { name: "police".into() })],
            RemoveAllocationToken => vec![Command::TokenRemove(TokenRemove { hash: TokenHash::new("open") })],
            RemoveProvider => vec![Command::ProviderRemove(ProviderRemove { name: "quay".into() })],
            RenewNodeCertificate => {
                vec![Command::NodeCertify(NodeCertify {
                    id: 3,
                    role: NodeRole::Voter,
                    certificate: [6; 32],
                    step: CertifyStep::Replace,
                })]
            }
            RemoveNode => vec![Command::NodeRemove(NodeRemove::new(3, NodeRole::Voter))],
        };
        self.operate(commands);
    }
}

/// Empty if the revocation can't be lifted.
pub fn lifting(revocation: Revocation) -> Vec<Command> {
    let resume_user = |name: &str| Command::UserResume(UserResume { name: name.into() });
    let extend = |name: &str| edit_user(name, |it| it.until = Some(None));
    match revocation {
        RevokeEppCertificate => vec![replace_certificate([6; 32], EPP_CERTIFICATE)],
        WithdrawNetwork => {
            vec![edit_registrar("alpha", |it| it.access.allow_from = vec![NETWORK.parse().unwrap()])]
        }
        SuspendRegistrar => vec![resume("alpha")],
        Freeze => vec![unfreeze(None)],
        SuspendUser => OWNERS.map(resume_user).into(),
        ExpireUser => OWNERS.map(extend).into(),
        SuspendInviter => vec![resume_user("ivy")],
        DemoteInviter => vec![edit_user("ivy", |it| it.role = Some(Role::Administrator))],
        ExpireInviter => vec![extend("ivy")],
        _ => Vec::new(),
    }
}

/// The operator's command, and the one that the leader's job then sends.
pub fn retire_first_key(fixture: &Fixture) -> Vec<Command> {
    let unset =
        AuthInfoUnset { epoch: 1, domains: DOMAINS_WITH_CODES.map(name).into(), contacts: Vec::new() };
    vec![
        Command::KeyRetire(KeyRetire { epoch: 1, at: fixture.now(), is_immediate: true }),
        Command::AuthInfoUnset(Box::new(unset)),
    ]
}

fn set_password() -> Command {
    let password = hash_for_alpha("another-secret");
    Command::RegistrarPassword(Box::new(RegistrarPassword {
        handle: "alpha".into(),
        password,
        ends_sessions: true,
    }))
}

fn replace_certificate(old: [u8; 32], new: [u8; 32]) -> Command {
    edit_registrar("alpha", |it| {
        it.access.withdraw_certificate = Some(old);
        it.access.add_certificate = Some(AcceptedCertificate { fingerprint: new, until: None });
    })
}

fn freeze() -> Command {
    Command::RegistrarFreeze(RegistrarFreeze { handle: "alpha".into(), note: String::new() })
}

fn unfreeze(password: Option<Sealed>) -> Command {
    Command::RegistrarUnfreeze(Box::new(RegistrarUnfreeze { handle: "alpha".into(), password }))
}

/// Only Ada signs in, so all get the secrets that are sealed for her.
fn reset_secrets(has_totp: bool) -> Vec<Command> {
    let totp_secret =
        auth::seal_totp_secret(&keys(), "main", "ada", [4; 12], &TotpSecret::new([8; 20])).unwrap();
    let secrets = UserSecrets {
        name: String::new(),
        password: Some(hash_for_ada("another-pass-phrase")),
        totp_secret: has_totp.then_some(totp_secret),
    };
    OWNERS
        .map(|name| Command::UserSecrets(Box::new(UserSecrets { name: name.into(), ..secrets.clone() })))
        .into()
}

fn reinvite(name: &str) -> Command {
    Command::UserInvite(Box::new(UserInvite { name: name.into(), add: None, email: None, mailbox: None }))
}

fn suspend_user(name: &str) -> Command {
    Command::UserSuspend(UserSuspend { name: name.into() })
}

fn remove_user(name: &str) -> Command {
    Command::UserRemove(UserRemove { name: name.into() })
}
