//! Draws the ratios of several comparisons as one SVG chart.

use crate::load_subcommands::BenchResult;
use serde::Deserialize;
use std::{error::Error, fmt::Write, fs};

const WIDTH: usize = 860;
const ROW_HEIGHT: usize = 28;
/// Where the bars begin, and the length of the longest one.
const BARS_LEFT: f64 = 420.0;
const BARS_WIDTH: f64 = 420.0;

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// A bar's label, and the output of `bench pair --json` for one number of connections
    #[arg(required = true, value_name = "LABEL=FILE")]
    bars: Vec<String>,
}

#[derive(Deserialize)]
struct Table {
    ratios: [Ratio; 1],
}

#[derive(Deserialize)]
struct Ratio {
    pairs: Vec<f64>,
    median_of_pairs: f64,
}

impl Settings {
    /// Prints the chart.
    ///
    /// # Errors
    /// A file can't be read, or doesn't have exactly one comparison.
    pub fn run(&self) -> BenchResult {
        let bars = self.bars.iter().map(|bar| read(bar)).collect::<Result<Vec<_>, _>>()?;
        print!("{}", draw(&bars)?);
        Ok(())
    }
}

fn read(argument: &str) -> Result<(&str, Ratio), Box<dyn Error>> {
    let (label, path) = argument.split_once('=').ok_or_else(|| format!("{argument}: expected LABEL=FILE"))?;
    let json = fs::read(path).map_err(|error| format!("{path}: {error}"))?;
    let [Table { ratios: [ratio] }] = serde_json::from_slice::<[Table; 1]>(&json)
        .map_err(|error| format!("{path}: expected one comparison from `bench pair --json`: {error}"))?;
    Ok((label, ratio))
}

fn draw(bars: &[(&str, Ratio)]) -> Result<String, std::fmt::Error> {
    let largest = bars.iter().flat_map(|(_, ratio)| &ratio.pairs).copied().fold(1.0, f64::max);
    let length = |ratio: f64| ratio / largest * BARS_WIDTH;
    let height = (bars.len() + 2) * ROW_HEIGHT;

    let mut svg = format!(
        "<svg xmlns='http://www.w3.org/2000/svg' width='{WIDTH}' height='{height}' font-family='sans-serif' font-size='13'>\n\
         <rect width='100%' height='100%' fill='white'/>\n\
         <text x='10' y='22' font-weight='bold'>Rate against the reference (dashed). Bars are medians, dots are single pairs.</text>\n"
    );
    for (row, (label, ratio)) in (2..).zip(bars) {
        let y = row * ROW_HEIGHT;
        let label = quick_xml::escape::escape(*label);
        let median = ratio.median_of_pairs;
        writeln!(svg, "<text x='10' y='{y}'>{label}</text>")?;
        writeln!(
            svg,
            "<rect x='{BARS_LEFT}' y='{}' width='{:.0}' height='20' fill='#a8c7f0'/>",
            y - 15,
            length(median)
        )?;
        writeln!(svg, "<text x='{BARS_LEFT}' dx='6' y='{y}'>{median:.2}</text>")?;
        for pair in &ratio.pairs {
            writeln!(
                svg,
                "<circle cx='{:.0}' cy='{}' r='2' fill='#17457f'/>",
                BARS_LEFT + length(*pair),
                y - 5
            )?;
        }
    }

    let reference = BARS_LEFT + length(1.0);
    writeln!(
        svg,
        "<path d='M{reference:.0} 34V{}' stroke='black' stroke-dasharray='4'/>\n</svg>",
        height - 14
    )?;
    Ok(svg)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bars_are_to_scale_and_labels_stay_text() {
        let svg = draw(&[("<a> & b", Ratio { pairs: vec![0.4, 0.5, 2.0], median_of_pairs: 0.5 })]).unwrap();
        for part in [">&lt;a&gt; &amp; b<", "width='105'", "cx='840'", "M630 "] {
            assert!(svg.contains(part), "{part} in {svg}");
        }
    }
}
