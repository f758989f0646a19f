//! Compares two texts line by line.

use std::fmt::Write;

/// Lines of context before and after a difference.
const CONTEXT: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Both,
    Old,
    New,
}

/// Returns the differing lines with `-` (old) and `+` (new), or `None` if the texts are equal. Each group starts with
/// the number of its first line in the old text.
pub fn lines(old: &str, new: &str) -> Option<String> {
    if old == new {
        return None;
    }
    let old: Vec<&str> = old.lines().collect();
    let new: Vec<&str> = new.lines().collect();
    let script = script(&old, &new);
    let near = |index: usize| {
        let from = index.saturating_sub(CONTEXT);
        let to = (index + CONTEXT + 1).min(script.len());
        script[from..to].iter().any(|(side, _)| *side != Side::Both)
    };
    let mut out = String::new();
    let mut number = 1;
    let mut quiet = true;
    for (index, (side, line)) in script.iter().enumerate() {
        if near(index) {
            let mark = match side {
                Side::Both => ' ',
                Side::Old => '-',
                Side::New => '+',
            };
            let head = if quiet { format!("@ line {number}\n") } else { String::new() };
            let _ = writeln!(out, "{head}{mark} {line}");
        }
        quiet = !near(index);
        number += usize::from(*side != Side::New);
    }
    if out.is_empty() {
        out.push_str("the texts differ in line ends only\n");
    }
    Some(out)
}

/// Returns the shortest list of changes, using the longest common subsequence.
fn script<'t>(old: &[&'t str], new: &[&'t str]) -> Vec<(Side, &'t str)> {
    let same = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let head = &old[..same];
    let old = &old[same..];
    let new = &new[same..];
    let width = new.len() + 1;
    // common[i * width + j]: how many lines old[i..] and new[j..] have in common
    let mut common = vec![0_u32; (old.len() + 1) * width];
    for i in (0..old.len()).rev() {
        for j in (0..new.len()).rev() {
            common[i * width + j] = if old[i] == new[j] {
                common[(i + 1) * width + j + 1] + 1
            } else {
                common[(i + 1) * width + j].max(common[i * width + j + 1])
            };
        }
    }
    let mut script: Vec<(Side, &str)> = head.iter().map(|line| (Side::Both, *line)).collect();
    let mut i = 0;
    let mut j = 0;
    while i < old.len() || j < new.len() {
        if i < old.len() && j < new.len() && old[i] == new[j] {
            script.push((Side::Both, old[i]));
            (i, j) = (i + 1, j + 1);
        } else if j == new.len()
            || (i < old.len() && common[(i + 1) * width + j] >= common[i * width + j + 1])
        {
            script.push((Side::Old, old[i]));
            i += 1;
        } else {
            script.push((Side::New, new[j]));
            j += 1;
        }
    }
    script
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn differences_are_shown_with_context() {
        let old = "a\nb\nc\nd\ne\nf\ng\nh\n";
        assert_eq!(lines(old, old), None);
        let new = "a\nb\nc\nd\nE\nf\ng\nh\ni\n";
        let diff = lines(old, new).unwrap();
        assert_eq!(diff, "@ line 2\n  b\n  c\n  d\n- e\n+ E\n  f\n  g\n  h\n+ i\n");
        let far = format!("{old}1\n2\n3\n4\n5\n");
        assert_eq!(lines(&format!("x\n{far}"), &format!("{far}y\n")).unwrap().matches("@ line").count(), 2);
        assert!(lines("a", "a\n").unwrap().contains("line ends"));
    }
}
