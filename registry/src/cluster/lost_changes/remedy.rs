//! How a lost change is repeated in the restored state.

use crate::{
    Command,
    auth::{self, TOTP_SECRET_LEN, TotpSecret, UserSecrets},
    crypto::{
        password_hash::{self, SALT_LEN},
        seal::{NONCE_BYTES, RepositoryKeys, SealError},
    },
    registrar::{self, RegistrarPassword},
};
use data_encoding::HEXLOWER;

/// It lets in nobody whom the restored state refuses. So a secret that was replaced gives way to one that nobody knows:
/// its successor in the lost state may be a thief's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// In this order, until one is refused.
    Commands(Vec<Command>),
    /// A random password for the registrar with this clID.
    RegistrarPassword(String),
    /// A random password for this user. It also ends their links.
    UserPassword(String),
    /// A random secret for this user's one-time codes. It also ends their passkeys and recovery codes.
    UserSecondFactors(String),
}

/// Random bytes, for one use.
#[derive(Clone, Copy)]
pub struct RandomSecret {
    pub secret: [u8; TOTP_SECRET_LEN],
    pub salt: [u8; SALT_LEN],
    pub nonce: [u8; NONCE_BYTES],
}

impl From<Command> for Remedy {
    fn from(command: Command) -> Remedy {
        Remedy::Commands(vec![command])
    }
}

impl Remedy {
    /// # Errors
    /// The current key is missing.
    pub fn commands(
        &self,
        keys: RepositoryKeys<'_>,
        random: RandomSecret,
    ) -> Result<Vec<Command>, SealError> {
        let RepositoryKeys { ring, repository } = keys;
        let RandomSecret { secret, salt, nonce } = random;
        let password = HEXLOWER.encode(&secret);

        let command = match self {
            Remedy::Commands(commands) => return Ok(commands.clone()),
            Remedy::RegistrarPassword(handle) => {
                let folded = registrar::fold_handle(handle);
                Command::RegistrarPassword(Box::new(RegistrarPassword {
                    handle: handle.clone(),
                    password: password_hash::seal(ring, repository, &folded, salt, nonce, &password)?,
                    ends_sessions: false,
                }))
            }
            Remedy::UserPassword(name) => Command::UserSecrets(Box::new(UserSecrets {
                name: name.clone(),
                password: Some(auth::seal_password(ring, repository, name, salt, nonce, &password)?),
                totp_secret: None,
            })),
            Remedy::UserSecondFactors(name) => {
                let sealed = auth::seal_totp_secret(ring, repository, name, nonce, &TotpSecret::new(secret))?;
                let secrets = UserSecrets { name: name.clone(), password: None, totp_secret: Some(sealed) };
                Command::UserSecrets(Box::new(secrets))
            }
        };
        Ok(vec![command])
    }
}
