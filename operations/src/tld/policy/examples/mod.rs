//! Example policies that a new TLD can start from.

use super::read_policy;
use crate::api_error::ParseFieldError;
use registry::tld::Policy;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use words::words;

words! {
    /// An example policy. Each is modelled on a registry's published rules, and is not that registry's own.
    #[derive(Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "lowercase")]
    pub enum PolicyExample {
        Nl = "nl",
        Cz = "cz",
        Ke = "ke",
        Gtld = "gtld",
    }
    impl FromStr: ParseFieldError = |_| ParseFieldError::PolicyExample;
}

impl PolicyExample {
    /// The keys of a policy file, without its zone and prices. The first paragraph is a comment about the example.
    pub fn text(self) -> &'static str {
        match self {
            PolicyExample::Nl => include_str!("nl.toml"),
            PolicyExample::Cz => include_str!("cz.toml"),
            PolicyExample::Ke => include_str!("ke.toml"),
            PolicyExample::Gtld => include_str!("gtld.toml"),
        }
    }

    /// What it is modelled on, and what it leaves out.
    pub fn description(self) -> String {
        Vec::from_iter(self.text().lines().map_while(|line| line.strip_prefix("# "))).join("\n")
    }

    /// Its policy for a new TLD.
    pub fn policy(self) -> Policy {
        let mut file = read_policy(&format!("zone = \"example\"\n{}", self.text()));
        file.fill_in(&Policy::for_new_tld());
        file.policy
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_example_is_a_valid_file_that_says_what_it_is_not() {
        for example in PolicyExample::ALL {
            let file = read_policy(&format!("zone = \"example\"\n{}", example.text()));
            assert_eq!(file.diagnostics, [], "{example}");
            let description = example.description();
            assert!(
                description.contains("own policy") && description.contains("leaves out"),
                "{description}"
            );
        }
    }
}
