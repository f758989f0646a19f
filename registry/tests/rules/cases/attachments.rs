//! Tests the files of a case: their parts, their limits, and that nothing of them outlasts an erasure.

use super::*;
use registry::{
    Outcome,
    cases::{
        self,
        attachments::{
            ATTACHMENT_BYTES_MAX, Attachment, AttachmentAppend, AttachmentBegin, AttachmentErase,
            AttachmentPart, PART_BYTES,
        },
    },
    engine::tables::SEALED_VALUE,
};
use storage::Read;

pub fn begin(number: u64, bytes: usize) -> Command {
    Command::AttachmentBegin(Box::new(AttachmentBegin {
        number,
        name: document(&"order.pdf"),
        bytes: bytes as u64,
    }))
}

pub fn append(number: u64, id: u64, index: u64, bytes: usize) -> Command {
    Command::AttachmentAppend(Box::new(AttachmentAppend {
        number,
        id,
        index,
        part: document(&AttachmentPart(vec![7; bytes])),
    }))
}

pub fn erase(number: u64, id: u64) -> Command {
    Command::AttachmentErase(AttachmentErase { number, id })
}

fn with_case() -> Fixture {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.operate(open_case(new_case(Category::Spam, &["a.example"], None)));
    fixture
}

fn newest(fixture: &Fixture) -> Attachment {
    cases::by_number(&fixture.view(), 1).unwrap().unwrap().attachments.pop().unwrap()
}

pub fn refusals() -> Vec<Case> {
    let fixture = with_case();
    for _ in 0..5 {
        fixture.operate(begin(1, ATTACHMENT_BYTES_MAX));
    }
    let refused = |command| fixture.refused(&operator(), command);
    vec![
        (refused(begin(1, 0)), Refusal::AttachmentSize),
        (refused(begin(1, ATTACHMENT_BYTES_MAX + 1)), Refusal::AttachmentSize),
        (refused(append(1, newest(&fixture).id, 0, PART_BYTES + 200)), Refusal::AttachmentSize),
        (refused(begin(1, 1)), Refusal::TooManyAttachments),
        (fixture.refused(&ALPHA, begin(1, 1)), Refusal::NotOperator),
    ]
}

#[test]
fn parts_come_once_and_in_order() {
    let fixture = with_case();
    fixture.operate(begin(1, PART_BYTES + 1));
    let id = newest(&fixture).id;
    for (index, is_taken, is_complete) in
        [(1, false, false), (0, true, false), (0, false, false), (1, true, true), (2, false, true)]
    {
        let outcome = fixture.run(&operator(), append(1, id, index, 1));
        assert_eq!(
            (matches!(outcome, Outcome::Done(_)), newest(&fixture).is_complete()),
            (is_taken, is_complete),
            "{index}"
        );
    }
}

#[test]
fn files_are_erased_on_request_or_a_year_after_the_case_is_closed() {
    let fixture = with_case();
    let stored = || fixture.view().range(&SEALED_VALUE, ..).count();
    // the first upload is interrupted
    for bytes in [PART_BYTES + 1, 9, 9] {
        fixture.operate(begin(1, bytes));
        fixture.operate(append(1, newest(&fixture).id, 0, 9));
    }
    fixture.operate(close(1));
    pass(&fixture, 364 * DAY);
    assert_eq!(stored(), 6);

    fixture.done(&operator().with_reason("ticket 9"), erase(1, newest(&fixture).id));
    assert_eq!(stored(), 4);
    pass(&fixture, DAY);
    assert_eq!(stored(), 0);
}
