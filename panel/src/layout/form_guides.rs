//! The section of the manual for each form whose tab's guide is about something else.

/// The beginning of a path, in which `*` is any one segment, and the guide below `docs/`. The first row that fits counts.
type Guides = &'static [(&'static str, &'static str)];

const STAFF: Guides = &[
    ("/me", "how-to/control-panel.md#sign-in"),
    ("/domains/*/code", "how-to/domains.md#move-a-domain-to-another-registrar"),
    ("/domains/new", "how-to/control-panel.md#register-a-domain"),
    ("/domains/*/hold", "how-to/domains.md#put-a-domain-on-hold"),
    ("/domains/*/release", "how-to/domains.md#put-a-domain-on-hold"),
    ("/domains/*/lock", "how-to/domains.md#lock-a-domain"),
    ("/domains/*/unlock", "how-to/domains.md#lock-a-domain"),
    ("/domains/*/statuses", "how-to/domains.md#lock-a-domain"),
    ("/domains/*/update", "how-to/domains.md#edit-renew-or-delete-a-domain"),
    ("/domains/*/renew", "how-to/domains.md#edit-renew-or-delete-a-domain"),
    ("/domains/*/delete", "how-to/domains.md#edit-renew-or-delete-a-domain"),
    ("/domains/*/restore", "how-to/domains.md#restore-a-domain"),
    ("/domains/*/move", "how-to/domains.md#move-a-domain-to-another-registrar"),
    ("/domains/*/exempt", "how-to/domains.md#exempt-a-domain-from-expiry"),
    ("/domains/*/history", "how-to/domains.md#look-into-the-past"),
    ("/domains/*/approve", "how-to/control-panel.md#follow-transfers"),
    ("/domains/*/reject", "how-to/control-panel.md#follow-transfers"),
    ("/domains/*/cancel", "how-to/control-panel.md#follow-transfers"),
    ("/domains/*/registry-lock", "how-to/registry-lock.md#request-a-change"),
    ("/domains/*/verification", "how-to/verification.md"),
    ("/dependents", "how-to/domains.md#domains-that-others-depend-on"),
    ("/bulk", "how-to/control-panel.md#change-a-portfolio-or-undo"),
    ("/bulk-actions/*/cancel", "how-to/undo.md#cancel-a-job"),
    ("/undo", "how-to/undo.md#select-and-undo-changes"),
    ("/applications/*", "how-to/launch.md#decide-who-gets-a-name"),
    ("/contacts/new", "how-to/control-panel.md#add-or-change-a-contact"),
    ("/contacts/*/update", "how-to/control-panel.md#add-or-change-a-contact"),
    ("/contacts/*/judge", "how-to/verification.md#review-proofs"),
    ("/hosts/new", "how-to/control-panel.md#add-or-change-a-host"),
    ("/hosts/*/update", "how-to/control-panel.md#add-or-change-a-host"),
    ("/cases/new", "how-to/cases.md#handle-a-report"),
    ("/cases/close", "how-to/cases.md#merge-and-close-reports"),
    ("/cases/merge", "how-to/cases.md#merge-and-close-reports"),
    ("/cases/statistics", "how-to/cases.md#statistics"),
    ("/cases/*/act", "how-to/cases.md#measures"),
    ("/cases/*/files", "how-to/cases.md#files"),
    ("/notices/new", "how-to/notices.md#send-a-notice"),
    ("/maintenance", "how-to/notices.md#schedule-a-maintenance"),
    ("/seller", "how-to/billing.md#set-up-invoices"),
    ("/close-month", "how-to/billing.md#close-a-month"),
    ("/tax", "how-to/billing.md#file-a-vat-return"),
    ("/charges", "how-to/billing.md#refund-a-charge"),
    ("/invoices/*/correct", "how-to/billing.md#correct-an-invoices-recipient"),
    ("/invoices/*/remind", "how-to/payments.md#see-who-owes-what"),
    ("/entries/*/reverse", "how-to/payments.md#reverse-a-payment"),
    ("/payments/import", "how-to/payments.md#import-a-bank-statement"),
    ("/payments/*", "how-to/payments.md#assign-a-payment"),
    ("/reports/*", "how-to/monthly-reports.md#send-the-reports"),
    ("/registrars/new", "how-to/registrars.md#onboard-a-registrar"),
    ("/registrars/*/update", "how-to/registrars.md#onboard-a-registrar"),
    ("/registrars/*/credentials", "how-to/registrars.md#control-its-access"),
    ("/registrars/*/access", "how-to/registrars.md#control-its-access"),
    ("/registrars/*/password", "how-to/registrars.md#control-its-access"),
    ("/registrars/*/suspend", "how-to/registrars.md#suspend-a-registrar"),
    ("/registrars/*/resume", "how-to/registrars.md#suspend-a-registrar"),
    ("/registrars/*/freeze", "how-to/registrars.md#freeze-a-registrar"),
    ("/registrars/*/unfreeze", "how-to/registrars.md#freeze-a-registrar"),
    ("/registrars/*/delete", "how-to/registrars.md#delete-an-unused-registrar"),
    ("/registrars/*/account", "how-to/billing.md#open-an-account"),
    ("/registrars/*/close-account", "how-to/billing.md#change-a-registrars-currency"),
    ("/registrars/*/billing", "how-to/billing.md#set-up-invoices"),
    ("/registrars/*/credit", "how-to/billing.md#credit-or-debit-a-registrar"),
    ("/new-tld", "how-to/policy.md#start-closed"),
    ("/zones/*/rules", "how-to/policy.md#change-a-rule"),
    ("/zones/*/open", "how-to/policy.md#start-closed"),
    ("/zones/*/close", "how-to/policy.md#close-a-tld"),
    ("/zones/*/delete", "how-to/policy.md#delete-an-empty-tld"),
    ("/zones/*/prices", "how-to/billing.md#set-prices"),
    ("/zones/*/promotion", "how-to/billing.md#run-a-promotion"),
    ("/zones/*/launch", "how-to/launch.md#plan-the-phases"),
    ("/zones/*/phase", "how-to/launch.md#plan-the-phases"),
    ("/zones/*/pause", "how-to/pause.md"),
    ("/zones/*/withheld", "how-to/dns.md#mass-removals"),
    ("/cluster/drill", "how-to/drills.md#run-a-drill"),
    ("/write-budget", "how-to/write-budgets.md#set-the-default"),
    ("/readiness/finding", "how-to/doctor.md#accept-a-finding"),
    ("/alarms/close", "how-to/domains.md#the-alarm-for-mass-changes"),
    ("/approval-settings", "how-to/users.md#four-eyes-approval"),
    ("/disclosure/enter", "how-to/disclosure.md#answer-a-letter"),
    ("/disclosure/*", "how-to/disclosure.md#decide-a-request"),
    ("/requesters", "how-to/disclosure.md#give-an-authority-an-account"),
    ("/privacy/retention", "how-to/personal-data.md#set-retention-periods"),
    ("/privacy/registrant", "how-to/personal-data.md#find-out-who-held-a-domain"),
    ("/privacy/*", "how-to/personal-data.md#answer-a-data-subjects-request"),
    ("/people/new", "how-to/users.md#invite-a-user"),
    ("/people/*/secrets", "how-to/users.md#replace-a-lost-second-factor"),
    ("/people/*/suspend", "how-to/somebody-leaves.md#suspend-the-user"),
    ("/people/*/remove", "how-to/somebody-leaves.md#remove-the-user"),
    ("/people/*/credentials", "how-to/somebody-leaves.md#end-what-still-works"),
    ("/roles", "how-to/users.md#add-or-change-a-role"),
];

