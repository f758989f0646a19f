//! Tests the alarm for a registrar that redirects or removes unusually many delegations.

use crate::{
    fixture::*,
    refusals::domain_lifecycle::{delete, statuses, update},
};
use registry::{
    Actor, Command, MINUTE_MS,
    audit::{mass_changes, selection::ChangeSelection},
    domain::{DomainAddRem, DomainUpdate},
    engine::{event::Event, tables::JOURNAL},
    mail::MailNoticeKind,
};
use storage::Read;

const GOOD: &str = "ns.good.invalid";
const EVIL: &str = "ns.evil.invalid";

fn label(n: u32) -> String {
    format!("name{n}.example")
}

/// Gives alpha so many domains on one host, a day ago.
fn with_names(fixture: Fixture, names: u32) -> Fixture {
    let profile = edit_registrar("alpha", |it| it.email = Some(Some("desk@alpha.example".into())));
    fixture.operate(profile);
    for host in [GOOD, EVIL] {
        fixture.done(&ALPHA, create_host(host, &[]));
    }
    for n in 0..names {
        fixture.done(&ALPHA, create_delegated(&label(n), &[GOOD]));
    }
    fixture.advance(DAY);
    fixture
}

pub fn swap_servers(name: &str, old: &[&str], new: &[&str]) -> Command {
    let [rem, add] =
        [old, new].map(|hosts| DomainAddRem { hosts: name_servers(hosts), ..DomainAddRem::default() });
    update(DomainUpdate { name: name.into(), add, rem, ..DomainUpdate::default() })
}

fn redirect(n: u32) -> Command {
    swap_servers(&label(n), &[GOOD], &[EVIL])
}

/// How often staff were told. The registrar must have got as many mails.
fn alarms(fixture: &Fixture) -> usize {
    let view = fixture.view();
    let rows: Vec<_> = view.range(&JOURNAL, ..).map(|row| row.unwrap().1).collect();
    let is_mail = |event: &&Event| matches!(event, Event::Mail(mail) if matches!(mail.notices[0].kind, MailNoticeKind::MassChange { .. }));
    let raised = rows.iter().filter_map(mass_changes::raised_by).count();
    assert_eq!(rows.iter().flat_map(|row| &row.events).filter(is_mail).count(), raised);
    raised
}

#[test]
fn ninety_four_redirections_in_an_hour_raise_one_alarm_in_any_zone() {
    for size in [94, 600] {
        let fixture = with_names(Fixture::new(), size);
        let began = fixture.now();
        for n in 0..94 {
            fixture.done(&ALPHA, redirect(n));
            fixture.advance(38 * SECOND);
        }
        assert_eq!(alarms(&fixture), 1);

        let view = fixture.view();
        let shown = mass_changes::recent(&view, None, fixture.now()).unwrap();
        let [(id, alarm)] = shown[..] else { panic!("{shown:?}") };
        assert_eq!((Actor::Registrar(id), alarm.since, alarm.delegations), (ALPHA, began, 94));
        let linked = ChangeSelection { registrar: Some(id), since: Some(alarm.since), ..Default::default() };
        assert_eq!(linked.walk(&view, None, 1000).unwrap().changes.len(), 94);

        assert!(mass_changes::recent(&view, BETA.registrar(), fixture.now()).unwrap().is_empty());
        assert!(mass_changes::recent(&view, None, fixture.now().plus_days(3)).unwrap().is_empty());
    }
}

#[test]
fn a_host_counts_by_its_domains_and_a_usual_rate_raises_the_limit() {
    let fixture = with_names(Fixture::new(), 94);
    let mut name = GOOD.to_owned();
    let mut rename = || {
        let new = format!("x{name}");
        fixture.done(&ALPHA, rename_host(&name, &new));
        name = new;
    };
    for day in 1..=3 {
        rename();
        assert_eq!(alarms(&fixture), day);
        fixture.advance(DAY);
    }

    for expected in [3, 3, 4] {
        rename();
        assert_eq!(alarms(&fixture), expected);
    }
}

#[test]
fn deletions_holds_and_removed_servers_count_together() {
    let fixture = with_names(Fixture::new(), mass_changes::FLOOR);
    for n in 0..mass_changes::FLOOR {
        assert_eq!(alarms(&fixture), 0);
        let command = match n % 3 {
            0 => delete(&label(n)),
            1 => statuses(&label(n), &["clientHold"], &[]),
            _ => swap_servers(&label(n), &[GOOD], &[]),
        };
        fixture.done(&ALPHA, command);
    }
    assert_eq!(alarms(&fixture), 1);
}

#[test]
fn slow_changes_staff_and_an_earlier_level_raise_none() {
    for (level, by, pause) in
        [(5, ALPHA, 2 * MINUTE_MS), (5, operator().with_reason("order"), 0), (4, ALPHA, 0)]
    {
        let fixture = with_names(Fixture::at_level(level), 60);
        for n in 0..60 {
            fixture.done(&by, redirect(n));
            fixture.advance(pause);
        }
        assert_eq!(alarms(&fixture), 0, "{by:?}");
    }
}
