//! Splits a text file at LF, CRLF and CR.

use crate::{Error, ROW_BYTES_MAX, TableSource, input_source::Input, swapped_dates::ColumnErrors};
use decoding::{DecodeError, Encoding, TextReader};
use std::{
    collections::VecDeque,
    io::{BufRead, BufReader, Cursor},
};

pub(crate) struct Line {
    pub number: u64,
    pub text: String,
    pub ending: &'static str,
}

pub(crate) struct Lines<'a> {
    input: BufReader<TextReader<Box<dyn Input + 'a>>>,
    count: u64,
    ahead: VecDeque<Line>,
    /// The text is a sheet of a workbook, written as CSV.
    pub is_sheet: bool,
    pub swapped_dates: ColumnErrors,
}

impl<'a> Lines<'a> {
    pub fn new(source: TableSource<'a>, encoding: Option<Encoding>) -> Result<Lines<'a>, Error> {
        let input = decoding::reader(source.0, encoding)?;
        Ok(Lines {
            input,
            count: 0,
            ahead: VecDeque::new(),
            is_sheet: false,
            swapped_dates: ColumnErrors::new(),
        })
    }

    pub fn from_sheet(text: String) -> Result<Lines<'a>, Error> {
        Ok(Lines { is_sheet: true, ..Lines::new(TableSource(Box::new(Cursor::new(text))), None)? })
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
        let number = self.count + 1;
        let mut bytes = Vec::new();
        let end = loop {
            let chunk = self.input.fill_buf()?;
            let length = chunk.iter().position(|byte| matches!(byte, b'\n' | b'\r')).unwrap_or(chunk.len());
            let end = chunk.get(length).copied();
            bytes.extend_from_slice(&chunk[..length]);
            if bytes.len() > ROW_BYTES_MAX {
                return Err(Error::long_line(number));
            }

            self.input.consume(length + usize::from(end.is_some()));
            if end.is_some() || length == 0 {
                break end;
            }
        };
        let ending = match end {
            None if bytes.is_empty() => return Ok(None),
            None => "",
            Some(b'\n') => "\n",
            Some(_) if self.input.fill_buf()?.starts_with(b"\n") => {
                self.input.consume(1);
                "\r\n"
            }
            Some(_) => "\r",
        };

        let encoding = self.input.get_ref().encoding;
        let text = String::from_utf8(bytes).map_err(|_| DecodeError::Malformed { line: number, encoding })?;
        self.count = number;
        Ok(Some(Line { number, text, ending }))
    }
}

impl Iterator for Lines<'_> {
    type Item = Result<Line, Error>;

    fn next(&mut self) -> Option<Result<Line, Error>> {
        self.ahead.pop_front().map(Ok).or_else(|| self.read().transpose())
    }
}
