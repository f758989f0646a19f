//! What can be read of the tables without keys, as in a backup. Each table names one subject in
//! `table_declarations.rs`, and the list in `SECURITY.md` is generated from both.

use words::words;

words! {
    /// A subject of the state, the most sensitive first. Add each new field that isn't sealed to its text.
    pub enum Exposure {
        Disclosure = "disclosure requests" =>
            "Which account asked about which domain, on which legal basis, whether it asked for secrecy, and who \
             decided what. Each account's name, organisation and kind. An individual requester is a keyed hash. \
             Until the decision, keyed hashes of the registrant's data, and who has read it.",
        Cases = "cases" =>
            "Each abuse case, court order and dispute: its category, source, reference (such as a court's file \
             number), domains, measures, deadlines, who acted, and the sizes of its files. Which feed listed \
             which domain.",
        Contacts = "contacts" =>
            "Handle, registrar, statuses, country, state or province, kind of registrant, kind of identity \
             number, signs of false data, and what was verified, how and when. Every field that the registrar \
             discloses. A legal person's name, address, phone number and role mailbox, even if no TLD publishes \
             them. Keyed hashes show which contacts share a value.",
        Verification = "verification" =>
            "Which contact has to prove what, why, and by when. Which registrar's attestations are being revoked. \
             Who has read the data of a contact with a case, and its keyed hashes then.",
        Domains = "domains and hosts" =>
            "All of them, with their registrars, statuses, contacts' handles, pending transfers and pending \
             creates.",
        Locks = "locks and holds" =>
            "Which domain is restricted by what. When a registry lock is open, and who requested which change.",
        Launch = "launches" =>
            "Each application, with its name, registrar, contacts' handles and price. The IDs and labels of \
             marks, the Clearinghouse's lists, and LORDN files.",
        Policies = "policies" =>
            "Settings, policies and their drafts, prices, promotions, reserved names with their notes, the \
             host names of the services, and the terms and SHA-256 hashes of allocation tokens.",
        Registrars = "registrars" =>
            "Address, e-mail addresses, phone numbers, VAT ID, allowed networks, certificates' fingerprints, \
             limits, alarms, and the note of a suspension or freeze.",
        RegistrarApi = "API tokens and webhooks" =>
            "Each token's name, creator, scopes, last characters, hash and last use. Each webhook's host and \
             deliveries, and its whole URL until that is sealed.",
        Users = "users" =>
            "Name, role, employer, Unix users, certificates' fingerprints, passkeys' names and public keys, \
             hashes of recovery codes, how many wrong codes were entered, who invited or suspended whom, and the lines of the daily mail.",
        Sessions = "sessions" =>
            "Who signed in to the control panel when, and the hashes of their cookies.",
        Approvals = "approvals" =>
            "Each request, with its command, author, reason and decision, and keyed hashes of the contacts that it \
             names. What each user did without approval in \
             a day.",
        Billing = "billing" =>
            "Each registrar's balance, credit limit, charges and invoices. The registry's address and bank \
             accounts.",
        Payments = "payments" =>
            "Day, amount, registrar, payment reference, and the bank's or card processor's transaction ID.",
        Messages = "messages" =>
            "Poll messages, the texts of notices and maintenance, when mail was sent, and the mail server's \
             errors.",
        Zones = "DNS" =>
            "Whole zones, withheld removals, findings about delegations, and the providers' servers.",
        Reports = "reports and escrow" =>
            "Monthly figures and reports. The host, user name and public keys of each destination, and what was \
             delivered.",
        Jobs = "jobs" =>
            "Deadlines, imports, repairs, and bulk actions with their authors, reasons and results.",
        Journal = "the journal" =>
            "Who did what and when, the old values, and the reasons that staff gave, also for viewing personal \
             data.",
        Cluster = "the cluster" =>
            "Nodes, the fingerprints of certificates and keys, the recovery key's public half, drills, accepted \
             findings, current failures, and query rules with their reasons.",
        Ciphertext = "sealed values" =>
            "Only their length, and what they belong to.",
    }
    /// What its tables hold in clear.
    pub fn readable;
}
