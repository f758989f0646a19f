//! Renders the result of a drill as one self-contained HTML page.

use super::summary::{self, seconds};
use operations::cluster::DrillReport;
use quick_xml::escape::escape;
use registry::cluster::drill_results::DrillVerdict;
use std::fmt::{self, Write};

/// Size of the drawing, in its own units.
const WIDTH: f64 = 960.0;
const HEIGHT: f64 = 160.0;
/// Distance between two lines of labels.
const LINE: f64 = 16.0;

const STYLE: &str = "body{font:16px/1.5 system-ui,sans-serif;max-width:62rem;margin:2rem auto;padding:0 1rem;color:#1c2430;\
    background:#fff}table{border-collapse:collapse}td,th{text-align:left;padding:.2rem 1.5rem .2rem 0}\
    svg{width:100%;height:auto;margin:1rem 0}.pace{fill:#3b6ea5}.moment{stroke:#b4332a;stroke-width:1.5}\
    text{font:12px system-ui,sans-serif;fill:#1c2430}.passed{color:#1f7a3d}.failed{color:#b4332a}\
    @media(prefers-color-scheme:dark){body{background:#12161c;color:#dfe5ec}text{fill:#dfe5ec}.pace{fill:#7fb0e6}}";

/// The report as an HTML page.
pub fn drill_report_html(report: &DrillReport) -> String {
    let mut page = String::new();
    let _ = write_page(&mut page, report);
    page
}

fn write_page(page: &mut String, report: &DrillReport) -> fmt::Result {
    let (class, verdict) = match report.to_record().verdict() {
        None => ("", "still running"),
        Some(DrillVerdict::Passed) => ("passed", "passed"),
        Some(DrillVerdict::NotRun) => ("", "not run"),
        Some(DrillVerdict::Failed) => ("failed", "failed"),
    };
    let began = report.began.map(|at| at.to_string()).unwrap_or_default();

    write!(
        page,
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
         <title>Drill {kind}, {began}</title><style>{STYLE}</style>\
         <h1>Drill: {kind}</h1><p>{began}, watched by node {node}: <strong class=\"{class}\">{verdict}</strong></p>",
        kind = report.kind,
        node = report.watched_by,
    )?;

    timeline(page, report)?;

    page.push_str("<table><tr><th>After<th>What\n");
    for step in &report.moments {
        writeln!(page, "<tr><td>{}<td>{}", summary::time_of(step, report), escape(&step.what))?;
    }

    write!(
        page,
        "</table><p>Longest time without a write: <strong>{} ms</strong>. Writes: {}, failed: {}.</p>",
        report.write_gap_ms, report.writes, report.failed_writes
    )?;
    for finding in summary::findings(report) {
        write!(page, "<p>{}</p>", escape(finding))?;
    }
    if !report.nodes.is_empty() {
        write!(page, "<table><tr><th>{}", summary::NODE_COLUMNS.join("<th>"))?;
        for node in &report.nodes {
            writeln!(page, "<tr><td>{}", summary::node_row(node).map(escape).join("<td>"))?;
        }
        write!(page, "</table><p>{}</p>", summary::METHOD)?;
    }
    report
        .problems
        .iter()
        .try_for_each(|problem| write!(page, "<p class=\"{class}\">{}</p>", escape(problem)))?;

    page.push_str("</html>\n");
    Ok(())
}

/// Draws the writes in each tenth of a second as bars, and each milestone as a line.
fn timeline(page: &mut String, report: &DrillReport) -> fmt::Result {
    let last = report.moments.iter().filter_map(|milestone| milestone.at_ms).max().unwrap_or(0);
    let tenths = (report.pace.len() as f64).max(last as f64 / 100.0 + 1.0);
    let max = f64::from(report.pace.iter().copied().max().unwrap_or(0).max(1));
    let labels = LINE * report.moments.len() as f64;
    let bar = WIDTH / tenths;

    write!(
        page,
        "<svg viewBox=\"0 0 {WIDTH} {}\" role=\"img\" aria-label=\"Writes over time, with the moments of the drill\">",
        HEIGHT + labels
    )?;

    for (tenth, writes) in report.pace.iter().enumerate().filter(|(_, writes)| **writes > 0) {
        let height = HEIGHT * f64::from(*writes) / max;
        let x = bar * tenth as f64;
        let y = labels + HEIGHT - height;
        write!(
            page,
            "<rect class=\"pace\" x=\"{x:.1}\" y=\"{y:.1}\" width=\"{bar:.2}\" height=\"{height:.1}\"/>"
        )?;
    }

    for (line, milestone) in report.moments.iter().enumerate() {
        let Some(at) = milestone.at_ms else { continue };
        let x = bar * at as f64 / 100.0;
        let y = LINE * (line as f64 + 1.0) - 4.0;

        // A label near the right edge goes to the left of its line, so that it isn't cut off.
        let (anchor, shift) = if x > WIDTH * 0.7 { ("end", -4.0) } else { ("start", 4.0) };
        write!(
            page,
            "<line class=\"moment\" x1=\"{x:.1}\" x2=\"{x:.1}\" y1=\"{:.1}\" y2=\"{:.1}\"/>\
             <text x=\"{:.1}\" y=\"{y:.1}\" text-anchor=\"{anchor}\">{} ({})</text>",
            y - 8.0,
            HEIGHT + labels,
            x + shift,
            escape(&milestone.what),
            seconds(at)
        )?;
    }

    page.push_str("</svg>");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use operations::cluster::Milestone;

    #[test]
    fn renders_drills_with_and_without_milestones() {
        let mut report = DrillReport { problems: vec!["node 2 <gone>".into()], ..DrillReport::default() };
        report.moments.push(Milestone { what: "fault".into(), at_ms: None });
        let page = drill_report_html(&report);
        assert!(page.contains("<td>not reached<td>fault") && page.contains("node 2 &lt;gone&gt;"), "{page}");
        report.moments.push(Milestone { what: "elected".into(), at_ms: Some(1_250) });
        report.pace = vec![3, 0, 4];
        let page = drill_report_html(&report);
        assert!(page.contains("elected (1.250 s)") && page.matches("<rect").count() == 2, "{page}");
        assert!(!page.contains("http"), "it needs nothing from elsewhere");
    }
}
