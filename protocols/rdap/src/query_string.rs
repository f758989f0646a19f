//! The parameters after the `?` of a request.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::request_path::{RequestError, percent_decode};

/// Longest query string in bytes.
const QUERY_MAX: usize = 8 * 1024;

/// Decoded names and values. Unknown ones are ignored (RFC 7480 section 4.3).
#[derive(Debug, Default)]
pub(crate) struct Parameters(Vec<(String, String)>);

impl Parameters {
    /// A `+` is a space, as in HTML forms.
    pub(crate) fn parse(query: Option<&str>) -> Result<Parameters, RequestError> {
        let query = query.unwrap_or_default();
        if query.len() > QUERY_MAX {
            return Err(RequestError::Parameter("The query string is longer than 8,192 bytes."));
        }
        let decode = |text: &str| percent_decode(&text.replace('+', " "));
        let pair = |pair: &str| {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            Ok((decode(name)?, decode(value)?))
        };
        query.split('&').map(pair).collect::<Result<_, RequestError>>().map(Parameters)
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(other, _)| other == name).map(|(_, value)| value.as_str())
    }
}

/// Encodes a value for a query string.
pub(crate) fn percent_encode(text: &str) -> String {
    const ESCAPED: &AsciiSet =
        &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'*');
    utf8_percent_encode(text, ESCAPED).to_string()
}
