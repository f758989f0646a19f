//! Decodes a file piece by piece, and splits it at LF, CRLF and CR.

use crate::{
    Error, ROW_BYTES_MAX, TableSource,
    detect_encoding::{CHUNK_BYTES, REMEDY},
};
use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8};
use std::{
    collections::VecDeque,
    io::{Cursor, Read},
};

pub(crate) struct Line {
    pub number: u64,
    pub text: String,
    pub ending: &'static str,
}

#[derive(PartialEq)]
enum State {
    Open,
    Ended,
    Malformed,
}

pub(crate) struct Lines<'a> {
    source: TableSource<'a>,
    decoder: Decoder,
    state: State,
    /// Decoded text. What lies before `at` was returned already.
    text: String,
    at: usize,
    count: u64,
    ahead: VecDeque<Line>,
    /// The text is a sheet of a workbook, written as CSV.
    pub is_sheet: bool,
}

impl<'a> Lines<'a> {
    pub fn new(source: TableSource<'a>, encoding: &'static Encoding) -> Lines<'a> {
        let decoder = encoding.new_decoder_with_bom_removal();
        let ahead = VecDeque::new();
        Lines {
            source,
            decoder,
            state: State::Open,
            text: String::new(),
            at: 0,
            count: 0,
            ahead,
            is_sheet: false,
        }
    }

    pub fn from_sheet(text: String) -> Lines<'a> {
        Lines { is_sheet: true, ..Lines::new(TableSource(Box::new(Cursor::new(text))), UTF_8) }
    }

    /// The first lines that `counts` accepts, without consuming them. Lines before the first of them are dropped.
    pub fn peek(&mut self, max: usize, counts: impl Fn(&str) -> bool) -> Result<Vec<&Line>, Error> {
        let mut found = 0;
        let mut bytes = 0;
        while found < max && bytes < ROW_BYTES_MAX {
            let Some(line) = self.read()? else { break };
            found += usize::from(counts(&line.text));
            if found > 0 {
                bytes += line.text.len() + size_of::<Line>();
                self.ahead.push_back(line);
            }
        }
        Ok(self.ahead.iter().filter(|line| counts(&line.text)).collect())
    }

    /// Drops the lines that were peeked at, up to and including this one.
    pub fn skip_through(&mut self, number: u64) {
        self.ahead.retain(|line| line.number > number);
    }

    fn read(&mut self) -> Result<Option<Line>, Error> {
        let mut searched = 0;
        let number = self.count + 1;
        let (length, ending) = loop {
            let rest = &self.text.as_bytes()[self.at..];
            let found = rest[searched..].iter().position(|byte| matches!(byte, b'\n' | b'\r'));
            searched = found.map_or(rest.len(), |found| searched + found);
            if searched > ROW_BYTES_MAX {
                let limit = ROW_BYTES_MAX >> 20;
                let message = format!("the line is longer than {limit} MiB: check that this file is a table");
                return Err(Error::fatal(number, message));
            }

            match (&rest[searched..], &self.state) {
                ([b'\n', ..], _) => break (searched, "\n"),
                ([b'\r', b'\n', ..], _) => break (searched, "\r\n"),
                ([] | [b'\r'], State::Open) => self.fill()?,
                ([_, ..], _) => break (searched, "\r"),
                ([], State::Ended) if searched == 0 => return Ok(None),
                ([], State::Ended) => break (searched, ""),
                ([], State::Malformed) => {
                    let encoding = self.decoder.encoding().name();
                    return Err(Error::fatal(number, format!("this line is not in {encoding}: {REMEDY}")));
                }
            }
        };

        let text = self.text[self.at..self.at + length].to_owned();
        self.at += length + ending.len();
        self.count = number;
        Ok(Some(Line { number, text, ending }))
    }

    fn fill(&mut self) -> Result<(), Error> {
        self.text.drain(..self.at);
        self.at = 0;
        let mut bytes = Vec::new();
        let is_last = self.source.0.by_ref().take(CHUNK_BYTES).read_to_end(&mut bytes)? == 0;
        // a byte becomes at most three, and the decoder may hold a few from the last chunk
        self.text.reserve(3 * bytes.len() + 16);
        self.state = match self.decoder.decode_to_string_without_replacement(&bytes, &mut self.text, is_last)
        {
            (DecoderResult::InputEmpty, _) if is_last => State::Ended,
            (DecoderResult::InputEmpty, _) => State::Open,
            _ => State::Malformed,
        };
        Ok(())
    }
}

impl Iterator for Lines<'_> {
    type Item = Result<Line, Error>;

    fn next(&mut self) -> Option<Result<Line, Error>> {
        self.ahead.pop_front().map(Ok).or_else(|| self.read().transpose())
    }
}
