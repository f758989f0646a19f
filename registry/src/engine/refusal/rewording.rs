//! Shows the English reasons that older refusals store in today's words.

/// Phrases in stored reasons, each with the phrase to show instead.
const REWORDED: &[(&str, &str)] = &[
    ("is no proposal any more", "is no longer proposed"),
    ("was proposed anew meanwhile", "was replaced by a newer proposal"),
    // Usernames are shared by all registrars, and none may learn who works for another.
    (
        "somebody has it, or had it; the journal names people, so names are never used again",
        "it is not available",
    ),
    ("it is not the person's", "it does not belong to this user"),
    ("it stands for a person already", "it already belongs to a user"),
    ("people of registrars", "users of registrars"),
    ("is for people of", "is for users of"),
    ("people already;", "users already;"),
    ("the registry's people", "the registry's staff"),
    ("people decide", "users decide"),
    ("lies in the zone", "is in the TLD"),
    ("fills 1 to 1000 zones", "must include 1 to 1000 TLDs"),
    ("has no holder", "has no registrant"),
    ("the zone has no prices", "the TLD has no prices"),
    ("the zone has no level", "the TLD has no level"),
    ("does not fill the zone", "does not include the TLD"),
    ("the zone's policy", "the TLD's policy"),
    ("a zone inside another one lies", "a TLD inside another one must be"),
    ("money seller", "billing seller"),
    // What an empty list admits to EPP depends on the feature level, and on the other list.
    (
        "and the registrar could come from anywhere: add a network in the same command, or say that it may come from anywhere",
        "so API tokens would work from any address: add another network in the same command, or suspend the registrar",
    ),
    ("without any the password alone would let in", "EPP logins would no longer need a certificate"),
];

/// The text to show for a stored reason. The stored text is part of the digest, so it can't be reworded itself.
pub fn reworded(stored: &str) -> String {
    match REWORDED.iter().find(|(old, _)| stored.contains(*old)) {
        Some((old, new)) => stored.replacen(*old, new, 1),
        None => stored.to_owned(),
    }
}
