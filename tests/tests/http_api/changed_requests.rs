//! Changes the requests of the transcripts at random. None may cause a server error.

use super::any_request;
use crate::values::objects::read;
use std::collections::BTreeSet;
use test_support::Rng;

const PIECES: &str = r"0 -1 65535 99999999999999999999 1e400 null [] {} % %00 %ff %C3%A9 . .. * xn-- \u0000 \ud800 é ß 😀 &limit= ?after=";

fn samples() -> Vec<String> {
    let files = ["errors", "operations", "patches", "retries"];
    let text = files.map(|file| read(&format!("tests/http_api/transcripts/{file}.txt"))).concat();
    text.lines()
        .filter_map(|line| Some(line.strip_prefix("alpha ")?.split_once(" => ")?.0.to_owned()))
        .collect()
}

/// Inserts a piece, or replaces the rest of a word with it.
fn change(request: &mut String, rng: &mut Rng) {
    let start = request.floor_char_boundary(rng.between(0, request.len() as u64) as usize);
    let word: usize = request[start..].chars().take_while(|c| c.is_alphanumeric()).map(char::len_utf8).sum();
    let end = if rng.permille(500) { start + word } else { start };

    let piece = rng.pick(&PIECES.split(' ').collect::<Vec<_>>()).unwrap();
    let count = rng.pick(&[0, 1, 1, 1, 1, 2, 300]).unwrap();
    request.replace_range(start..end, &piece.repeat(count));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_changed_request_causes_no_server_error() {
    let count: usize = test_support::by_size(500, 5000);
    let samples = samples();
    let mut rng = Rng::new(test_support::seed());
    let mut server = any_request::start();

    let mut statuses = BTreeSet::new();
    for _ in 0..count {
        let mut request = rng.pick(&samples).unwrap();
        for _ in 0..rng.between(1, 2) {
            change(&mut request, &mut rng);
        }
        statuses.extend(any_request::check(&mut server, &request));
    }
    for status in [200, 400, 404] {
        test_support::assert_reached(statuses.contains(&status), &format!("status {status}"));
    }
}
