//! ICANN's test data: rows of values, some of which are random. `data/README.md` explains the notation.

use std::collections::BTreeMap;

const LETTERS: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const DIGITS: &str = "0123456789";
/// Longest label in characters.
const LABEL_MAX: usize = 60;

/// A row with its final values. Columns that the sheet does not have are empty.
#[derive(Clone, Debug, Default)]
pub struct Cells(BTreeMap<String, String>);

impl Cells {
    pub fn get(&self, column: &str) -> &str {
        self.0.get(column).map_or("", String::as_str)
    }

    pub fn set(&mut self, column: &str, value: String) {
        self.0.insert(column.to_owned(), value);
    }

    pub fn should_pass(&self) -> bool {
        self.get("passOrFail") == "pass"
    }
}

/// The values of `$NAME` in the cells of a sheet.
pub type Variables<'v> = &'v [(&'v str, &'v str)];

/// The rows as written in the file. Blank cells have the text of the cell above.
#[derive(Debug)]
pub struct TestDataTable {
    columns: Vec<String>,
    rows: Vec<Vec<String>>,
}

impl TestDataTable {
    /// # Panics
    /// The sheet is malformed. The sheets are part of the program, and its tests read them.
    pub fn parse(text: &str) -> TestDataTable {
        let mut reader = csv::Reader::from_reader(text.as_bytes());
        let columns = reader.headers().expect("a sheet has columns").iter().map(str::to_owned).collect();
        let mut rows: Vec<Vec<String>> = Vec::new();
        for record in reader.records() {
            let record = record.expect("every row has all columns");
            let above = rows.last();
            let cell = |(column, cell): (usize, &str)| match above {
                Some(above) if cell.is_empty() => above[column].clone(),
                _ => cell.to_owned(),
            };
            let row = record.iter().enumerate().map(cell).collect();
            rows.push(row);
        }
        TestDataTable { columns, rows }
    }

    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Describes for the report how a row differs from the previous one.
    pub fn label(&self, row: usize) -> String {
        let changes = |column: &usize| row > 0 && self.rows[row][*column] != self.rows[row - 1][*column];
        let is_value =
            |column: &usize| !["passOrFail", "errorCode"].contains(&self.columns[*column].as_str());
        let changed = (0..self.columns.len()).filter(is_value).filter(changes);
        let changed = changed.map(|column| format!("{} {}", self.columns[column], self.rows[row][column]));
        let mut label = [format!("row {row}")].into_iter().chain(changed).collect::<Vec<_>>().join(", ");
        if let Some((end, _)) = label.char_indices().nth(LABEL_MAX) {
            label.replace_range(end.., "…");
        }
        label
    }

    /// Creates the values of a row. `above` has the values of the previous row.
    pub fn values(&self, row: usize, above: &Cells, rng: &mut Rng, variables: Variables<'_>) -> Cells {
        let mut generated = Cells::default();
        for (column, cell) in self.columns.iter().zip(&self.rows[row]) {
            let value = match cell.strip_prefix('{').and_then(|cell| cell.strip_suffix('}')) {
                None => cell.clone(),
                Some("EMPTY") => String::new(),
                Some("PREVIOUS") => above.get(column).to_owned(),
                Some("AUTO") => rng.value(column),
                Some(terms) => terms.split(" & ").map(|term| rng.term(term, &generated, variables)).collect(),
            };
            generated.set(column, value);
        }
        generated
    }
}

/// Random values. The same seed gives the same values.
#[derive(Debug)]
pub struct Rng(u64);

impl Rng {
    pub fn new(seed: u64) -> Rng {
        Rng(seed)
    }

    fn below(&mut self, limit: usize) -> usize {
        // A linear congruential generator with Knuth's constants. Only the high bits are good.
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap_or(0) % limit
    }

    fn string_from(&mut self, alphabet: &str, length: usize) -> String {
        (0..length).map(|_| char::from(alphabet.as_bytes()[self.below(alphabet.len())])).collect()
    }

    /// Returns random letters and digits.
    pub fn letters(&mut self, length: usize) -> String {
        self.string_from(LETTERS, length)
    }

    pub fn one_of<'c>(&mut self, choices: &[&'c str]) -> &'c str {
        choices[self.below(choices.len())]
    }

    /// Returns the value of `{AUTO}`: a random one that the schemas allow.
    pub fn value(&mut self, column: &str) -> String {
        match column {
            "id" => {
                let length = 3 + self.below(14);
                self.letters(length)
            }
            "postalInfoType" => self.one_of(&["int", "loc"]).to_owned(),
            "cc" => self.one_of(&["AQ", "BR", "DE", "JP", "NL", "TV", "US", "ZA"]).to_owned(),
            // At most 17 characters.
            "voice" | "fax" => {
                format!("+{}.{}", self.string_from("123456789", 3), self.string_from(DIGITS, 12))
            }
            "voiceExt" | "faxExt" => self.string_from(DIGITS, 4),
            "email" => format!("{}@{}.example", self.letters(64), self.letters(12)),
            "pc" => self.letters(16),
            "keyTag" => self.string_from("123456789", 4),
            _ => self.letters(32),
        }
    }

    fn term(&mut self, term: &str, row: &Cells, variables: Variables<'_>) -> String {
        let count =
            |name: &str| term.strip_prefix(name)?.strip_prefix('(')?.strip_suffix(')')?.parse::<usize>().ok();
        if let Some(text) = term.strip_prefix('"').and_then(|text| text.strip_suffix('"')) {
            text.to_owned()
        } else if let Some(length) = count("RANDCHARS").or_else(|| count("RANDASCII")) {
            self.letters(length)
        } else if let Some(bytes) = count("RANDHEX") {
            self.string_from("0123456789ABCDEF", 2 * bytes)
        } else if term == "$name" {
            row.get("name").to_owned()
        } else {
            let known = variables.iter().find(|(name, _)| *name == term);
            known.map_or_else(|| panic!("{term} has no value here"), |(_, value)| (*value).to_owned())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blank_cells_get_new_values_and_previous_ones_are_kept() {
        let test_table = TestDataTable::parse(
            "name,ip\n\"{\"\"ns.\"\" & RANDCHARS(8) & $TLD}\",v4\n,{EMPTY}\n{PREVIOUS},v6\n",
        );
        let mut rng = Rng::new(1);
        let mut rows = vec![Cells::default()];
        for row in 0..test_table.len() {
            rows.push(test_table.values(row, &rows[row], &mut rng, &[("$TLD", ".example")]));
        }
        let name = |row: usize| rows[row].get("name");
        assert!(name(1).starts_with("ns.") && name(1).ends_with(".example"));
        assert!(name(1) != name(2) && name(2) == name(3));
        assert_eq!(rows[2].get("ip"), "");
    }
}
