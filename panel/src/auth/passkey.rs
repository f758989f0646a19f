//! Passkeys as a second factor (WebAuthn). A page carries its challenge sealed, so any node can verify the answer.
//!
//! Passkeys are discoverable. So the sign-in page lists none, and reveals nothing about a user before the password is
//! checked.

use super::second_factor::wall_clock;
use crate::{
    components::{Form, PasskeyForm},
    forms::{self, Edited, Text, form},
    request_context::RequestContext,
};
use registry::{
    Timestamp,
    auth::{
        self,
        sign_in::{Passkey, SecondFactor},
    },
};
use serde::Serialize;
use std::net::IpAddr;
use webauthn_rp::{
    AuthenticatedCredential, DiscoverableAuthentication16, DiscoverableAuthenticationServerState,
    DiscoverableCredentialRequestOptions, PublicKeyCredentialCreationOptions, Registration,
    RegistrationServerState,
    bin::{Decode, Encode},
    request::{
        AsciiDomain, BackupReq, PublicKeyCredentialDescriptor, RpId, UserVerificationRequirement,
        auth::AuthenticationVerificationOptions,
        register::{
            PublicKeyCredentialUserEntity, RegistrationVerificationOptions, ResidentKeyRequirement,
            UserHandle16, Username,
        },
    },
    response::{
        AuthTransports, CredentialId,
        register::{CompressedPubKey, DynamicState, StaticState},
    },
};

/// An Ed25519, P-256, P-384 or RSA key.
type PublicKey = CompressedPubKey<[u8; 32], [u8; 32], [u8; 48], Vec<u8>>;

/// The library's state of a ceremony, and when it began.
type Challenge = (Vec<u8>, Timestamp);

form! {
    pub struct AnswerForm(ctx, sealed: &str) {
        challenge: Text => hidden(sealed),
        /// [`PasskeyForm`] has this input, and the script fills it.
        passkey: Edited => only_if(false),
    }
}

/// The host name that the browser sees. `None`: it is an IP address, with which browsers allow no passkeys.
pub fn relying_party(ctx: &RequestContext) -> Option<&str> {
    let name = ctx.host.split(':').next()?;
    (!name.is_empty() && !name.starts_with('[') && name.parse::<IpAddr>().is_err()).then_some(name)
}

fn rp_id(ctx: &RequestContext) -> Option<RpId> {
    AsciiDomain::try_from(relying_party(ctx)?.to_owned()).ok().map(RpId::Domain)
}

fn user_handle(ctx: &RequestContext, user: &str) -> Option<UserHandle16> {
    let hash = auth::token(format!("passkey {} {user}", ctx.panel.services.repository).as_bytes());
    hash.first_chunk::<16>().map(|bytes| UserHandle16::from(*bytes))
}

fn with_challenge(
    ctx: &RequestContext,
    method: &'static str,
    user: &str,
    state: Vec<u8>,
    options: &impl Serialize,
    mut form: Form,
) -> Option<PasskeyForm> {
    let challenge: Challenge = (state, wall_clock());
    let sealed = forms::sealed_field::seal(ctx, &format!("passkey {method}"), user, &challenge).ok()?;
    form.fields.extend(AnswerForm::fields(ctx, &sealed));
    let options = serde_json::to_string(options).ok()?;
    Some(PasskeyForm { form, method, options, error: ctx.t("accounts-passkey-failed"), unsupported: None })
}

/// The challenge that the form carried, and the browser's answer to it.
fn sent_answer(ctx: &RequestContext, method: &str, user: &str) -> Option<(Challenge, String)> {
    let AnswerForm { challenge, passkey } = AnswerForm::parse(ctx).ok()?;
    let challenge = forms::sealed_field::open(ctx, &format!("passkey {method}"), user, &challenge)?;
    Some((challenge, passkey.unwrap_or_default()))
}

