//! The terms of use that WHOIS and RDAP show.

use config::ClusterFile;
use registry::repository::public_settings::PublicSettings;

/// Returns the operator's terms, or default ones. A sandbox first says that it is one.
pub fn terms(settings: &PublicSettings, file: &ClusterFile) -> String {
    let text = settings.terms_text();
    if file.repository.sandbox {
        format!("This is a sandbox. Its registrations are not real.\n{text}")
    } else {
        text.to_owned()
    }
}

/// Returns the terms for WHOIS responses, with a separate line for the link to the full terms.
pub fn whois_terms(settings: &PublicSettings, file: &ClusterFile) -> String {
    let terms = terms(settings, file);
    let text = terms.trim_end();
    match &settings.terms_url {
        Some(url) => format!("{text}\nTerms of use: {url}"),
        None => text.to_owned(),
    }
}

/// Returns the address of the terms of service: the operator's page, or the help of this RDAP server.
pub fn terms_url(settings: &PublicSettings, base_url: &str) -> String {
    settings.terms_url.clone().unwrap_or_else(|| format!("{base_url}help"))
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
        let url = |file: &ClusterFile| terms_url(&file.public_settings(), "http://127.0.0.1:3/");
        let terms = |file: &ClusterFile| terms(&file.public_settings(), file);
        let whois_terms = |file: &ClusterFile| whois_terms(&file.public_settings(), file);
        let plain = file("");
        assert_eq!(terms(&plain), PublicSettings::default().terms_text());
        assert_eq!(whois_terms(&plain), terms(&plain));
        assert_eq!(url(&plain), "http://127.0.0.1:3/help");
        let own = file(
            "terms = \"\"\"\nOurs.\nAll ours.\n\"\"\"\nterms_url = \"https://registry.example/terms\"\n",
        );
        assert_eq!(whois_terms(&own), "Ours.\nAll ours.\nTerms of use: https://registry.example/terms");
        assert_eq!((&*terms(&own), &*url(&own)), ("Ours.\nAll ours.\n", "https://registry.example/terms"));
    }
}
