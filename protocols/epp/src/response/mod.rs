//! Responses and their XML (RFC 5730 section 2.6).
//!
//! This folder also has the result codes, and finds the element at fault. It may not know sessions or sockets.

pub mod error_value;
pub mod result_code;

use std::fmt;

use registry::{SvTrid, Timestamp};

use crate::{
    error::EppError,
    xml::{ErrorValue, Ns, XmlWriter},
};
use result_code::ResultCode;

/// Longest reason that is sent, in characters. Those of the registry's rules are shorter.
const REASON_CHARS: usize = 1000;

/// The content of the response to a command that succeeded.
#[derive(Debug, Default)]
pub struct ResponseBody {
    pub code: ResultCode,
    /// Follows the standard text in `msg`.
    pub note: Option<String>,
    /// The content of `resData`.
    pub data: Option<XmlFragment>,
    /// The content of `extension`.
    pub extensions: Vec<ResponsePart>,
    pub queue: Option<MessageQueue>,
    /// Parts of a message from namespaces that the client did not announce.
    pub unhandled: Vec<ResponsePart>,
}

/// A piece of a response, as a function that writes it.
pub struct XmlFragment(Box<dyn Fn(&mut XmlWriter) + Send + Sync>);

impl XmlFragment {
    pub fn new(write: impl Fn(&mut XmlWriter) + Send + Sync + 'static) -> XmlFragment {
        XmlFragment(Box::new(write))
    }

    fn write(&self, w: &mut XmlWriter) {
        (self.0)(w);
    }
}

impl fmt::Debug for XmlFragment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Part")
    }
}

/// A fragment with its namespace, which decides whether a client gets it.
#[derive(Debug)]
pub struct ResponsePart {
    pub ns: Ns,
    pub fragment: XmlFragment,
}

/// The state of the client's message queue.
#[derive(Debug)]
pub struct MessageQueue {
    pub count: u64,
    /// The ID of the oldest message.
    pub id: u64,
    /// That message. Only in the response to `poll op="req"`.
    pub message: Option<QueuedMessage>,
}

#[derive(Debug)]
pub struct QueuedMessage {
    pub queued_at: Timestamp,
    pub text: String,
}

impl ResponseBody {
    /// A successful response. `write` writes the content of `resData`.
    pub fn with_data(write: impl Fn(&mut XmlWriter) + Send + Sync + 'static) -> ResponseBody {
        ResponseBody { data: Some(XmlFragment::new(write)), ..ResponseBody::default() }
    }

    #[must_use]
    pub fn with_code(self, code: ResultCode) -> ResponseBody {
        ResponseBody { code, ..self }
    }

    #[must_use]
    pub fn with_extension(
        mut self,
        ns: Ns,
        write: impl Fn(&mut XmlWriter) + Send + Sync + 'static,
    ) -> ResponseBody {
        self.extensions.push(ResponsePart { ns, fragment: XmlFragment::new(write) });
        self
    }

    /// Removes extensions that the client did not announce. Launch data stays: it is only sent on request, and without it
    /// a claims check would seem to have found nothing.
    #[must_use]
    pub fn retain_announced(mut self, announced: &[Ns]) -> ResponseBody {
        self.extensions.retain(|part| announced.contains(&part.ns) || part.ns == Ns::Launch);
        self
    }

    /// Adapts a poll message to the client. Parts that the client did not announce move to `<extValue>` in the result,
    /// each with its namespace (RFC 9038 section 3). So no message can block the queue. `object` is the namespace of
    /// the data.
    #[must_use]
    pub fn move_unhandled(mut self, announced: &[Ns], object: &Ns) -> ResponseBody {
        if !announced.contains(object) {
            let data = self.data.take();
            if let Some(fragment) = data {
                self.unhandled.push(ResponsePart { ns: object.clone(), fragment });
            }
        }

        for part in std::mem::take(&mut self.extensions) {
            if announced.contains(&part.ns) {
                self.extensions.push(part);
            } else {
                self.unhandled.push(part);
            }
        }
        self
    }
}

/// The response to one frame.
#[derive(Debug)]
pub struct Response {
    pub result: Result<ResponseBody, EppError>,
    pub cltrid: Option<String>,
    pub svtrid: SvTrid,
}

impl Response {
    pub fn code(&self) -> ResultCode {
        match &self.result {
            Ok(body) => body.code,
            Err(error) => error.code,
        }
    }