/// Makes `form` create a passkey. `None`: passkeys don't work at this address.
pub fn creation_form(
    ctx: &RequestContext,
    user: &str,
    present: &[Passkey],
    form: Form,
) -> Option<PasskeyForm> {
    let rp_id = rp_id(ctx)?;
    let id = user_handle(ctx, user)?;
    let entity =
        PublicKeyCredentialUserEntity { name: Username::try_from(user).ok()?, id: &id, display_name: None };
    let known = present.iter().filter_map(|passkey| CredentialId::try_from(passkey.id.clone()).ok());
    let known = known.map(|id| PublicKeyCredentialDescriptor { id, transports: AuthTransports::NONE });
    let mut options = PublicKeyCredentialCreationOptions::second_factor(&rp_id, entity, known.collect());
    options.authenticator_selection.resident_key = ResidentKeyRequirement::Required;
    options.authenticator_selection.user_verification = UserVerificationRequirement::Preferred;
    options.extensions.cred_props = None;
    let (server, client) = options.start_ceremony().ok()?;
    with_challenge(ctx, "create", user, server.encode().ok()?, &client, form)
}

/// The passkey that the form of [`creation_form`] sent. `None`: it is not valid.
pub fn verify_creation(ctx: &RequestContext, user: &str, label: String) -> Option<Passkey> {
    let ((state, created), answer) = sent_answer(ctx, "create", user)?;
    let answer = Registration::from_json_custom(answer.as_bytes()).inspect_err(log).ok()?;
    let origins = [format!("https://{}", ctx.host)];
    let options = RegistrationVerificationOptions::<String, String> {
        allowed_origins: &origins,
        error_on_unsolicited_extensions: false,
        ..Default::default()
    };
    let server = RegistrationServerState::<16>::decode(state.as_slice()).ok()?;
    let credential = server.verify(&rp_id(ctx)?, &answer, &options).inspect_err(log).ok()?;
    Some(Passkey {
        id: credential.id().inner().to_vec(),
        label,
        relying_party: relying_party(ctx)?.to_owned(),
        public_key: credential.static_state().encode().ok()?,
        state: credential.dynamic_state().encode().ok()?.to_vec(),
        created,
        last_challenge: None,
    })
}

/// Makes `form` ask for a passkey. `None`: passkeys don't work at this address.
pub fn request_form(ctx: &RequestContext, user: &str, form: Form) -> Option<PasskeyForm> {
    let rp_id = rp_id(ctx)?;
    let mut options = DiscoverableCredentialRequestOptions::passkey(&rp_id);
    options.0.user_verification = UserVerificationRequirement::Preferred;
    let (server, client) = options.start_ceremony().ok()?;
    with_challenge(ctx, "get", user, server.encode().ok()?, &client, form)
}

/// Checks the signature that the form of [`request_form`] sent. The rules make sure that it counts only once.
pub fn verify_request(ctx: &RequestContext, user: &str, passkeys: &[Passkey]) -> Option<SecondFactor> {
    let ((state, challenge), answer) = sent_answer(ctx, "get", user)?;
    let answer = DiscoverableAuthentication16::from_json_custom(answer.as_bytes());
    let answer = answer.inspect_err(log).ok()?;
    let id = answer.raw_id();
    let handle = user_handle(ctx, user)?;
    let host = relying_party(ctx)?;
    let passkey =
        passkeys.iter().find(|passkey| passkey.id == *id.inner() && passkey.relying_party == host)?;
    let key = StaticState::<PublicKey>::decode(passkey.public_key.as_slice()).ok()?;
    let counter = DynamicState::decode(passkey.state.as_slice().try_into().ok()?).ok()?;
    let mut credential = AuthenticatedCredential::new(id, &handle, key, counter).inspect_err(log).ok()?;
    let origins = [format!("https://{}", ctx.host)];
    let options = AuthenticationVerificationOptions::<String, String> {
        allowed_origins: &origins,
        // By default, the flags must stay as they were. Password managers have changed them with an update.
        backup_requirement: Some(BackupReq::None),
        error_on_unsolicited_extensions: false,
        ..Default::default()
    };
    let server = DiscoverableAuthenticationServerState::decode(state.as_slice()).ok()?;
    server.verify(&rp_id(ctx)?, &answer, &mut credential, &options).inspect_err(log).ok()?;
    let state = credential.dynamic_state().encode().ok()?.to_vec();
    Some(SecondFactor::Passkey { id: passkey.id.clone(), challenge, state })
}

fn log(error: &impl std::fmt::Display) {
    tracing::info!(error = ?error.to_string(), "a passkey was not accepted");
}
