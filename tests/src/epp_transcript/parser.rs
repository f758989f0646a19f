//! Parses a scenario: steps, and below each what was recorded when it was last played.

use super::frame_template::Frame;
use registry::Timestamp;

/// A step with its lines in the file.
#[derive(Clone, Debug)]
pub struct Item {
    /// The number of its first line, counted from 1.
    pub number: usize,
    pub source: Vec<String>,
    pub step: Step,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A comment or an empty line.
    Comment,
    /// Sets the clock.
    At(Timestamp),
    /// Advances the clock by this many milliseconds.
    Advance(i64),
    /// Selects a session. Logs the registrar in if necessary.
    As(String),
    /// Opens a connection, optionally with a client certificate. All bytes of its fingerprint have this value.
    Connect { name: String, certificate: Option<u8> },
    /// Writes down the greeting.
    Greeting,
    /// A command of the operator.
    Operator(Vec<String>),
    /// Sends a frame, `times` times.
    Send { frame: Frame, valid: bool, times: usize },
}

/// The beginnings of recorded lines.
const RECORDED: [&str; 4] = ["S:", "refused:", "journal:", "closed"];

/// Parses the steps of a text and drops what was recorded.
///
/// # Errors
/// A line is not valid. The error has its number.
pub fn parse(text: &str) -> Result<Vec<Item>, String> {
    let lines: Vec<&str> = text.lines().collect();
    let mut items = Vec::new();
    let mut at = 0;
    while at < lines.len() {
        let frame = lines[at].starts_with('C') && lines[at].ends_with(':');
        let length = if frame { block(&lines[at..]) } else { 1 };
        let source = &lines[at..at + length];
        let step = step(source).map_err(|reason| format!("line {}: {reason}", at + 1))?;
        let owned = source.iter().map(|line| (*line).to_owned()).collect();
        items.push(Item { number: at + 1, source: owned, step });
        at += length;
        at += recorded(&lines[at..]);
    }
    Ok(items)
}

/// Counts the lines of a frame. It ends with an empty line or a recorded one.
fn block(lines: &[&str]) -> usize {
    let ends = |line: &&str| line.is_empty() || is_recorded(line);
    1 + lines[1..].iter().take_while(|line| !ends(line)).count()
}

/// Counts the recorded lines below a step.
fn recorded(lines: &[&str]) -> usize {
    let mut count = 0;
    let mut response = false;
    for line in lines {
        let goes_on = response && line.starts_with(['<', ' ']);
        if !goes_on && !is_recorded(line) {
            break;
        }
        response = goes_on || *line == "S:";
        count += 1;
    }
    count
}

fn is_recorded(line: &str) -> bool {
    RECORDED.iter().any(|begin| line.starts_with(begin))
}

fn step(source: &[&str]) -> Result<Step, String> {
    let line = source[0];
    if line.is_empty() || line.starts_with('#') {
        return Ok(Step::Comment);
    }
    if line.starts_with('C') {
        return send(source);
    }
    if let Some(time) = line.strip_prefix('+') {
        return duration(time).map(Step::Advance);
    }
    let words: Vec<&str> = line.split(' ').collect();
    match words.as_slice() {
        ["at", time] => {
            Timestamp::parse(time).map(Step::At).ok_or_else(|| format!("{time} is not an instant"))
        }
        ["as", name] => Ok(Step::As((*name).to_owned())),
        ["connect", name] => Ok(Step::Connect { name: (*name).to_owned(), certificate: None }),
        ["connect", name, "with", "certificate", byte] => {
            let certificate = byte.parse().map_err(|e| format!("{byte}: {e}"))?;
            Ok(Step::Connect { name: (*name).to_owned(), certificate: Some(certificate) })
        }
        ["greeting"] => Ok(Step::Greeting),
        ["operator", words @ ..] => Ok(Step::Operator(words.iter().map(|word| (*word).to_owned()).collect())),
        _ => Err(format!("'{line}' is no step of a scenario")),
    }
}

/// Parses a frame. `C:` is valid according to the schemas, `C!:` is not, and `C*7:` is sent seven times.
fn send(source: &[&str]) -> Result<Step, String> {
    let (head, reference) = source[0].split_once(':').ok_or("a frame begins with C:, C!: or C*N:")?;
    let (valid, times) = match &head[1..] {
        "" => (true, 1),
        "!" => (false, 1),
        many => {
            let times = many.strip_prefix('*').and_then(|n| n.parse().ok());
            (true, times.ok_or_else(|| format!("'{head}:' is not C:, C!: or C*N:"))?)
        }
    };
    let lines = &source[1..];
    let frame = match reference.strip_prefix(' ') {
        Some(reference) if lines.is_empty() => Frame::reference(reference)?,
        None if reference.is_empty() && !lines.is_empty() => {
            Frame::Verbatim(lines.iter().map(|line| (*line).to_owned()).collect())
        }
        _ => return Err("a frame is either a template's name or lines of XML".to_owned()),
    };
    Ok(Step::Send { frame, valid, times })
}

/// Converts `400d`, `12h`, `5m` or `30s` to milliseconds.
fn duration(text: &str) -> Result<i64, String> {
    const UNITS: [(char, i64); 4] = [('d', 86_400_000), ('h', 3_600_000), ('m', 60_000), ('s', 1_000)];
    let read = |(unit, ms): (char, i64)| text.strip_suffix(unit)?.parse::<i64>().ok()?.checked_mul(ms);
    let ms = UNITS.into_iter().find_map(read).filter(|ms| *ms > 0);
    ms.ok_or_else(|| format!("'+{text}' is not a time such as +400d, +12h, +5m or +30s"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_steps_and_skips_recorded_lines() {
        let text = "# What it shows.\n\nat 2026-03-01T12:00:00Z\n+2h\njournal: x\nas alpha\nC:\n<epp>\n</epp>\n\
                    S:\n<epp>\n  <a/>\n</epp>\nrefused: exists\nclosed\n\nC!: a.xml b=c\nC*3: a.xml\n";
        let items = parse(text).unwrap();
        let steps: Vec<&Step> = items.iter().map(|item| &item.step).collect();
        let reference = |text| Frame::reference(text).unwrap();
        let verbatim = Frame::Verbatim(vec!["<epp>".into(), "</epp>".into()]);
        assert_eq!(
            steps,
            [
                &Step::Comment,
                &Step::Comment,
                &Step::At(Timestamp::parse("2026-03-01T12:00:00Z").unwrap()),
                &Step::Advance(7_200_000),
                &Step::As("alpha".into()),
                &Step::Send { frame: verbatim, valid: true, times: 1 },
                &Step::Comment,
                &Step::Send { frame: reference("a.xml b=c"), valid: false, times: 1 },
                &Step::Send { frame: reference("a.xml"), valid: true, times: 3 },
            ]
        );
        assert_eq!(items.last().unwrap().number, 18);
    }

    #[test]
    fn invalid_step_is_reported_with_its_line() {
        for bad in ["as", "at noon", "+5", "+0d", "sing", "C", "C:", "C?: a.xml", "C*x: a.xml"] {
            let reason = parse(&format!("# x\n{bad}")).unwrap_err();
            assert!(reason.starts_with("line 2: "), "{reason}");
        }
    }
}
