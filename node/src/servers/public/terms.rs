//! The terms of use that WHOIS and RDAP show.

use config::ClusterFile;

const DEFAULT_TERMS: &str = "The data in this registry is provided for information only. It may not be used \
    to send unsolicited messages, nor for automated processes that query this service in bulk.";

/// Returns the operator's terms, or default ones. A sandbox first says that it is one.
pub fn terms(file: &ClusterFile) -> String {
    let text = file.terms.text.as_deref().unwrap_or(DEFAULT_TERMS);
    if file.repository.sandbox {
        format!("This is a sandbox. Its registrations are not real.\n{text}")
    } else {
        text.to_owned()
    }
}

/// Returns the terms for WHOIS responses, with a separate line for the link to the full terms.
pub fn whois_terms(file: &ClusterFile) -> String {
    let terms = terms(file);
    let text = terms.trim_end();
    match &file.terms.url {
        Some(url) => format!("{text}\nTerms of use: {url}"),
        None => text.to_owned(),
    }
}

/// Returns the address of the terms of service: the operator's page, or the help of this RDAP server.
pub fn terms_url(file: &ClusterFile, base_url: &str) -> String {
    file.terms.url.clone().unwrap_or_else(|| format!("{base_url}help"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefers_configured_terms() {
        let node = "[node.1]\nrole = \"voter\"\nraft = \"127.0.0.1:1\"\nadmin = \"127.0.0.1:2\"\n\
            rdap = \"127.0.0.1:3\"\n";
        let file = |more: &str| {
            let head = "[cluster]\nname = \"a\"\ndata_dir = \".\"\n[repository]\nname = \"main\"\n\
                roid_suffix = \"X\"\n";
            ClusterFile::parse("cluster.toml".as_ref(), &format!("{head}{more}{node}")).unwrap()
        };
        let url = |file: &ClusterFile| terms_url(file, "http://127.0.0.1:3/");
        let plain = file("");
        assert_eq!((&*terms(&plain), &*whois_terms(&plain)), (DEFAULT_TERMS, DEFAULT_TERMS));
        assert_eq!(url(&plain), "http://127.0.0.1:3/help");
        let own = file(
            "terms = \"\"\"\nOurs.\nAll ours.\n\"\"\"\nterms_url = \"https://registry.example/terms\"\n",
        );
        assert_eq!(whois_terms(&own), "Ours.\nAll ours.\nTerms of use: https://registry.example/terms");
        assert_eq!((&*terms(&own), &*url(&own)), ("Ours.\nAll ours.\n", "https://registry.example/terms"));
    }
}
