//! Finds the element at fault for the `<value>` of a refusal (RFC 5730 section 2.6).
//!
//! The registry's refusal names the part of the command. It never contains personal data. So if a contact's data is
//! wrong, the element is looked up in the command, which the session still has.

use registry::{
    Refusal,
    contact::{ContactData, ContactDataError, diagnose},
};

use crate::xml::{ErrorValue, Ns};

/// The object of a command, as the client sent it.
#[derive(Clone, Debug)]
pub struct CommandSubject {
    ns: Ns,
    /// The name or handle.
    name: String,
    /// The data of a new contact.
    contact: Option<ContactData>,
}

impl CommandSubject {
    pub fn new(ns: Ns, name: impl Into<String>) -> CommandSubject {
        CommandSubject { ns, name: name.into(), contact: None }
    }

    /// Creates the subject for a new contact.
    pub fn contact(handle: String, data: ContactData) -> CommandSubject {
        CommandSubject { contact: Some(data), ..CommandSubject::new(Ns::Contact, handle) }
    }

    /// The name or handle, as it was sent.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the element that a refusal is about. If it is about the whole command, returns the object's name.
    pub fn error_value(&self, refusal: &Refusal) -> ErrorValue {
        match (refusal, refusal.element()) {
            (Refusal::ContactInvalid { fault: error }, _) => self.invalid_contact_element(*error),
            (_, None) => self.name_element(),
            (_, Some((element, text))) => match element.split_once(':') {
                Some(("secDNS", element)) => ErrorValue::new(Ns::SecDns, element, &text),
                Some(("rgp", element)) => ErrorValue::new(Ns::Rgp, element, &text),
                Some(("verify", element)) => ErrorValue::new(Ns::Verify, element, &text),
                Some(("idn", element)) => ErrorValue::new(Ns::Idn, element, &text),
                Some(("fee", element)) => ErrorValue::new(Ns::Fee, element, &text),
                // For a contact that is a registrant.
                _ if element == "registrant" && self.ns == Ns::Contact => self.name_element(),
                // For a name server as host attribute.
                _ if element == "addr" && self.ns == Ns::Domain => self.element("hostAddr", &text),
                _ => self.element(element, &text),
            },
        }
    }

    /// Returns the element with the object's name.
    pub fn name_element(&self) -> ErrorValue {
        let local = match self.ns {
            Ns::Contact => "id",
            // For a registrar that changes its password.
            Ns::Epp => "clID",
            _ => "name",
        };
        self.element(local, &self.name)
    }

    /// Returns an element in the object's namespace.
    pub fn element(&self, local: &str, text: &str) -> ErrorValue {
        ErrorValue::new(self.ns.clone(), local, text)
    }

    fn invalid_contact_element(&self, error: ContactDataError) -> ErrorValue {
        let found = self.contact.iter().flat_map(diagnose).find(|problem| problem.fault == error);
        found.map_or_else(|| self.name_element(), |problem| self.element(problem.element, problem.text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::{CommandField, types::dnssec::DsError};

    #[test]
    fn error_value_is_the_refused_element() {
        let subject = CommandSubject::new(Ns::Domain, "Example.test");
        let element_of = |field| {
            let value = subject.error_value(&Refusal::NotFound { about: field, object: "no.pe".to_owned() });
            (value.local, value.text)
        };
        assert_eq!(element_of(CommandField::Object), ("name".to_owned(), "Example.test".to_owned()));
        assert_eq!(element_of(CommandField::Registrant), ("registrant".to_owned(), "no.pe".to_owned()));
        assert_eq!(element_of(CommandField::Contact).0, "contact");
        assert_eq!(element_of(CommandField::NameServer).0, "hostObj");
        let digest = DsError::DigestLength { digest: [0xAB, 1].into(), expected: 32 };
        let value = subject.error_value(&Refusal::DsInvalid { key_tag: 7, fault: digest });
        assert_eq!((value.ns, &*value.local, &*value.text), (Ns::SecDns, "digest", "AB01"));
    }

    #[test]
    fn error_value_is_truncated() {
        let subject = CommandSubject::new(Ns::Domain, "x".repeat(500_000));
        let digest = DsError::DigestLength { digest: vec![0xAB; 250_000].into(), expected: 32 };
        for refusal in [
            Refusal::DsInvalid { key_tag: 7, fault: digest },
            Refusal::NotFound { about: CommandField::Contact, object: "é".repeat(500_000) },
            Refusal::NotOperator,
        ] {
            assert_eq!(subject.error_value(&refusal).text.chars().count(), 255, "{}", refusal.reason());
        }
    }
}
