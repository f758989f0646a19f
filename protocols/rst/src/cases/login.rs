//! epp-03: which logins succeed.

use crate::{
    harness::{Harness, TestRegistrar},
    report::{Failure, TestResult},
};
use epp_client::{Login, Server, Session};
use rustls::ClientConfig;
use std::{io, sync::Arc};

/// Logs in over a new connection. Returns the result code and message, or why there was no response.
fn try_login(server: &Server, tls: &Arc<ClientConfig>, login: &Login) -> io::Result<(u16, String)> {
    let mut session = Session::open(&Server { tls: Arc::clone(tls), ..server.clone() })?;
    let response = session.login(login)?;
    Ok((response.code, response.message))
}

pub fn login(harness: &mut Harness<'_>) -> TestResult {
    let [one, two] = &harness.inputs.registrars;
    let Some(server) = harness.servers().into_iter().next() else { return Ok(()) };
    let stranger = Login { registrar: harness.rng.letters(12), ..one.login.clone() };
    let guess = Login { password: harness.rng.letters(12), ..one.login.clone() };

    let refused = |harness: &mut Harness<'_>, what: &str, tls: &Arc<ClientConfig>, login: &Login| {
        harness.row(what, |_| match try_login(&server, tls, login) {
            // A server may also refuse the certificate during the handshake.
            Err(_) => Ok(()),

            // 2400 is a server failure, which doesn't show that the credentials were checked.
            Ok((code, _)) if code >= 2000 && code != 2400 => Ok(()),
            Ok((code, message)) => {
                let received = format!("{code} {message}");
                Err(Failure::new("EPP_LOGIN_UNEXPECTEDLY_SUCCEEDED", "2000 or more", received))
            }
        });
    };

    refused(harness, "an unknown registrar", &one.tls, &stranger);
    refused(harness, "a wrong password", &one.tls, &guess);

    if one.has_certificate {
        refused(harness, "no certificate", &server.tls, &one.login);
    } else {
        harness.skip("no certificate", "the first registrar has no certificate");
    }
    if one.has_certificate && two.has_certificate {
        refused(harness, "the other registrar's certificate", &two.tls, &one.login);
    } else {
        harness.skip("the other registrar's certificate", "only if both registrars have a certificate");
    }

    for client in [TestRegistrar::One, TestRegistrar::Two] {
        let registrar = &harness.inputs.registrars[client as usize];
        harness.row(&format!("{} with correct credentials", registrar.login.registrar), |_| {
            let wrong = |received: String| Failure::new("EPP_LOGIN_UNEXPECTEDLY_FAILED", "1000", received);
            match try_login(&server, &registrar.tls, &registrar.login) {
                Ok((1000, _)) => Ok(()),
                Ok((code, message)) => Err(wrong(format!("{code} {message}"))),
                Err(e) => Err(wrong(e.to_string())),
            }
        });
    }
    Ok(())
}
