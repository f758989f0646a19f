//! ICANN's test labels for one IDN table, from its repository `rst-idn-test-labels`.

/// The labels of one file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IdnLabels {
    /// The language tag of the table.
    pub tag: String,
    pub(crate) allocatable: Vec<AllocatableLabel>,
    pub(crate) unallocatable: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AllocatableLabel {
    pub label: String,
    /// Each with whether it is allocatable under this table.
    pub variants: Vec<(String, bool)>,
}

impl IdnLabels {
    /// Reads the YAML that ICANN writes: one key or item on each line. `None` if there is no tag or no allocatable label.
    pub fn parse(text: &str) -> Option<IdnLabels> {
        let mut labels = IdnLabels::default();
        let mut is_unallocatable = false;
        let mut outer_indent = None;

        for line in text.lines() {
            let content = line.split('#').next().unwrap_or_default().trim();
            let indent = line.len() - line.trim_start().len();
            let (key, value) = content.split_once(':').unwrap_or((content, ""));
            match key {
                "tag" => labels.tag = unquoted(value).into(),
                "allocatableLabels" | "unallocatableLabels" => is_unallocatable = key.starts_with("un"),
                _ if is_unallocatable => {
                    labels.unallocatable.extend(key.strip_prefix("- ").map(|it| unquoted(it).into()));
                }
                "- label" if indent <= *outer_indent.get_or_insert(indent) => {
                    labels
                        .allocatable
                        .push(AllocatableLabel { label: unquoted(value).into(), variants: Vec::new() });
                }
                "- label" => labels.allocatable.last_mut()?.variants.push((unquoted(value).into(), false)),
                "variantTLDAllocatability" => {
                    if let Some((_, is_allocatable)) = labels.allocatable.last_mut()?.variants.last_mut() {
                        *is_allocatable = value.split(['[', ',', ']']).any(|tag| unquoted(tag) == labels.tag);
                    }
                }
                _ => {}
            }
        }

        Some(labels).filter(|labels| !labels.tag.is_empty() && !labels.allocatable.is_empty())
    }

    /// An A-label that the table allows.
    pub(crate) fn any_a_label(&self) -> Option<&str> {
        self.allocatable.iter().map(|it| it.label.as_str()).find(|label| label.starts_with("xn--"))
    }
}

fn unquoted(text: &str) -> &str {
    text.trim().trim_matches(['"', '\''])
}
