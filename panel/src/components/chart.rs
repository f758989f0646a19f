//! Charts, drawn by the server as SVG. Widths are in percent, so text keeps its size at any width. A table below each chart
//! has the same numbers.

use super::Table;
use crate::i18n::format_count;
use askama::Template;

/// A shape of a chart. Horizontal lengths are in percent, vertical ones in pixels.
#[derive(Clone, Debug)]
pub enum ChartElement {
    Box {
        class: &'static str,
        x: f64,
        y: f64,
        width: f64,
        height: f64,
    },
    Rule {
        class: &'static str,
        y: f64,
    },
    Line {
        class: &'static str,
        from: (f64, f64),
        to: (f64, f64),
    },
    Dot {
        class: &'static str,
        x: f64,
        y: f64,
    },
    Text {
        class: &'static str,
        x: f64,
        y: f64,
        anchor: &'static str,
        text: String,
    },
    /// A line or an area over the whole width. Both lengths are in percent.
    Path {
        class: &'static str,
        y: f64,
        height: f64,
        closed: bool,
        points: String,
    },
}

#[derive(Clone, Debug, Default, Template)]
#[template(path = "chart.html")]
pub struct Chart {
    /// A sentence that says what the chart shows.
    label: String,
    height: u16,
    elements: Vec<ChartElement>,
    /// The class and name of each series.
    legend: Vec<(&'static str, String)>,
    /// The text that opens the table.
    summary: String,
    numbers: Table,
}

/// A series with one value for each category.
#[derive(Clone, Debug)]
pub struct Series {
    pub class: &'static str,
    pub name: String,
    pub values: Vec<u64>,
    /// Whether its bars point down.
    pub below: bool,
}

/// The left edge of the plot in percent, and its height in pixels.
const PLOT_LEFT: f64 = 5.0;
const PLOT_HEIGHT: f64 = 130.0;

impl Chart {
    /// A picture that its page lays out.
    pub fn new(
        label: String,
        height: f64,
        elements: Vec<ChartElement>,
        summary: String,
        numbers: Table,
    ) -> Chart {
        Chart { label, height: height as u16, elements, legend: Vec::new(), summary, numbers }
    }

