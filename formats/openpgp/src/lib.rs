//! OpenPGP for escrow deposits, in the forms that GnuPG 2.2 reads: ZIP, AES-256 in a version 1 SEIPD packet, and
//! detached signatures. Everything is streamed. Only this crate uses `pgp`.

mod keys;
mod packet_stream;

pub use keys::{KeyPurpose, PublicKey, SecretKey};

use flate2::{Compression, read::DeflateEncoder};
use packet_stream::{COMPRESSED_DATA, ENCRYPTED_DATA, LITERAL_DATA, PacketStream};
use pgp::{
    composed::{ArmorOptions, DecryptionOptions, Deserializable, DetachedSignature, Esk, Message, TheRing},
    crypto::sym::SymmetricKeyAlgorithm,
    packet::PublicKeyEncryptedSessionKey,
    ser::Serialize,
    types::{CompressionAlgorithm, KeyDetails, Password, Seipdv1ReadMode, SigningKey},
};
use rand::{rand_core::UnwrapErr, rngs::SysRng};
use std::{
    fmt,
    io::{self, BufReader, Read, Write},
};

/// How often a message may be compressed inside itself.
const NESTING_MAX: usize = 2;

#[derive(Debug, thiserror::Error)]
pub enum OpenPgpError {
    #[error("this is not one public OpenPGP key; export it with `gpg --armor --export KEY`")]
    NoPublicKey,
    #[error("this is not one secret OpenPGP key; export it with `gpg --armor --export-secret-keys KEY`")]
    NoSecretKey,
    #[error("the secret key is protected, and its passphrase is missing or wrong")]
    Locked,
    #[error("the key {fingerprint} can't {purpose}: it has expired, was revoked, or has no subkey for that")]
    Unusable { fingerprint: String, purpose: &'static str },
    #[error(
        "the key {fingerprint} uses {algorithm}, which is not supported; use RSA, Curve 25519 or a NIST curve"
    )]
    Unsupported { fingerprint: String, algorithm: String },
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("this is not a detached OpenPGP signature")]
    NoSignature,
    #[error("the signature was not made by the key {0}")]
    OtherSigner(String),
    #[error("the signature does not match the file")]
    BadSignature,
    #[error("this is not an encrypted OpenPGP message")]
    NotEncrypted,
    #[error("the message is not encrypted to the key {0}")]
    OtherRecipient(String),
    #[error("OpenPGP: {0}")]
    Library(Box<pgp::errors::Error>),
}

impl From<pgp::errors::Error> for OpenPgpError {
    fn from(error: pgp::errors::Error) -> OpenPgpError {
        OpenPgpError::Library(Box::new(error))
    }
}

impl PublicKey {
    /// Writes `data` as one binary message, compressed and encrypted to this key. `name` is the data's file name.
    ///
    /// # Errors
    /// The key can't encrypt, or reading or writing failed.
    pub fn encrypt(&self, name: &str, data: &mut dyn Read, out: &mut dyn Write) -> Result<(), OpenPgpError> {
        let random = &mut UnwrapErr(SysRng);
        let cipher = SymmetricKeyAlgorithm::AES256;
        let session_key = cipher.new_session_key(random);
        let for_recipient = match self.choose(KeyPurpose::Encrypt)? {
            Some(key) => {
                PublicKeyEncryptedSessionKey::from_session_key_v3(random, &session_key, cipher, key, false)?
            }
            None => PublicKeyEncryptedSessionKey::from_session_key_v3(
                random,
                &session_key,
                cipher,
                &self.0,
                false,
            )?,
        };
        out.write_all(&Esk::PublicKeyEncryptedSessionKey(for_recipient).to_bytes()?)?;

        // The library's message builder drops the file name, so the packets are nested here. The header says: binary,
        // this name, no date (RFC 9580 section 5.9).
        let name_length =
            u8::try_from(name.len()).map_err(|_| io::Error::other("the file name is too long"))?;
        let header = [&[b'b', name_length][..], name.as_bytes(), &[0; 4][..]].concat();
        let literal = PacketStream::new(LITERAL_DATA, header.as_slice().chain(data));

        let algorithm = [u8::from(CompressionAlgorithm::ZIP)];
        let deflated = DeflateEncoder::new(literal, Compression::default());
        let compressed = PacketStream::new(COMPRESSED_DATA, algorithm.as_slice().chain(deflated));

        let version = [1_u8];
        let encrypted = cipher.stream_encryptor(random, session_key.as_ref(), compressed)?;
        io::copy(&mut PacketStream::new(ENCRYPTED_DATA, version.as_slice().chain(encrypted)), out)?;
        Ok(())
    }

