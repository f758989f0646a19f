//! The state of one server for one zone, and when to send it the next message.

use super::{
    Seen,
    messages::{Heard, Question},
};
use registry::DomainName;
use std::{
    net::SocketAddr,
    time::{Duration, Instant},
};

/// When to notify a server again that doesn't have the newest version. After the last step, the pause doubles.
const TELL: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(1)];
/// The same for a server behind a signer, because signing takes a moment.
const TELL_BEHIND: [Duration; 4] = [
    Duration::from_millis(40),
    Duration::from_millis(160),
    Duration::from_millis(400),
    Duration::from_millis(1000),
];
/// When to ask a server for its serial.
const ASK: [Duration; 4] = [
    Duration::from_millis(50),
    Duration::from_millis(150),
    Duration::from_millis(400),
    Duration::from_millis(1000),
];
/// The longest pause while the server is not current, and the regular pause while it is.
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// How often it is notified of a new catalog, since it may not use catalogs at all.
const CATALOG_TELLS: u32 = 3;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Target {
    /// `None`: the catalog.
    pub zone: Option<DomainName>,
    pub provider: String,
    pub at: SocketAddr,
}

#[derive(Clone, Debug)]
pub(super) struct State {
    pub behind_signer: bool,
    wanted: Option<u32>,
    /// Since when it has not had the newest serial.
    since: Instant,
    serial: Option<u32>,
    /// The serial that it had when the new one was published.
    before: Option<u32>,
    error: Option<String>,
    notifies_sent: u32,
    next_tell: Instant,
    asked: u32,
    next_ask: Instant,
}

impl State {
    pub fn new(now: Instant) -> State {
        State {
            behind_signer: false,
            wanted: None,
            since: now,
            serial: None,
            before: None,
            error: None,
            notifies_sent: 0,
            next_tell: now,
            asked: 0,
            next_ask: now,
        }
    }

    /// Sets the serial that the server should have.
    pub fn want(&mut self, serial: u32, now: Instant) {
        if self.wanted == Some(serial) {
            return;
        }
        if self.is_current() {
            self.since = now;
        }
        let is_first = self.wanted.replace(serial).is_none();
        self.before = self.serial;
        (self.notifies_sent, self.asked) = (0, 0);
        self.next_tell = if self.behind_signer && !is_first { now + TELL_BEHIND[0] } else { now };
        self.next_ask = if is_first { now } else { now + ASK[0] };
    }

    pub fn tell_anew(&mut self, now: Instant) {
        (self.notifies_sent, self.next_tell) = (0, now);
    }

    /// Whether the server has the newest version. Behind a signer, any new serial counts, because the signer chooses
    /// its own.
    fn is_current(&self) -> bool {
        match (self.serial, self.wanted) {
            (Some(serial), Some(_)) if self.behind_signer => self.before != Some(serial),
            (Some(serial), Some(wanted)) => serial.wrapping_sub(wanted) < 1 << 31,
            _ => false,
        }
    }

    pub fn due(&mut self, is_catalog: bool, leads: bool, now: Instant) -> Vec<Question> {
        let mut due = Vec::new();
        let is_current = self.is_current();
        let wants_telling = if is_catalog { self.notifies_sent < CATALOG_TELLS } else { !is_current };
        if leads && wants_telling && self.next_tell <= now {
            due.push(if self.behind_signer { Question::TellBlind } else { Question::Tell });
            let steps = if self.behind_signer { &TELL_BEHIND[1..] } else { &TELL[..] };
            self.next_tell = now + pause(steps, self.notifies_sent);
            self.notifies_sent += 1;
        }
        if !is_catalog && self.next_ask <= now {
            due.push(Question::Ask);
            self.next_ask = now + if is_current { PAUSE_MAX } else { pause(&ASK[1..], self.asked) };
            self.asked += 1;
        }
        due
    }

    pub fn heard(&mut self, question: Question, heard: Heard) {
        match heard {
            Heard::Serial(serial) => (self.serial, self.error) = (Some(serial), None),
            Heard::Fine => {}
            Heard::Refused(why) => {
                let what =
                    if question == Question::Ask { "asked for its serial" } else { "told of a new serial" };
                self.error = Some(format!("{what}, it {why}"));
            }
        }
    }

    /// `None` for a catalog.
    pub fn seen(&self, target: &Target) -> Option<Seen> {
        Some(Seen {
            zone: target.zone.clone()?,
            provider: target.provider.clone(),
            at: target.at,
            behind_signer: self.behind_signer,
            serial: self.serial,
            behind: (!self.is_current()).then(|| self.since.elapsed()),
            error: self.error.clone(),
        })
    }
}

/// The pause after a number of attempts: first the given steps, then the last one doubled each time.
fn pause(steps: &[Duration], tries: u32) -> Duration {
    let last = steps.len() as u32 - 1;
    let step = steps[tries.min(last) as usize];
    step.saturating_mul(1 << tries.saturating_sub(last).min(10)).min(PAUSE_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_is_told_until_it_is_current() {
        let begin = Instant::now();
        let at = |ms: u64| begin + Duration::from_millis(ms);
        let mut state = State::new(begin);
        state.want(7, begin);
        assert_eq!(state.due(false, true, at(0)), [Question::Tell, Question::Ask]);
        assert_eq!(state.due(false, true, at(100)), []);
        assert_eq!(state.due(false, true, at(150)), [Question::Ask]);
        assert_eq!(state.due(false, true, at(500)), [Question::Tell]);
        state.heard(Question::Ask, Heard::Refused("answers REFUSED".into()));
        state.heard(Question::Ask, Heard::Serial(7));
        assert!(state.is_current() && state.error.is_none());
        assert_eq!(state.due(false, true, at(5000)), [Question::Ask]);
        assert_eq!(state.due(false, true, at(34_000)), []);
        // another node is the leader
        state.want(8, at(34_000));
        assert_eq!(state.due(false, false, at(34_050)), [Question::Ask]);
        assert!(!state.is_current());
    }

    #[test]
    fn behind_a_signer_another_serial_is_the_new_one() {
        let now = Instant::now();
        let mut state = State { behind_signer: true, ..State::new(now) };
        state.want(7, now);
        state.heard(Question::Ask, Heard::Serial(100));
        assert!(state.is_current());
        state.want(8, now);
        assert!(!state.is_current());
        assert_eq!(state.due(false, true, now + TELL_BEHIND[0]), [Question::TellBlind]);
        state.heard(Question::Ask, Heard::Serial(101));
        assert!(state.is_current());
    }

    #[test]
    fn pauses_grow_up_to_a_limit() {
        let seconds = |tries| pause(&TELL, tries).as_secs_f32();
        assert_eq!([0, 1, 2, 3, 9].map(seconds), [0.5, 1.0, 2.0, 4.0, 30.0]);
    }
}
