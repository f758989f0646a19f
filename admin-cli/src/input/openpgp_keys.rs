//! Files with OpenPGP keys, binary or armored.

use super::{SMALL_FILE_MAX, invalid, password, read_bytes};
use crate::output::result::CliError;
use clap::Args;
use openpgp::{OpenPgpError, PublicKey, SecretKey};
use std::path::{Path, PathBuf};

/// The keys for a `.ryde` file.
#[derive(Args, Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct RydeKeyArgs {
    /// The secret OpenPGP key to which a .ryde file is encrypted
    #[arg(long, value_name = "FILE")]
    pub decryption_key: Option<PathBuf>,
    /// A file whose first line is that key's passphrase [default: ask at the terminal, if it has one]
    #[arg(long, value_name = "FILE", requires = "decryption_key")]
    pub passphrase_file: Option<PathBuf>,
    /// The public OpenPGP key that signed a .ryde file
    #[arg(long, value_name = "FILE")]
    pub signer_key: Option<PathBuf>,
}

impl RydeKeyArgs {
    pub fn decryption_key(&self) -> Result<SecretKey, CliError> {
        let missing =
            || CliError::Usage("a .ryde file is encrypted: name its key with --decryption-key".into());
        read_secret_key(self.decryption_key.as_deref().ok_or_else(missing)?, self.passphrase_file.as_deref())
    }

    pub fn signer_key(&self) -> Result<Option<PublicKey>, CliError> {
        self.signer_key.as_deref().map(read_public_key).transpose()
    }
}

pub fn read_public_key(path: &Path) -> Result<PublicKey, CliError> {
    PublicKey::parse(&read_bytes(path, SMALL_FILE_MAX)?).map_err(|error| invalid(path, &error))
}

/// Asks for the passphrase only if the key has one.
pub fn read_secret_key(path: &Path, passphrase_file: Option<&Path>) -> Result<SecretKey, CliError> {
    let bytes = read_bytes(path, SMALL_FILE_MAX)?;
    let key = match SecretKey::parse(&bytes, "") {
        Err(OpenPgpError::Locked) => SecretKey::parse(
            &bytes,
            password::read_existing(&path.display().to_string(), passphrase_file)?.expose(),
        ),
        key => key,
    };
    key.map_err(|error| invalid(path, &error))
}
