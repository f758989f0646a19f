//! Lets a server keep an object's part of a response beside the cached object, so that both are dropped together.

use std::sync::OnceLock;

/// The bytes that a server has made of an object. They may depend only on the object and on that server's settings.
#[derive(Debug, Default)]
pub struct EncodedForm(OnceLock<Box<[u8]>>);

impl EncodedForm {
    /// Appends what `encode` appends, which is only called the first time.
    pub fn append_to(&self, out: &mut Vec<u8>, encode: impl FnOnce(&mut Vec<u8>)) {
        if let Some(bytes) = self.0.get() {
            return out.extend_from_slice(bytes);
        }
        let start = out.len();
        encode(out);
        self.0.get_or_init(|| out[start..].into());
    }
}

/// A copy of an object is made to be changed, so it starts without the bytes.
impl Clone for EncodedForm {
    fn clone(&self) -> EncodedForm {
        EncodedForm::default()
    }
}

/// It is no part of the object's data.
impl PartialEq for EncodedForm {
    fn eq(&self, _: &EncodedForm) -> bool {
        true
    }
}

impl Eq for EncodedForm {}
