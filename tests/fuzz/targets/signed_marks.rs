//! Verifies the XML of a signed mark. The CA has signed one mark only, so whatever passes must have its facts.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use base64::{Engine, engine::general_purpose::STANDARD};

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let ca = tmch::crl::parse_authority(include_bytes!("../../epp/frames/launch-ca.crt")).unwrap();
    for encoded in [STANDARD.encode(input), String::from_utf8_lossy(input).into_owned()] {
        if let Ok(mark) = tmch::signed_mark::verify(&encoded, &ca) {
            assert_eq!(mark.id, "1-2");
            assert_eq!(mark.labels, ["brand", "brand-shop"]);
        }
    }
});
