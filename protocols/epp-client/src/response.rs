//! The response of a server.

use crate::XmlElement;
use std::io;

#[derive(Clone, Debug)]
pub struct EppResponse {
    /// The code of the first result (RFC 5730 section 3). Below 2000 the command succeeded.
    pub code: u16,
    /// The server's message, with its reason if there is one.
    pub message: String,
    /// The document as it was received.
    pub frame: String,
    pub root: XmlElement,
}

impl EppResponse {
    /// # Errors
    /// The document is not a response.
    pub fn parse(frame: String) -> io::Result<EppResponse> {
        let invalid = |why: String| io::Error::new(io::ErrorKind::InvalidData, why);
        let root = XmlElement::parse(&frame).map_err(|e| invalid(format!("the response is not XML: {e}")))?;
        let result = root.first("result").ok_or_else(|| invalid("the answer has no <result>".to_owned()))?;
        let code = result.attribute("code").and_then(|code| code.parse().ok());
        let code = code.ok_or_else(|| invalid("the <result> has no code".to_owned()))?;
        let mut message = result.text("msg").unwrap_or_default().to_owned();
        if let Some(reason) = result.text("reason") {
            message = format!("{message}: {reason}");
        }
        Ok(EppResponse { code, message, frame, root })
    }

    pub fn is_success(&self) -> bool {
        self.code < 2000
    }
}
