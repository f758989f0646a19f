//! The mails to staff about failures of `doctor`.

use crate::template::{MailContent, MailLanguage, TemplateSection};
use registry::cluster::failures::CheckFailure;

pub(crate) fn begun(failures: &[CheckFailure], language: MailLanguage, pages: &str) -> MailContent {
    let mut sections = sections("failures-begun", failures);
    sections.push(TemplateSection { template: "failures-remedy", args: Vec::new() });
    MailContent { language, sections, link: Some(format!("{pages}readiness")), registrar: None }
}

pub(crate) fn ended(failures: &[CheckFailure], language: MailLanguage) -> MailContent {
    MailContent { language, sections: sections("failures-ended", failures), link: None, registrar: None }
}

fn sections(template: &'static str, failures: &[CheckFailure]) -> Vec<TemplateSection> {
    let mut checks = Vec::from_iter(failures.iter().filter_map(|failure| failure.id.split(':').next()));
    checks.dedup();

    let mut sections = vec![TemplateSection { template, args: vec![("checks", checks.join(", ").into())] }];
    for CheckFailure { id, message } in failures {
        let args = vec![("id", id.as_str().into()), ("message", message.as_str().into())];
        sections.push(TemplateSection { template: "failures-item", args });
    }
    sections
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_subject_names_each_check_once_and_the_text_each_failure() {
        let failure = |id: &str| CheckFailure { id: id.into(), message: "It is broken.".into() };
        let failures = ["backup:node-1", "backup:node-2", "nodes"].map(failure);
        let english = MailLanguage::from_tag("en");

        let (subject, text) = begun(&failures, english, "https://panel.example/").render();
        assert_eq!(subject, "Checks failing: backup, nodes");
        for line in
            ["- backup:node-2: It is broken.", "- nodes: It is broken.", "https://panel.example/readiness"]
        {
            assert!(text.lines().any(|it| it == line), "{text}");
        }
        assert_eq!(ended(&failures[..1], english).render().0, "Resolved: backup");
    }
}
