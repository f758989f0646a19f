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

#[derive(Debug, Default)]
pub struct ResponseBody {
    pub code: ResultCode,
    /// Follows the standard text in `msg`.
    pub note: Option<String>,
    /// The content of `resData`.
    pub data: Option<XmlFragment>,
    /// The content of `extension`.
    pub extensions: Vec<(Ns, XmlFragment)>,
    pub queue: Option<MessageQueue>,
    /// Parts of a message from namespaces that the client did not announce.
    pub unhandled: Vec<(Ns, XmlFragment)>,
}

/// A piece of a response, as a function that writes it.
pub struct XmlFragment(Box<dyn Fn(&mut XmlWriter) + Send + Sync>);

impl XmlFragment {
    pub fn new(write: impl Fn(&mut XmlWriter) + Send + Sync + 'static) -> XmlFragment {
        XmlFragment(Box::new(write))
    }
}

impl fmt::Debug for XmlFragment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Part")
    }
}

/// The state of the client's message queue.
#[derive(Debug)]
pub struct MessageQueue {
    pub count: u64,
    /// The ID of the oldest message.
    pub id: u64,
    /// The time and text of the message. Only in the response to `poll op="req"`.
    pub message: Option<(Timestamp, String)>,
}

impl ResponseBody {
    /// A successful response. `write` writes the content of `resData`.
    pub fn with_data(write: impl Fn(&mut XmlWriter) + Send + Sync + 'static) -> ResponseBody {
        ResponseBody { data: Some(XmlFragment(Box::new(write))), ..ResponseBody::default() }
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
        self.extensions.push((ns, XmlFragment(Box::new(write))));
        self
    }

    /// Removes extensions that the client did not announce. Launch data stays: it is only sent on request, and without it
    /// a claims check would seem to have found nothing.
    #[must_use]
    pub fn retain_announced(mut self, announced: &[Ns]) -> ResponseBody {
        self.extensions.retain(|(ns, _)| announced.contains(ns) || *ns == Ns::Launch);
        self
    }

    /// Adapts a poll message to the client. Parts that the client did not announce move to `<extValue>` in the result,
    /// each with its namespace (RFC 9038 section 3). So no message can block the queue. `object` is the namespace of
    /// the data.
    #[must_use]
    pub fn move_unhandled(mut self, announced: &[Ns], object: &Ns) -> ResponseBody {
        if !announced.contains(object) {
            self.unhandled.extend(self.data.take().map(|data| (object.clone(), data)));
        }
        let extensions = std::mem::take(&mut self.extensions);
        let (known, unknown): (Vec<_>, Vec<_>) =
            extensions.into_iter().partition(|(ns, _)| announced.contains(ns));
        self.extensions = known;
        self.unhandled.extend(unknown);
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

    /// Whether the server closes the connection after this response (RFC 5730: code 1500, or 2500 and above).
    pub fn ends_session(&self) -> bool {
        let number = self.code().number();
        number == 1500 || number >= 2500
    }

    pub fn to_xml(&self) -> Vec<u8> {
        let mut writer = XmlWriter::document();
        writer.element("epp", &[("xmlns", Ns::Epp.uri())], |w| {
            w.element("response", &[], |w| {
                self.write_result(w);
                match &self.result {
                    Ok(body) => body.write(w),
                    Err(error) => write_extensions(w, &error.extensions),
                }
                w.element("trID", &[], |w| {
                    if let Some(cltrid) = &self.cltrid {
                        w.leaf("clTRID", cltrid);
                    }
                    w.plain("svTRID", self.svtrid);
                });
            });
        });
        writer.finish()
    }

    /// Writes the result. Shortens the reason, because it may contain text from the client. That can be as long as a
    /// frame, and several times longer when escaped.
    fn write_result(&self, w: &mut XmlWriter) {
        let code = self.code();
        w.element("result", &[("code", &code.number().to_string())], |w| {
            let error = match &self.result {
                Ok(body) => {
                    match &body.note {
                        Some(note) => w.leaf("msg", &format!("{}: {note}", code.message())),
                        None => w.leaf("msg", code.message()),
                    }
                    return body.unhandled.iter().for_each(|(ns, fragment)| write_unhandled(w, ns, fragment));
                }
                Err(error) => error,
            };

            let reason = error.reason.char_indices().nth(REASON_CHARS);
            let reason = reason.map_or(&*error.reason, |(end, _)| &error.reason[..end]);
            match &error.value {
                Some(value) => {
                    w.leaf("msg", code.message());
                    w.element("extValue", &[], |w| {
                        w.element("value", &[], |w| write_error_value(w, value));
                        w.leaf("reason", reason);
                    });
                }
                // `extValue` requires a value. Without one, the reason can only follow the standard text.
                None => w.leaf("msg", &format!("{}: {reason}", code.message())),
            }
        });
    }
}

impl ResponseBody {
    fn write(&self, w: &mut XmlWriter) {
        if let Some(queue) = &self.queue {
            write_queue(w, queue);
        }
        if let Some(data) = &self.data {
            w.element("resData", &[], |w| data.0(w));
        }
        write_extensions(w, &self.extensions);
    }
}

fn write_extensions(w: &mut XmlWriter, extensions: &[(Ns, XmlFragment)]) {
    if !extensions.is_empty() {
        w.element("extension", &[], |w| extensions.iter().for_each(|(_, fragment)| fragment.0(w)));
    }
}

fn write_queue(w: &mut XmlWriter, queue: &MessageQueue) {
    let count = queue.count.to_string();
    let id = queue.id.to_string();
    let attributes = [("count", count.as_str()), ("id", id.as_str())];
    match &queue.message {
        None => w.empty("msgQ", &attributes),
        Some((at, text)) => w.element("msgQ", &attributes, |w| {
            w.plain("qDate", at);
            w.leaf("msg", text);
        }),
    }
}

fn write_unhandled(w: &mut XmlWriter, ns: &Ns, fragment: &XmlFragment) {
    w.element("extValue", &[], |w| {
        w.element("value", &[], |w| fragment.0(w));
        w.leaf("reason", &format!("{} not in login services", ns.uri()));
    });
}

/// Writes the client's element and declares its namespace there.
fn write_error_value(w: &mut XmlWriter, value: &ErrorValue) {
    w.leaf_with(&value.local, &[("xmlns", value.ns.uri())], &value.text);
}
