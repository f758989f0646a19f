//! Made-up labels and registrants. The same number always gives the same one.

const FIRST_WORDS: [&str; 53] = [
    "amber", "alder", "autumn", "birch", "blue", "bold", "bright", "calm", "cedar", "clever", "coast",
    "copper", "coral", "daily", "delta", "early", "ember", "fair", "fern", "first", "fresh", "golden",
    "grand", "green", "happy", "hazel", "heron", "iron", "ivory", "juniper", "kind", "little", "lucky",
    "maple", "meadow", "north", "oak", "open", "pine", "plain", "quick", "quiet", "raven", "river", "royal",
    "salt", "silver", "slate", "sunny", "true", "urban", "wild", "willow",
];
const SECOND_WORDS: [&str; 59] = [
    "art", "bakery", "bikes", "boats", "books", "brew", "build", "cafe", "camp", "care", "clinic", "cloud",
    "club", "coach", "code", "craft", "dance", "dental", "design", "energy", "events", "farm", "films",
    "fitness", "flowers", "foods", "forge", "games", "garden", "goods", "guide", "homes", "hotel", "kitchen",
    "labs", "law", "legal", "market", "media", "motors", "music", "office", "paper", "pets", "photo",
    "press", "print", "radio", "repair", "school", "shoes", "sports", "store", "studio", "tailor", "tools",
    "tours", "wines", "works",
];
const GIVEN_NAMES: [&str; 13] = [
    "Anna", "Bram", "Chloe", "Daan", "Elif", "Finn", "Greta", "Hugo", "Ines", "Jonas", "Kira", "Luca", "Mila",
];
const SURNAMES: [&str; 11] = [
    "Bakker", "Costa", "Dekker", "Evans", "Fischer", "Haddad", "Jansen", "Kowalski", "Moreau", "Novak",
    "Visser",
];

fn pick(words: &[&'static str], number: usize) -> &'static str {
    words[number % words.len()]
}

/// The lengths of the lists are prime, so the first 3,127 labels differ.
pub fn label(number: usize) -> String {
    let hyphen = if number.is_multiple_of(3) { "-" } else { "" };
    format!("{}{hyphen}{}", pick(&FIRST_WORDS, number * 17), pick(&SECOND_WORDS, number * 23))
}

/// A label for which `town` verifies the registrant.
pub fn risky_label(number: usize) -> String {
    format!("{}-bank-login", pick(&FIRST_WORDS, number))
}

pub fn registrant(number: usize) -> String {
    format!("{} {}", pick(&GIVEN_NAMES, number), pick(&SURNAMES, number))
}
