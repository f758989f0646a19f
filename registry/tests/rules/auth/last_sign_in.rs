//! The time of a user's last sign-in.

use crate::fixture::*;
use registry::{
    Command,
    auth::{self, Role, SessionBegin, SessionEnd, UserAdd},
};

#[test]
fn the_last_sign_in_outlasts_its_session() {
    let since = 8;
    for level in [since - 1, since] {
        let fixture = Fixture::at_level(level);
        fixture.operate(Command::UserAdd(Box::new(UserAdd {
            name: "ada".into(),
            role: Role::Support,
            registrar: None,
            until: None,
            certificate: None,
            language: "en".into(),
            password: None,
            totp_secret: None,
            is_program: false,
        })));
        let ada = auth::user_by_name(&fixture.view(), "ada").unwrap().unwrap().actor("");
        let last = || auth::last_sign_in(&fixture.view(), "ada").unwrap();
        assert_eq!(last(), None);

        for code in [1, 2] {
            let begun = fixture.now();
            fixture
                .done(&ada, Command::SessionBegin(SessionBegin { user: "ada".into(), token: [1; 32], code }));
            assert_eq!(last(), Some(begun));

            fixture.advance(SECOND);
            fixture.done(&ada, Command::SessionEnd(SessionEnd { user: "ada".into(), token: None }));
            assert_eq!(last(), (level == since).then_some(begun), "level {level}");
        }
    }
}
