//! Prints a long list page by page, as CSV or as one JSON array.

use super::{
    IS_JSON,
    result::{CliError, CommandOutput},
};
use serde::Serialize;
use std::{io::ErrorKind, sync::atomic::Ordering};

pub struct StreamedList {
    /// The first line of the CSV, until it is printed.
    heading: String,
    is_empty: bool,
}

impl StreamedList {
    pub fn new(heading: String) -> StreamedList {
        StreamedList { heading, is_empty: true }
    }

    /// Returns whether anybody still reads the output. `line` ends with a line break.
    pub fn print<T: Serialize>(
        &mut self,
        items: &[T],
        line: impl Fn(&T) -> String,
    ) -> Result<bool, CliError> {
        let printed = if IS_JSON.load(Ordering::Relaxed) {
            let mut text = String::new();
            for item in items {
                let json = serde_json::to_string_pretty(item).map_err(|e| CliError::Failed(e.to_string()))?;
                text += if self.is_empty { "[\n  " } else { ",\n  " };
                text += &json.replace('\n', "\n  ");
                self.is_empty = false;
            }
            super::json(&text)
        } else {
            let mut text = std::mem::take(&mut self.heading);
            text.extend(items.iter().map(line));
            super::data(text.as_bytes())
        };

        match printed {
            Ok(()) => Ok(true),
            Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(false),
            Err(error) => Err(CliError::Failed(format!("standard output: {error}"))),
        }
    }

    /// The end of the array. After an error it is missing, so that a part doesn't look complete.
    pub fn finish(self) -> CommandOutput {
        let json = if self.is_empty { "[]\n" } else { "\n]\n" };
        CommandOutput { json: json.into(), ..CommandOutput::empty() }
    }
}
