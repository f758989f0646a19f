//! The shipped alert for an old full backup, with its real limits.

use std::{fmt::Write, fs, path::Path, process::Command};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_full_backup_is_old_some_time_after_its_interval() {
    let rules = Path::new(env!("CARGO_MANIFEST_DIR")).join("../packaging/prometheus/alerts.yml");
    let mut text = format!("rule_files: [{}]\nevaluation_interval: 30m\ntests:\n", rules.display());
    for (every_h, age_h, fires) in [(24, 30, false), (24, 32, true), (168, 32, false), (1, 3, true)] {
        let samples = if fires { "{ labels: '{}', value: 1 }" } else { "" };
        write!(
            text,
            "- interval: 30m\n  input_series:\n  \
             - {{ series: 'namingo_backup_time_seconds{{job=\"a\",what=\"state\"}}', values: 0+0x64 }}\n  \
             - {{ series: 'namingo_backup_interval_seconds{{job=\"a\"}}', values: {}+0x64 }}\n  \
             promql_expr_test:\n  \
             - expr: count(ALERTS{{alertname=\"FullBackupOld\",alertstate=\"firing\"}})\n    \
             eval_time: {age_h}h\n    exp_samples: [{samples}]\n",
            every_h * 3600
        )
        .unwrap();
    }
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("test.yml");
    fs::write(&file, text).unwrap();
    let Ok(ran) = Command::new("promtool").args(["test", "rules"]).arg(file).output() else {
        return test_support::not_installed("promtool");
    };
    assert!(
        ran.status.success(),
        "{}{}",
        String::from_utf8_lossy(&ran.stdout),
        String::from_utf8_lossy(&ran.stderr)
    );
}
