//! Finds a client's certificate in a user's input: PEM or DER, alone or with its chain and key, in any order.

use base64::{Engine, engine::general_purpose::STANDARD};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use x509_parser::{
    prelude::{FromDer, X509Certificate},
    public_key::PublicKey,
};

/// A certificate that has issued no other one in its file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientCertificate {
    pub der: CertificateDer<'static>,
    /// The end of its validity, in seconds since 1970.
    pub not_after_s: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateError {
    #[error("there is no X.509 certificate in PEM or DER")]
    Missing,
    #[error("there are several certificates that are not one chain; give only the client's")]
    Ambiguous,

    #[error(
        "this certificate can't log in, because its key is not supported; use RSA with 2048 to 8192 bits (not RSA-PSS), \
             ECDSA with P-256, P-384 or P-521, or Ed25519"
    )]
    Key,
    #[error(
        "this certificate can't log in, because it is malformed, has an unknown critical extension, or is larger than \
             8 KiB; create one with `openssl req -x509`"
    )]
    Format,
}

/// The largest certificate that a listener takes, in bytes.
const CERTIFICATE_MAX: usize = 8 * 1024;

impl ClientCertificate {
    pub fn find(file: &[u8]) -> Result<ClientCertificate, CertificateError> {
        let mut all = match X509Certificate::from_der(file) {
            Ok(([], _)) => vec![CertificateDer::from(file.to_vec())],
            _ => CertificateDer::pem_slice_iter(plain_lines(file).as_bytes())
                .collect::<Result<Vec<_>, _>>()
                .map_err(|_| CertificateError::Missing)?,
        };
        all.sort_by(|one, other| one[..].cmp(&other[..]));
        all.dedup();

        let parsed = all.iter().map(|der| X509Certificate::from_der(der).map(|(_, parsed)| parsed));
        let parsed = parsed.collect::<Result<Vec<_>, _>>().map_err(|_| CertificateError::Missing)?;
        let is_issuer = |n: usize| {
            let own = &parsed[n];
            parsed.iter().enumerate().any(|(m, other)| {
                m != n
                    && other.issuer().as_raw() == own.subject().as_raw()
                    && (own.is_ca() || other.subject().as_raw() != own.subject().as_raw())
            })
        };

        match (0..all.len()).filter(|n| !is_issuer(*n)).collect::<Vec<_>>()[..] {
            [n] => ensure_usable(&all[n], &parsed[n]).map(|()| ClientCertificate {
                der: all[n].clone(),
                not_after_s: parsed[n].validity().not_after.timestamp(),
            }),
            _ if all.is_empty() => Err(CertificateError::Missing),
            _ => Err(CertificateError::Ambiguous),
        }
    }

    pub fn to_pem(&self) -> String {
        let lines: Vec<_> = self.der.chunks(48).map(|line| STANDARD.encode(line)).collect();
        format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", lines.join("\n"))
    }
}

/// Refuses what would fail in a handshake, by asking the same parser and the same list of algorithms.
fn ensure_usable(der: &CertificateDer<'_>, parsed: &X509Certificate<'_>) -> Result<(), CertificateError> {
    let key = parsed.public_key();
    let algorithms = tls_provider::default_provider().signature_verification_algorithms.all;
    let is_known = algorithms.iter().any(|algorithm| {
        let id = algorithm.public_key_alg_id();
        let id: &[u8] = id.as_ref();
        key.raw.windows(id.len()).any(|bytes| bytes == id)
    });
    let has_usable_form = match key.parsed() {
        Ok(PublicKey::RSA(rsa)) => {
            (256..=1024).contains(&rsa.modulus.iter().skip_while(|byte| **byte == 0).count())
        }
        // Only uncompressed points can be verified.
        Ok(PublicKey::EC(point)) => point.data().first() == Some(&4),
        _ => true,
    };
    if !is_known || !has_usable_form {
        return Err(CertificateError::Key);
    }

    if der.len() > CERTIFICATE_MAX
        || rustls::server::ParsedCertificate::try_from(&tls_provider::with_version(der)).is_err()
    {
        return Err(CertificateError::Format);
    }
    Ok(())
}

/// PEM is ASCII. Dropping all other bytes undoes byte order marks and UTF-16. Pasted text may also be indented.
fn plain_lines(file: &[u8]) -> String {
    let ascii: String =
        file.iter().filter(|byte| (1..128).contains(*byte)).map(|byte| char::from(*byte)).collect();
    ascii.split(['\r', '\n']).flat_map(|line| [line.trim(), "\n"]).collect()
}
