//! Turns a page of the manual into HTML. All tags come from the renderer, and none from the page's text.

use super::{PATH, find};
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd, html::push_html};
use std::{collections::BTreeSet, mem};

pub struct Article {
    /// The text of the first heading.
    pub title: String,
    pub html: String,
}

/// Renders the page that has this path in the repository.
pub fn render(path: &str, source: &str) -> Article {
    let mut events = sanitize(path, Parser::new_ext(source, Options::ENABLE_TABLES));
    let title = add_anchors(&mut events);
    let mut html = String::new();
    push_html(&mut html, events.into_iter());

    // Wide tables and code scroll, also with the keyboard. Text is escaped by now, so only tags match.
    let html = html
        .replace("<table>", r#"<div class="table" tabindex="0"><table>"#)
        .replace("</table>", "</table></div>")
        .replace("<pre>", r#"<pre tabindex="0">"#);
    Article { title, html }
}

/// Turns raw HTML into text. A link or an image without a valid target leaves only its text.
fn sanitize<'s>(path: &str, parser: impl Iterator<Item = Event<'s>>) -> Vec<Event<'s>> {
    let mut events = Vec::new();
    // A block comes line by line, and a comment can span lines.
    let mut raw_block = String::new();
    // Whether each open link or image is kept. They can nest.
    let mut kept = Vec::new();

    for mut event in parser {
        match &mut event {
            Event::Start(Tag::HtmlBlock) => {}
            Event::Html(line) => raw_block.push_str(line),
            Event::End(TagEnd::HtmlBlock) => {
                let text = without_comments(&mem::take(&mut raw_block));
                if !text.trim().is_empty() {
                    let text = Event::Text(text.into());
                    events.extend([Event::Start(Tag::Paragraph), text, Event::End(TagEnd::Paragraph)]);
                }
            }
            Event::InlineHtml(raw) => events.push(Event::Text(without_comments(raw).into())),

            Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                let url = resolve(path, dest_url);
                kept.push(url.is_some());
                if let Some(url) = url {
                    *dest_url = url.into();
                    events.push(event);
                }
            }
            Event::End(TagEnd::Link | TagEnd::Image) => {
                if kept.pop() == Some(true) {
                    events.push(event);
                }
            }

            // Aligned columns would get `style` attributes, which the content security policy forbids.
            Event::Start(Tag::Table(_)) => events.push(Event::Start(Tag::Table(Vec::new()))),
            _ => events.push(event),
        }
    }
    events
}

fn without_comments(raw: &str) -> String {
    let mut parts = raw.split("<!--");
    let first = parts.next();
    first.into_iter().chain(parts.filter_map(|part| Some(part.split_once("-->")?.1))).collect()
}

/// The URL of a link on the page `from`. `None`: it leads neither to the web nor to a file of the manual.
///
/// On `docs/how-to/users.md`, the link `../README.md#start` becomes `/help/docs/README.md#start`.
fn resolve(from: &str, link: &str) -> Option<String> {
    if ["#", "https://", "http://"].iter().any(|start| link.starts_with(start)) {
        return Some(link.into());
    }

    let (file, fragment) = link.split_at(link.find('#').unwrap_or(link.len()));
    let mut segments: Vec<&str> = from.split('/').collect();
    segments.pop();
    for segment in file.split('/') {
        match segment {
            "." => {}
            ".." => _ = segments.pop()?,
            name => segments.push(name),
        }
    }
    let path = segments.join("/");
    find(&path).map(|_| format!("{PATH}{path}{fragment}"))
}

/// Gives each heading its anchor, and returns the text of the first one.
fn add_anchors(events: &mut [Event<'_>]) -> String {
    let mut title = None;
    let mut used = BTreeSet::new();
    for heading in events.split_inclusive_mut(|event| matches!(event, Event::End(TagEnd::Heading(_)))) {
        let mut from_start =
            heading.iter_mut().skip_while(|it| !matches!(it, Event::Start(Tag::Heading { .. })));
        let Some(Event::Start(Tag::Heading { level, id, .. })) = from_start.next() else { continue };

        // The parts of the contents have top-level headings too, but a page has only one.
        if title.is_some() {
            *level = HeadingLevel::H2.max(*level);
        }
        let mut text = String::new();
        for event in from_start {
            match event {
                Event::Text(part) | Event::Code(part) => text.push_str(part),
                Event::End(TagEnd::Heading(end)) => *end = *level,
                _ => {}
            }
        }
        *id = Some(unique_anchor(&text, &mut used).into());
        title.get_or_insert(text);
    }
    title.unwrap_or_default()
}

/// The anchor that mdBook makes, so that the same links work on the site. `Can't log in?` gets `cant-log-in`, and
/// `cant-log-in-1` when it comes again.
fn unique_anchor(heading: &str, used: &mut BTreeSet<String>) -> String {
    let mut base = heading.trim().to_lowercase().replace(char::is_whitespace, "-");
    base.retain(|c| c.is_alphanumeric() || matches!(c, '-' | '_'));

    let mut anchor = base.clone();
    let mut repeats = 0;
    while !used.insert(anchor.clone()) {
        repeats += 1;
        anchor = format!("{base}-{repeats}");
    }
    anchor
}