const REGISTRAR: Guides = &[
    ("/me", "how-to/registrar-panel.md#change-your-own-account"),
    ("/registrars/*/freeze", "how-to/registrar-panel.md#set-up-epp-access"),
    ("/developers/tokens", "how-to/api-tokens.md#create-and-revoke-a-token"),
    ("/developers/webhooks", "how-to/webhooks.md#receive-them"),
    ("/domains/new", "how-to/registrar-panel.md#register-a-domain"),
    ("/domains/*/approve", "how-to/registrar-panel.md#answer-a-transfer"),
    ("/domains/*/reject", "how-to/registrar-panel.md#answer-a-transfer"),
    ("/domains/*/cancel", "how-to/registrar-panel.md#answer-a-transfer"),
    ("/domains/*/registry-lock", "how-to/registrar-panel.md#request-a-registry-lock"),
    ("/domains/*/history", "how-to/registrar-panel.md#see-who-changed-what"),
    ("/domains/*", "how-to/registrar-panel.md#change-a-domain"),
    ("/bulk/transfer", "how-to/registrar-panel.md#transfer-a-domain"),
    ("/bulk/portfolio", "how-to/registrar-panel.md#change-a-portfolio-or-undo"),
    ("/bulk", "how-to/registrar-panel.md#change-many-domains"),
    ("/undo", "how-to/registrar-panel.md#change-a-portfolio-or-undo"),
    ("/contacts/*/approve", "how-to/registrar-panel.md#answer-a-transfer"),
    ("/contacts/*/reject", "how-to/registrar-panel.md#answer-a-transfer"),
];

/// The guide of the page at `path`. `None`: it has that of its tab.
pub fn find(path: &str, is_staff: bool) -> Option<&'static str> {
    let guides = if is_staff { STAFF } else { REGISTRAR };
    guides.iter().find(|(start, _)| begins_with(path, start)).map(|(_, guide)| *guide)
}

fn begins_with(path: &str, start: &str) -> bool {
    let mut segments = path.split('/');
    start.split('/').all(|wanted| segments.next().is_some_and(|own| wanted == "*" || wanted == own))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::routes;

    #[test]
    fn each_row_has_a_route_and_is_not_hidden_by_an_earlier_one() {
        for (guides, is_staff) in [(STAFF, true), (REGISTRAR, false)] {
            for (start, guide) in guides {
                let fits = |route: &str| {
                    let mut segments = route.split('/');
                    start.split('/').all(|own| {
                        segments.next().is_some_and(|it| it == own || own == "*" || it.starts_with('{'))
                    })
                };
                assert!(routes::all().iter().any(|route| fits(route.path)), "{start}");
                assert_eq!(find(start, is_staff), Some(*guide), "{start}");
            }
        }
    }
}
