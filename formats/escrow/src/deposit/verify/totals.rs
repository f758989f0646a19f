//! The checks of a deposit as a whole, once it is read: rde-05, rde-06, rde-11 and rde-13 to rde-15.

use super::{DepositDataModel, Verifier, namespace_of, short};
use crate::{
    RecordKind,
    deposit::{URN, header::KINDS},
};
use std::collections::BTreeSet;

/// Objects that neither the header counts nor the menu has to list, as in the examples of RFC 9022.
const UNCOUNTED: [&str; 2] = ["rdeHeader", "rdePolicy"];

impl Verifier<'_> {
    pub(super) fn finish(&mut self) {
        self.verdict.is_complete = true;
        self.objects.finish(self.verdict.tld.as_deref(), &mut self.findings);
        if let Some(watermark) = self.verdict.watermark.filter(|watermark| *watermark > self.expected.now) {
            self.findings.fatal(4, "RDE_SCHEMA_VALIDATION_ERROR", || {
                format!("the watermark {watermark} is in the future")
            });
        }

        self.counts();
        if self.expected.is_thin {
            return;
        }

        let requires_registrant =
            self.manifest.is_registrant_required == Some(true) || self.has_registrant_policy();
        let model = self.expected.data_model.unwrap_or(match self.total("Contact") {
            0 => DepositDataModel::Minimum,
            _ if requires_registrant || self.objects.without_registrant.count == 0 => {
                DepositDataModel::Maximum
            }
            _ => DepositDataModel::PerRegistrar,
        });
        let has_hosts =
            self.expected.has_host_objects.unwrap_or(self.objects.with_host_attributes.count == 0);
        (self.verdict.data_model, self.verdict.has_host_objects) = (Some(model), has_hosts);

        self.object_types(model, has_hosts);
        self.models(model, has_hosts);
        self.idn_tables();
        self.epp_parameters(model, has_hosts);
        self.policies(model);
        self.required_registrant(model);
    }

    fn count_of(&self, namespace: &str) -> u64 {
        self.verdict.counts.get(namespace).copied().unwrap_or_default()
    }

    /// The objects of a kind, such as `Domain`, in both models.
    fn total(&self, kind: &str) -> u64 {
        self.count_of(&format!("rde{kind}")) + self.count_of(&format!("csv{kind}"))
    }

    fn counts(&mut self) {
        if self.manifest.headers != 1 {
            let headers = self.manifest.headers;
            self.findings
                .fatal(6, "RDE_OBJECT_COUNT_MISMATCH", || format!("the deposit has {headers} headers"));
        }

        for (uri, stated) in &self.manifest.header {
            let namespace = short(uri);
            let actual = self.count_of(short(uri));
            if let Some(stated) = stated.filter(|stated| *stated != actual && !UNCOUNTED.contains(&namespace))
            {
                let message =
                    || format!("the header counts {stated} of {namespace}, and the deposit has {actual}");
                self.findings.fatal(6, "RDE_OBJECT_COUNT_MISMATCH", message);
            }
        }

        for namespace in self.verdict.counts.keys() {
            let is_counted = self.manifest.header.iter().any(|(uri, _)| short(uri) == namespace);
            if !is_counted || !self.manifest.menu.iter().any(|uri| short(uri) == namespace) {
                self.findings.fatal(6, "RDE_UNEXPECTED_OBJECT", || {
                    format!("the header or the menu lacks {namespace}")
                });
            }
        }
    }

    fn object_types(&mut self, model: DepositDataModel, has_hosts: bool) {
        let is_counted = |namespace: &String| !UNCOUNTED.contains(&namespace.as_str());
        let own = |uri: &String| short(uri).to_owned();
        let menu: BTreeSet<String> = self.manifest.menu.iter().map(own).filter(is_counted).collect();
        let header: BTreeSet<String> =
            self.manifest.header.iter().map(|(uri, _)| own(uri)).filter(is_counted).collect();
        for namespace in menu.symmetric_difference(&header) {
            self.findings
                .add(5, "RDE_MENU_AND_HEADER_URIS_DIFFER", || format!("only one of them has {namespace}"));
        }

        let has_idn =
            self.expected.idn_tables.as_ref().map_or(self.total("IDN") > 0, |tables| !tables.is_empty());
        let kinds = [
            ("Domain", true),
            ("Registrar", true),
            ("EppParams", true),
            ("Contact", model != DepositDataModel::Minimum),
            ("Host", has_hosts),
            ("IDN", has_idn),
        ];
        let required = || kinds.iter().filter(|(_, is_required)| *is_required).map(|(kind, _)| *kind);

        // RFC 9022 has two namespaces for a kind of object, one for XML and one for CSV.
        let kind_of = |namespace: &String| {
            namespace.strip_prefix("rde").or(namespace.strip_prefix("csv")).map(str::to_owned)
        };

        for kind in required() {
            // rde-08, rde-09 and rde-11 look for objects of the other kinds
            let is_empty = matches!(kind, "Domain" | "Registrar" | "EppParams") && self.total(kind) == 0;
            if is_empty || !header.iter().any(|it| kind_of(it).as_deref() == Some(kind)) {
                self.findings.add(5, "RDE_MISSING_OBJECT_URI", || format!("the header counts no rde{kind}"));
            }
        }

        for namespace in menu.union(&header) {
            if !kind_of(namespace).is_some_and(|kind| kind == "NNDN" || required().any(|it| it == kind)) {
                self.findings.add(5, "RDE_UNEXPECTED_OBJECT_URI", || format!("this TLD has no {namespace}"));
            }
        }
    }

    fn models(&mut self, model: DepositDataModel, has_hosts: bool) {
        let kinds = [
            (7, "Domain", "RDE_DOMAIN_OBJECT_MISSING", None),
            (8, "Host", "RDE_HOST_OBJECT_MISSING", (!has_hosts).then_some("the TLD has host attributes")),
            (
                9,
                "Contact",
                "RDE_CONTACT_OBJECT_MISSING",
                (model == DepositDataModel::Minimum).then_some("the TLD has minimum data"),
            ),
            (10, "Registrar", "RDE_REGISTRAR_OBJECT_MISSING", None),
        ];
        for (case, kind, error, skipped) in kinds {
            match skipped {
                Some(reason) => self.verdict.skipped.push((case, reason)),
                None if self.total(kind) == 0 => {
                    self.findings.add(case, error, || format!("the deposit has no {}", kind.to_lowercase()));
                }
                None => {}
            }
        }

        if self.total("NNDN") == 0 {
            self.verdict.skipped.push((12, "the deposit has no NNDN"));
        }

        let objects = &self.objects;
        let findings = &mut self.findings;
        if model == DepositDataModel::Maximum {
            objects.without_registrant.report(
                findings,
                7,
                "RDE_DOMAIN_HAS_MISSING_REGISTRANT",
                "has no registrant",
            );
        }
        if has_hosts {
            let error = "RDE_DOMAIN_HAS_UNEXPECTED_HOST_ATTRIBUTES";
            objects.with_host_attributes.report(findings, 7, error, "has host attributes");
        } else {
            objects.with_host_objects.report(
                findings,
                7,
                "RDE_DOMAIN_HAS_UNEXPECTED_HOST_OBJECTS",
                "has host objects",
            );
        }
    }

    fn idn_tables(&mut self) {
        let found = &self.manifest.idn_tables;
        let expected = self.expected.idn_tables.as_ref().unwrap_or(found);
        let lacks = |all: &[String], id: &String| !all.iter().any(|it| it.eq_ignore_ascii_case(id));
        for id in expected.iter().filter(|id| lacks(found, id)) {
            self.findings
                .add(11, "RDE_IDN_OBJECT_MISSING", || format!("the deposit lacks the IDN table {id}"));
        }
        for id in found.iter().filter(|id| lacks(expected, id)) {
            self.findings.add(11, "RDE_IDN_OBJECT_UNEXPECTED", || format!("the TLD has no IDN table {id}"));
        }
        if found.is_empty() && expected.is_empty() {
            self.verdict.skipped.push((11, "the TLD has no IDN tables"));
        }
    }

    fn epp_parameters(&mut self, model: DepositDataModel, has_hosts: bool) {
        match self.count_of("rdeEppParams") {
            0 => {
                return self
                    .findings
                    .fatal(13, "RDE_MISSING_EPP_PARAMS_OBJECT", || "the deposit has none".into());
            }
            1 => {}
            count => self
                .findings
                .fatal(13, "RDE_MULTIPLE_EPP_PARAMS_OBJECTS", || format!("the deposit has {count}")),
        }

        let objects = &self.manifest.epp_objects;
        let extensions = &self.manifest.epp_extensions;
        let standard =
            [("domain", true), ("host", has_hosts), ("contact", model != DepositDataModel::Minimum)];
        for (name, is_required) in standard {
            match (objects.iter().any(|uri| short(uri) == name), is_required) {
                (false, true) => {
                    self.findings.add(13, "RDE_EPP_PARAMS_MISSING_OBJURI", || format!("{name} is missing"))
                }
                (true, false) => self.findings.add(13, "RDE_EPP_PARAMS_UNEXPECTED_OBJURI", || {
                    format!("this TLD has no {name} objects")
                }),
                _ => continue,
            };
        }

        let is_known = |uri: &&String| {
            (self.expected.is_epp_extension)(uri) || standard.iter().any(|(name, _)| short(uri) == *name)
        };
        for (uris, error) in
            [(objects, "RDE_EPP_PARAMS_UNEXPECTED_OBJURI"), (extensions, "RDE_EPP_PARAMS_UNEXPECTED_EXTURI")]
        {
            for uri in uris.iter().filter(|uri| !is_known(uri)) {
                self.findings.add(13, error, || format!("{uri} is not in IANA's registry of EPP extensions"));
            }
        }

        for name in
            ["secDNS-1.1", "rgp-1.0"].into_iter().filter(|name| !extensions.contains(&format!("{URN}{name}")))
        {
            self.findings.add(13, "RDE_EPP_PARAMS_MISSING_EXTURI", || format!("{name} is missing"));
        }
    }

    fn has_registrant_policy(&self) -> bool {
        self.manifest
            .policies
            .iter()
            .any(|(scope, element)| (local_name(scope), local_name(element)) == ("domain", "registrant"))
    }

    /// Only policies about the children of an object are checked against the objects.
    fn policies(&mut self, model: DepositDataModel) {
        if self.count_of("csvDomain") > 0 && self.count_of("rdeDomain") == 0 {
            return self.verdict.skipped.push((14, "the domains are in CSV files"));
        }

        for (scope, element) in &self.manifest.policies {
            let object = local_name(scope);
            let child = local_name(element);
            let Some((kind, _)) = KINDS.iter().find(|(_, name)| name.eq_ignore_ascii_case(object)) else {
                continue;
            };
            let having = self.manifest.children.get(object).and_then(|counts| counts.get(child)).copied();
            let lacking =
                self.count_of(&namespace_of("rde", *kind)).saturating_sub(having.unwrap_or_default());
            if lacking > 0 {
                let message = || {
                    format!(
                        "the policy requires <{child}>, which {lacking} {} lack",
                        RecordKind::plural(*kind)
                    )
                };
                self.findings.fatal(14, "RDE_POLICY_OBJECT_INVALID", message);
            }
        }

        let (error, message) = match (model == DepositDataModel::Maximum, self.has_registrant_policy()) {
            (true, false) if self.manifest.policies.is_empty() => {
                ("RDE_POLICY_OBJECT_MISSING", "maximum data needs a policy")
            }
            (true, false) => ("RDE_POLICY_OBJECT_MISSING_OBJECTS", "no policy requires a registrant"),
            (false, true) => {
                ("RDE_POLICY_OBJECT_INVALID", "a policy requires a registrant, and the data model doesn't")
            }
            _ => return,
        };
        self.findings.add(14, error, || message.into());
    }

    fn required_registrant(&mut self, model: DepositDataModel) {
        if self.count_of("csvDomain") == 0 {
            return self.verdict.skipped.push((15, "the domains are in the XML file"));
        }
        let (error, state) = match (model == DepositDataModel::Maximum, self.manifest.is_registrant_required)
        {
            (true, None) => ("RDE_ISREQUIRED_ATTRIBUTE_IS_ABSENT", "absent"),
            (true, Some(false)) => ("RDE_ISREQUIRED_ATTRIBUTE_IS_FALSE", "false"),
            (false, Some(true)) => ("RDE_ISREQUIRED_ATTRIBUTE_IS_TRUE", "true"),
            _ => return,
        };
        self.findings.add(15, error, || format!("isRequired of fRegistrant is {state}"));
    }
}

/// `domain` for `//rde:deposit/rde:contents/rdeDomain:domain`.
fn local_name(path: &str) -> &str {
    path.rsplit(['/', ':']).next().unwrap_or(path)
}
