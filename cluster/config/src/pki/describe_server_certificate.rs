//! What a client must know about a server's certificate.

use super::parse_client_certificate::ClientCertificate;
use rustls::pki_types::{CertificateDer, pem::PemObject};
use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServerChain {
    /// The host names for which it is valid, without wildcards.
    pub names: Vec<String>,
    pub issuer: String,
    /// The topmost CA certificate of the chain in PEM, or the server's own if it is self-signed. `None`: the file has
    /// neither.
    pub authority: Option<String>,
}

impl ServerChain {
    /// Reads a PEM chain that begins with the server's certificate.
    pub fn parse(pem: &[u8]) -> Option<ServerChain> {
        let chain = CertificateDer::pem_slice_iter(pem).collect::<Result<Vec<_>, _>>().ok()?;
        let (_, own) = X509Certificate::from_der(chain.first()?).ok()?;
        let alternatives = own.subject_alternative_name().ok().flatten();
        let names =
            alternatives.iter().flat_map(|all| &all.value.general_names).filter_map(|name| match name {
                GeneralName::DNSName(name) if !name.starts_with('*') => Some((*name).to_owned()),
                _ => None,
            });
        let is_self_signed = own.issuer().as_raw() == own.subject().as_raw();
        let top = chain.last().filter(|_| chain.len() > 1 || is_self_signed);
        let authority = top.map(|der| ClientCertificate { der: der.clone(), not_after_s: 0 }.to_pem());
        Some(ServerChain { names: names.collect(), issuer: own.issuer().to_string(), authority })
    }
}
