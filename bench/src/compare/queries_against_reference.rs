//! Queries: compares the product with a server that sends equally long answers without looking anything up.

use super::{Candidate, Comparison, Settings, Tables, reference_server_process::Reference};
use crate::{
    clients::{PublicTarget, das::Das, rdap::Rdap, whois::Whois},
    dev_cluster::DevCluster,
    endpoints::{DAS, RDAP, RDAP_HTTPS, WHOIS},
    reference_servers::ReferenceKind,
};
use std::error::Error;

/// Length of the DAS reference's lines.
const DAS_LINE: usize = 20;

pub async fn compare(s: &Settings, dev: &DevCluster) -> Tables {
    match s.what {
        Comparison::Whois => {
            let product = Whois(public(s, dev, WHOIS).await?);
            let reference = Reference::start(ReferenceKind::Whois, product.sample().await?.len())?;
            let other = Whois(at_reference(s, &reference));
            let about = format!("WHOIS, a connection for each query, {}", s.drawn());
            s.compare_in_turns(&about, &two(dev, &reference, other, product)).await
        }
        Comparison::Rdap => {
            let product = Rdap::plain(public(s, dev, RDAP).await?);
            let reference = Reference::start(ReferenceKind::Http, product.sample().await?.len())?;
            let other = Rdap::plain(at_reference(s, &reference));
            let about = format!("RDAP, kept connections, {}", s.drawn());
            s.compare_in_turns(&about, &two(dev, &reference, other, product)).await
        }
        Comparison::RdapHttps => {
            let product = Rdap::https(public(s, dev, RDAP_HTTPS).await?)?;
            let reference = Reference::start(ReferenceKind::Https, product.sample().await?.len())?;
            let other = Rdap::https(at_reference(s, &reference))?;
            let about = format!("RDAP over HTTPS, kept connections, {}", s.drawn());
            s.compare_in_turns(&about, &two(dev, &reference, other, product)).await
        }
        Comparison::Das => {
            let product = Das { public: public(s, dev, DAS).await?, pipeline: 1 };
            let reference = Reference::start(ReferenceKind::Das, DAS_LINE)?;
            let other = Das { public: at_reference(s, &reference), pipeline: 1 };
            let about = format!("DAS, kept connections, one question at a time, {}", s.drawn());
            s.compare_in_turns(&about, &two(dev, &reference, other, product)).await
        }
        Comparison::EppCreate => Err("no server with fixed answers is the reference for this".into()),
    }
}

async fn public(s: &Settings, dev: &DevCluster, port: u16) -> Result<PublicTarget, Box<dyn Error>> {
    Ok(PublicTarget::new(dev.endpoints.addresses(port).await?, &s.population, s.tld()))
}

fn at_reference(s: &Settings, reference: &Reference) -> PublicTarget {
    PublicTarget::new(vec![reference.address], &s.population, s.tld())
}

fn two<T: crate::load::Target>(
    dev: &DevCluster,
    reference: &Reference,
    other: T,
    product: T,
) -> [Candidate; 2] {
    [
        Candidate::new("reference", other, reference.processes()),
        Candidate::new("namingo", product, dev.processes()),
    ]
}