    /// The class and name of each colour.
    #[must_use]
    pub fn with_legend(self, legend: Vec<(&'static str, String)>) -> Chart {
        Chart { legend, ..self }
    }

    /// Stacked bars, one for each category. Only some categories are labelled.
    pub fn bars(
        label: String,
        categories: &[String],
        series: &[Series],
        summary: String,
        numbers: Table,
    ) -> Chart {
        let sum = |below: bool, at: usize| -> u64 {
            series.iter().filter(|s| s.below == below).map(|s| s.values.get(at).copied().unwrap_or(0)).sum()
        };
        let highest = |below| (0..categories.len()).map(|at| sum(below, at)).max().unwrap_or(0);

        // The minimum of one keeps the scale finite when all values are zero.
        let up = highest(false).max(1);
        let down = highest(true);
        let scale = PLOT_HEIGHT / (up + down) as f64;
        let baseline = 8.0 + up as f64 * scale;
        let step = (100.0 - PLOT_LEFT) / categories.len().max(1) as f64;

        let mut elements = grid(up, baseline, scale);
        for at in 0..categories.len() {
            let mut above = baseline;
            let mut under = baseline + 1.0;
            for one in series {
                let height = one.values.get(at).copied().unwrap_or(0) as f64 * scale;
                if height == 0.0 {
                    continue;
                }

                let y = if one.below { under } else { above - height };
                if one.below {
                    under += height;
                } else {
                    above -= height;
                }
                let x = PLOT_LEFT + step * at as f64 + step * 0.16;
                elements.push(ChartElement::Box { class: one.class, x, y, width: step * 0.68, height });
            }
        }

        let bottom = baseline + down as f64 * scale + 18.0;
        elements.extend(axis_labels(categories, step, bottom));
        let legend = series.iter().map(|s| (s.class, s.name.clone())).collect();
        Chart { label, height: (bottom + 6.0) as u16, elements, legend, summary, numbers }
    }

    /// One horizontal bar for each line, with its name and value.
    pub fn horizontal_bars(label: String, lines: &[(String, u64)], summary: String, numbers: Table) -> Chart {
        let max = lines.iter().map(|(_, n)| *n).max().unwrap_or(0).max(1) as f64;
        let mut elements = Vec::new();
        for (at, (name, number)) in lines.iter().enumerate() {
            let y = 26.0 * at as f64;
            let width = 62.0 * *number as f64 / max;
            elements.push(ChartElement::Text {
                class: "lbl2",
                x: 0.0,
                y: y + 15.0,
                anchor: "start",
                text: name.clone(),
            });
            elements.push(ChartElement::Box { class: "m1", x: 22.0, y: y + 4.0, width, height: 15.0 });
            let text = format_count(*number);
            elements.push(ChartElement::Text {
                class: "",
                x: 23.5 + width,
                y: y + 16.0,
                anchor: "start",
                text,
            });
        }

        Chart {
            label,
            height: (26 * lines.len()).max(26) as u16,
            elements,
            legend: Vec::new(),
            summary,
            numbers,
        }
    }

    /// One value for each month, with the last month emphasized. The scale is left of the chart, so its box needs a margin.
    pub fn trend(
        label: String,
        style: TrendStyle,
        months: &[(String, u64)],
        summary: String,
        numbers: Table,
    ) -> Chart {
        let max = months.iter().map(|(_, value)| *value).max().unwrap_or(0).max(1);
        let unit = grid_step(max);
        let lines = max.div_ceil(unit);
        let share = |value: u64| value as f64 / (lines * unit) as f64;
        let baseline = 8.0 + PLOT_HEIGHT;
        let step = 100.0 / months.len().max(1) as f64;

        let mut elements = Vec::new();
        for value in (0..=lines).map(|line| line * unit) {
            let y = baseline - PLOT_HEIGHT * share(value);
            elements.push(ChartElement::Rule { class: if value == 0 { "axis" } else { "grid" }, y });
            elements.push(ChartElement::Text {
                class: "",
                x: -1.5,
                y: y + 4.0,
                anchor: "end",
                text: short_number(value, unit),
            });
        }

        let mut points = Vec::new();
        for (at, (name, value)) in months.iter().enumerate() {
            let x = step * (at as f64 + 0.5);
            let is_last = at + 1 == months.len();
            let class = if is_last { "lbl" } else { ["odd", ""][at % 2] };
            elements.push(ChartElement::Text {
                class,
                x,
                y: baseline + 19.0,
                anchor: "middle",
                text: name.clone(),
            });
            points.push(format!("{x:.2},{:.2}", 100.0 - 100.0 * share(*value)));
            if style == TrendStyle::Bars {
                let height = PLOT_HEIGHT * share(*value);
                let class = if is_last { "m1" } else { "m2" };
                elements.push(ChartElement::Box {
                    class,
                    x: x - step * 0.3,
                    y: baseline - height,
                    width: step * 0.6,
                    height,
                });
            }
        }

        if style == TrendStyle::Line {
            let line = points.join(" ");
            let area = format!("{:.2},100 {line} {:.2},100", step / 2.0, 100.0 - step / 2.0);
            let path = |class, closed, points| ChartElement::Path {
                class,
                y: 8.0,
                height: PLOT_HEIGHT,
                closed,
                points,
            };
            elements.extend([path("area", true, area), path("l1", false, line)]);
        }
        Chart { label, height: baseline as u16 + 24, elements, legend: Vec::new(), summary, numbers }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrendStyle {
    Line,
    Bars,
}

/// A multiple of `unit` on a scale, such as `20k`.
fn short_number(value: u64, unit: u64) -> String {
    match unit {
        1_000_000.. if value > 0 => format!("{}M", format_count(value / 1_000_000)),
        5000.. if value > 0 => format!("{}k", format_count(value / 1000)),
        _ => format_count(value),
    }
}

/// Grid lines at round numbers.
fn grid(max: u64, baseline: f64, scale: f64) -> Vec<ChartElement> {
    let step = grid_step(max);
    let line = |n: u64| {
        let y = baseline - (n * step) as f64 * scale;
        let text = format_count(n * step);
        [
            ChartElement::Rule { class: "grid", y },
            ChartElement::Text { class: "", x: 0.0, y: y - 4.0, anchor: "start", text },
        ]
    };
    let mut elements: Vec<ChartElement> = (1..=max / step).flat_map(line).collect();
    elements.push(ChartElement::Rule { class: "axis", y: baseline });
    elements
}

/// The smallest of 1, 2, 5, 10, … that needs at most three grid lines.
pub fn grid_step(max: u64) -> u64 {
    let powers = (0..19).map(|power| 10_u64.pow(power));
    powers.flat_map(|unit| [unit, 2 * unit, 5 * unit]).find(|step| max / step <= 3).unwrap_or(u64::MAX)
}

/// The labels of some categories, evenly spread.
fn axis_labels(categories: &[String], step: f64, y: f64) -> Vec<ChartElement> {
    let every = (categories.len() / 4).max(1);
    let labelled =
        categories.iter().enumerate().filter(|(at, _)| at % every == 0 && at + every / 2 < categories.len());
    let text = |(at, name): (usize, &String)| ChartElement::Text {
        class: "",
        x: PLOT_LEFT + step * at as f64 + step * 0.16,
        y,
        anchor: "start",
        text: name.clone(),
    };
    labelled.map(text).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bars_stay_inside_the_chart() {
        for values in [vec![0, 0, 0], vec![1, 2, 3], vec![u32::MAX.into(), 0, 7], vec![]] {
            let categories: Vec<String> = values.iter().map(u64::to_string).collect();
            let series = |below| Series { class: "m1", name: "a".into(), values: values.clone(), below };
            let chart = Chart::bars(
                "a".into(),
                &categories,
                &[series(false), series(true)],
                "b".into(),
                Table::default(),
            );
            for element in &chart.elements {
                if let ChartElement::Box { x, y, width, height, .. } = element {
                    assert!(*x >= 0.0 && x + width <= 100.0, "{element:?}");
                    assert!(*y >= 7.9 && y + height <= f64::from(chart.height), "{element:?}");
                }
            }
            assert!(chart.elements.len() < 40, "{}", chart.elements.len());
            assert!(chart.to_string().starts_with("<svg"));
        }
    }
}