    /// The registry's name for the refusal, if a rule refused the command.
    pub(crate) fn refusal(&self) -> Option<&'static str> {
        match &self.result {
            Ok(_) => None,
            Err(error) => error.refusal,
        }
    }

    /// Whether the server closes the connection after this response (RFC 5730: code 1500, or 2500 and above).
    pub fn ends_session(&self) -> bool {
        let number = self.code().number();
        number == 1500 || number >= 2500
    }

    pub fn to_xml(&self) -> Vec<u8> {
        let mut writer = XmlWriter::document();
        writer.element("epp", &[("xmlns", Ns::Epp.uri())], |w| {
            w.element("response", &[], |w| self.write(w));
        });
        writer.finish()
    }

    /// Writes the content of `responseType`, in the order of the schema.
    fn write(&self, w: &mut XmlWriter) {
        match &self.result {
            Ok(body) => write_success(w, body),
            Err(error) => write_failure(w, error),
        }

        w.element("trID", &[], |w| {
            if let Some(cltrid) = &self.cltrid {
                w.leaf("clTRID", cltrid);
            }
            w.plain("svTRID", self.svtrid);
        });
    }
}

fn write_success(w: &mut XmlWriter, body: &ResponseBody) {
    write_result(w, body.code, |w| {
        write_message(w, body.code, body.note.as_deref());
        for part in &body.unhandled {
            write_unhandled(w, part);
        }
    });

    if let Some(queue) = &body.queue {
        write_queue(w, queue);
    }
    if let Some(data) = &body.data {
        w.element("resData", &[], |w| data.write(w));
    }
    write_extensions(w, &body.extensions);
}

fn write_failure(w: &mut XmlWriter, error: &EppError) {
    let reason = shortened(&error.reason);
    write_result(w, error.code, |w| match &error.value {
        Some(value) => {
            write_message(w, error.code, None);
            w.element("extValue", &[], |w| {
                w.element("value", &[], |w| write_error_value(w, value));
                w.leaf("reason", reason);
            });
        }
        // `extValue` requires a value. Without one, the reason can only follow the standard text.
        None => write_message(w, error.code, Some(reason)),
    });

    write_extensions(w, &error.extensions);
}

/// Shortens a reason, because it may contain text from the client. That can be as long as a frame, and several times
/// longer when escaped.
fn shortened(reason: &str) -> &str {
    match reason.char_indices().nth(REASON_CHARS) {
        Some((end, _)) => &reason[..end],
        None => reason,
    }
}

fn write_result(w: &mut XmlWriter, code: ResultCode, write_content: impl FnOnce(&mut XmlWriter)) {
    w.element("result", &[("code", &code.number().to_string())], write_content);
}

/// Writes the standard text of a code, followed by `detail`.
fn write_message(w: &mut XmlWriter, code: ResultCode, detail: Option<&str>) {
    match detail {
        Some(detail) => w.leaf("msg", &format!("{}: {detail}", code.message())),
        None => w.leaf("msg", code.message()),
    }
}

fn write_extensions(w: &mut XmlWriter, extensions: &[ResponsePart]) {
    // The schema forbids an empty `extension`.
    if extensions.is_empty() {
        return;
    }
    w.element("extension", &[], |w| {
        for part in extensions {
            part.fragment.write(w);
        }
    });
}

fn write_queue(w: &mut XmlWriter, queue: &MessageQueue) {
    let count = queue.count.to_string();
    let id = queue.id.to_string();
    let attributes = [("count", count.as_str()), ("id", id.as_str())];
    match &queue.message {
        None => w.empty("msgQ", &attributes),
        Some(message) => w.element("msgQ", &attributes, |w| {
            w.plain("qDate", message.queued_at);
            w.leaf("msg", &message.text);
        }),
    }
}

fn write_unhandled(w: &mut XmlWriter, part: &ResponsePart) {
    w.element("extValue", &[], |w| {
        w.element("value", &[], |w| part.fragment.write(w));
        w.leaf("reason", &format!("{} not in login services", part.ns.uri()));
    });
}

/// Writes the client's element and declares its namespace there.
fn write_error_value(w: &mut XmlWriter, value: &ErrorValue) {
    w.leaf_with(&value.local, &[("xmlns", value.ns.uri())], &value.text);
}
