//! Reads the forms and texts of the panel's pages. It knows only the HTML that the panel's templates write.

#[derive(Clone)]
pub struct HtmlForm {
    pub is_post: bool,
    pub action: String,
    pub fields: Vec<HtmlField>,
}

#[derive(Clone)]
pub struct HtmlField {
    pub name: String,
    /// The type of an input, or `select` or `textarea`.
    pub kind: String,
    /// What a browser would send; `None` for a box that is not checked.
    pub value: Option<String>,
    pub is_required: bool,
    /// The values of a select's options, or that of a radio button.
    pub options: Vec<String>,
}

impl HtmlForm {
    /// Which step of a longer form it is.
    pub fn step(&self) -> Option<&str> {
        self.fields.iter().find(|field| field.name == "step")?.value.as_deref()
    }
}

fn unescape(html: &str) -> String {
    let entities =
        [("&#34;", "\""), ("&#39;", "'"), ("&#60;", "<"), ("&#62;", ">"), ("&#38;", "&"), ("&amp;", "&")];
    entities.iter().fold(html.to_owned(), |text, (entity, character)| text.replace(entity, character))
}

/// The value of an attribute in an opening tag.
pub fn attribute(tag: &str, name: &str) -> Option<String> {
    Some(unescape(tag.split_once(&format!(" {name}=\""))?.1.split('"').next()?))
}

/// What a reader sees.
pub fn text(html: &str) -> String {
    let pieces = html.split('<').map(|piece| piece.split_once('>').map_or(piece, |(_, text)| text));
    unescape(&pieces.collect::<String>())
}

/// The content of each element that begins with `start`, such as `<td`, up to the first `end`.
pub fn contents<'h>(html: &'h str, start: &'h str, end: &'h str) -> impl Iterator<Item = &'h str> {
    html.split(start).skip(1).filter_map(move |rest| rest.split_once('>')?.1.split(end).next())
}

/// The texts of a page's alerts and of its fields' errors.
pub fn alerts(html: &str) -> String {
    let notes = contents(html, "<div class=\"note ", "</div>");
    notes.chain(contents(html, "<span class=\"err\"", "</span>")).map(text).collect()
}

pub fn forms(html: &str) -> Vec<HtmlForm> {
    let form = |rest: &str| {
        let (tag, content) = rest.split("</form>").next()?.split_once('>')?;
        let mut all = fields(content);
        // checkboxes in a table belong to a form by its id
        if let Some(id) = attribute(tag, "id") {
            let outside =
                html.split_inclusive('>').filter(|piece| piece.contains(&format!(" form=\"{id}\"")));
            all.extend(outside.flat_map(fields));
        }
        Some(HtmlForm {
            is_post: tag.contains("method=\"post\""),
            action: attribute(tag, "action")?,
            fields: all,
        })
    };
    html.split("<form").skip(1).filter_map(form).collect()
}

fn fields(html: &str) -> Vec<HtmlField> {
    let field = |(at, _): (usize, &str)| {
        let rest = &html[at + 1..];
        let element = ["input", "select", "textarea"].into_iter().find(|name| rest.starts_with(name))?;
        let (tag, rest) = rest.split_once('>')?;
        let content = || rest.split(&format!("</{element}>")).next();
        let kind = attribute(tag, "type").unwrap_or_else(|| element.to_owned());
        let tags = match kind.as_str() {
            "select" => content()?.split("<option").skip(1).collect(),
            "radio" => vec![tag],
            _ => Vec::new(),
        };
        let options: Vec<String> = tags.iter().filter_map(|tag| attribute(tag, "value")).collect();
        let value = match kind.as_str() {
            "select" => {
                options.get(tags.iter().position(|tag| tag.contains(" selected>")).unwrap_or(0)).cloned()
            }
            "textarea" => Some(unescape(content()?.trim_start_matches('\n'))),
            "checkbox" | "radio" => attribute(tag, "value").filter(|_| tag.contains(" checked")),
            _ => Some(attribute(tag, "value").unwrap_or_default()),
        };
        Some(HtmlField {
            name: attribute(tag, "name")?,
            kind,
            value,
            is_required: tag.contains(" required"),
            options,
        })
    };
    html.match_indices('<').filter_map(field).collect()
}