    /// The library reports a subkey that it can't use as missing.
    fn ensure_recipients_supported(&self, message: &Message<'_>) -> Result<(), OpenPgpError> {
        let Message::Encrypted { esk, .. } = message else { return Ok(()) };
        let mut recipients = self.0.public_subkeys.iter().filter(|subkey| {
            esk.iter()
                .any(|it| matches!(it, Esk::PublicKeyEncryptedSessionKey(it) if it.match_identity(*subkey)))
        });
        recipients.try_for_each(|subkey| self.ensure_supported(subkey))
    }

    /// Checks a detached signature, binary or armored.
    ///
    /// # Errors
    /// It is no signature, is by another key, or is for other data.
    pub fn verify(&self, signature: &[u8], data: &mut dyn Read) -> Result<(), OpenPgpError> {
        let (detached, _) =
            DetachedSignature::from_reader_single(signature).map_err(|_| OpenPgpError::NoSignature)?;
        let signature = &detached.signature;
        let is_issuer = |key: &dyn KeyDetails| {
            signature.issuer_fingerprint().contains(&&key.fingerprint())
                || signature.issuer_key_id().contains(&&key.legacy_key_id())
        };
        self.ensure_supported(&self.0)?;
        let checked = match self.subkeys().find(|(subkey, _)| is_issuer(*subkey)) {
            Some((subkey, _)) => {
                self.ensure_supported(subkey)?;
                signature.verify(subkey, data)
            }
            None if is_issuer(&self.0) => signature.verify(&self.0, data),
            None => return Err(OpenPgpError::OtherSigner(self.fingerprint())),
        };
        checked.map_err(|_| OpenPgpError::BadSignature)
    }
}

impl SecretKey {
    /// A detached signature of `data`.
    ///
    /// # Errors
    /// The key can't sign, or reading failed.
    pub fn sign(&self, data: &mut dyn Read, is_armored: bool) -> Result<Vec<u8>, OpenPgpError> {
        let random = &mut UnwrapErr(SysRng);
        let public = self.public();
        let none = Password::empty();
        let chosen = public.choose(KeyPurpose::Sign)?.map(KeyDetails::fingerprint);
        let subkey =
            self.0.secret_subkeys.iter().map(|it| &it.key).find(|key| Some(key.fingerprint()) == chosen);
        let signature = match (subkey, &self.0.primary_key) {
            (Some(key), _) => DetachedSignature::sign_binary_data(random, key, &none, key.hash_alg(), data)?,
            (None, key) => DetachedSignature::sign_binary_data(random, key, &none, key.hash_alg(), data)?,
        };
        Ok(if is_armored {
            signature.to_armored_bytes(ArmorOptions::default())?
        } else {
            signature.to_bytes()?
        })
    }

    /// The content of an encrypted message. Its integrity is known only when it was read to its end; a failure is an
    /// error of the kind `InvalidData`.
    ///
    /// # Errors
    /// It is no encrypted message, or is for another key.
    pub fn decrypt(&self, message: Box<dyn Read + Send>) -> Result<Box<dyn Read + Send>, OpenPgpError> {
        let parsed = Message::from_reader(BufReader::new(Source(message))).ok();
        let (message, _) = parsed.filter(|(it, _)| it.is_encrypted()).ok_or(OpenPgpError::NotEncrypted)?;
        let is_supported = self.public().ensure_recipients_supported(&message);

        let none = Password::empty();
        let ring = TheRing {
            secret_keys: vec![&self.0],
            key_passwords: vec![&none],
            decrypt_options: DecryptionOptions::new()
                .enable_gnupg_aead()
                .set_seipdv1_read_mode(Seipdv1ReadMode::Streaming),
            ..TheRing::default()
        };
        let mut message = match message.decrypt_the_ring(ring, true) {
            Ok((message, _)) => message,
            Err(pgp::errors::Error::MissingKey) => {
                is_supported?;
                return Err(OpenPgpError::OtherRecipient(self.public().fingerprint()));
            }
            Err(error) => return Err(error.into()),
        };
        for _ in 0..NESTING_MAX {
            message = message.decompress()?;
        }
        Ok(Box::new(Content(message)))
    }
}

/// The library needs a reader that has `Debug`.
struct Source(Box<dyn Read + Send>);

impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Source")
    }
}

impl Read for Source {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.0.read(out)
    }
}

struct Content(Message<'static>);

impl Read for Content {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.0.read(out).map_err(|cause| {
            io::Error::new(
                io::ErrorKind::InvalidData,
                format!("the message is damaged, or a part is missing ({cause})"),
            )
        })
    }
}
