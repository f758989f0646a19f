//! Tests the Debian package: builds it with `packaging/deb`, and installs, starts and removes it in a directory instead of a
//! system.

use std::{
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};
use test_support::files_below;
use tests::{
    name_servers::are_installed,
    process::{Process, printed},
    test_cluster::{PortRange, is_ready, program},
    wait_until,
};

fn output(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|e| panic!("{command:?}: {e}"));
    let text = printed(&output);
    assert!(output.status.success(), "{command:?}: {}\n{text}", output.status);
    text
}

fn dpkg(root: &Path) -> Command {
    let mut dpkg = Command::new("dpkg");
    // The directory is empty, so it has no dependencies, and no shell for the package's scripts.
    dpkg.arg("--root").arg(root).args(["--force-depends", "--force-script-chrootless", "--force-not-root"]);
    dpkg
}

/// The directory with the programs to package. Their symbols are a third of the package, so only the full size has them.
fn programs_to_package(scratch: &Path) -> PathBuf {
    if test_support::is_full_size() {
        return program("namingo-node").parent().unwrap().to_owned();
    }

    for name in ["namingo-node", "namingo-admin"] {
        output(Command::new("objcopy").arg("--strip-all").arg(program(name)).arg(scratch.join(name)));
    }
    scratch.to_owned()
}

/// Bootstraps a cluster with the first node of the installed example, as node 2.
fn bootstrap(root: &Path, ports: &PortRange) {
    let example = fs::read_to_string(root.join("usr/share/doc/namingo/cluster.toml")).unwrap();
    let (first, _) = example.split_once("[node.2]").unwrap();
    let text = first
        .replace("[node.1]", "[node.2]")
        .replace("\"/var/", &format!("\"{}/var/", root.display()))
        .replace("127.0.0.1:7", &format!("127.0.0.1:{}", 7 + ports.offset / 1000));
    let config = root.join("etc/namingo/cluster.toml");
    fs::write(&config, text).unwrap();
    output(
        Command::new(root.join("usr/bin/namingo-admin")).args(["cluster", "init", "--config"]).arg(config),
    );
}

/// Runs the unit's command with the unit's environment, with all paths below `root`.
fn start(root: &Path, unit: &str) -> Process {
    let setting = |key: &str| unit.lines().find_map(|line| line.strip_prefix(key)).unwrap();
    let rooted = |word: &str| word.strip_prefix('/').map_or_else(|| word.into(), |path| root.join(path));
    let environment = fs::read_to_string(rooted(setting("EnvironmentFile=-"))).unwrap_or_default();
    let variables = environment.lines().filter(|line| !line.starts_with('#'));
    for (parent, kind) in [("var/lib", "State"), ("run", "Runtime")] {
        let dir = root.join(parent).join(setting(&format!("{kind}Directory=")));
        let mode = u32::from_str_radix(setting(&format!("{kind}DirectoryMode=")), 8).unwrap();
        fs::create_dir_all(&dir).unwrap();
        fs::set_permissions(dir, fs::Permissions::from_mode(mode)).unwrap();
    }
    let (name, config) = setting("Environment=").split_once('=').unwrap();
    let mut words = setting("ExecStart=").split(' ').map(rooted);
    let mut command = Command::new(words.next().unwrap());
    command
        .args(words)
        .env_clear()
        .env(name, rooted(config))
        .envs(variables.filter_map(|line| line.split_once('=')));
    Process::spawn(command.current_dir(root).stdin(Stdio::null()))
}

/// Runs a shell command as `nobody` without supplementary groups, as Postfix does. It sees the package's directories in
/// their real places. Returns its exit status and output.
#[must_use]
fn as_nobody(root: &Path, script: &str) -> (i32, String) {
    let enter = "mount --bind run /run && mount --bind var/lib /var/lib && \
                 exec setpriv --reuid=nobody --regid=nogroup --clear-groups sh -c \"$0\"";
    let mut command = Command::new("unshare");
    command.args(["--mount", "sh", "-c", enter, &script.replace("/usr/bin/namingo-", "usr/bin/namingo-")]);
    let ran = command.current_dir(root).env_clear().env("PATH", "/usr/bin:/bin").output().unwrap();
    (ran.status.code().unwrap(), printed(&ran))
}

/// The documented alias for bounces works, and its user can read nothing.
fn assert_accepts_bounces(root: &Path) {
    if !Command::new("unshare")
        .args(["--mount", "setpriv", "--reuid=nobody", "true"])
        .status()
        .is_ok_and(|s| s.success())
    {
        return println!("SKIPPED: only root can hand in a bounce as another user");
    }
    let page = fs::read_to_string(root.join("usr/share/doc/namingo/how-to/mail.md")).unwrap();
    let alias = page.lines().find_map(|line| line.trim().strip_prefix("returns: \"|")).unwrap();
    let bounce = "Content-Type: multipart/report; report-type=delivery-status; boundary=b\n\n--b\n\
                  Content-Type: message/delivery-status\n\nReporting-MTA: dns; mx.example\n\n\
                  Final-Recipient: rfc822; ada@example.com\nAction: failed\nStatus: 5.1.1\n\n--b\n\
                  Content-Type: text/rfc822-headers\n\n\
                  Message-ID: <4711.0.1.9f86d081884c7d659a2feaa0c55ad015@registry.example>\n\n--b--\n";
    let deliver = format!("echo '{bounce}' | {}", alias.trim_end_matches('"'));
    let (status, said) = as_nobody(root, &deliver);
    assert!(status != 0 && said.contains("nobody is not linked to a user"), "{said}");
    let setup = page.lines().filter_map(|line| line.strip_prefix("    namingo-admin user "));
    for line in setup.filter(|line| line.contains(" bounces ")) {
        let mut admin = Command::new(root.join("usr/bin/namingo-admin"));
        output(admin.env("NAMINGO_DATA_DIR", root.join("var/lib/namingo")).arg("user").args(line.split(' ')));
    }
    assert_eq!(as_nobody(root, &deliver), (0, "nothing to do: this registry sent no such mail\n".into()));
    let (status, said) = as_nobody(root, "/usr/bin/namingo-admin --node 2 cluster status");
    assert!(status != 0 && said.contains("does not have the permission cluster.read"), "{said}");
    let files = files_below(&root.join("var/lib/namingo"));
    assert!(files.iter().any(|file| file.ends_with("keys/epoch-1.key")));
    let paths = files.iter().map(|file| format!("/{}", file.strip_prefix(root).unwrap().display()));
    let paths = paths.collect::<Vec<_>>().join(" ");
    let readable = format!("for f in /var/lib/namingo {paths}; do test ! -r $f || echo $f; done");
    assert_eq!(as_nobody(root, &readable), (0, String::new()));
}

/// The installed node starts, takes a write, and stops at systemd's signal.
fn assert_serves(root: &Path, unit: &str) {
    let ports = PortRange::take();
    bootstrap(root, &ports);
    let mut node = start(root, unit);
    wait_until!(node.has_ended() || is_ready(ports.at(7090)), "the node is not ready");
    assert!(!node.has_ended(), "the node has ended");
    let mut admin = Command::new(root.join("usr/bin/namingo-admin"));
    admin.arg("--data-dir").arg(root.join("var/lib/namingo"));
    output(admin.args(["tld", "create", "example", "--minimum-data"]));
    assert_accepts_bounces(root);
    assert!(node.stop().success());
    // systemd removes the `RuntimeDirectory=` of a stopped service.
    fs::remove_dir_all(root.join("run/namingo")).unwrap();
}

/// Version 0.4.0 had the service's environment as a conffile, which `join` edited.
fn assert_upgrade_asks_nothing(root: &Path, package: &Path) {
    let old = root.with_file_name("old");
    let architecture = output(Command::new("dpkg").arg("--print-architecture"));
    let control = format!(
        "Package: namingo\nVersion: 0.4.0\nArchitecture: {}\nMaintainer: none\nDescription: registry\n",
        architecture.trim()
    );
    for (name, text) in [
        ("DEBIAN/control", control.as_str()),
        ("DEBIAN/conffiles", "/etc/default/namingo\n"),
        ("etc/default/namingo", "NAMINGO_NODE=1\n"),
    ] {
        let path = old.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, text).unwrap();
        fs::set_permissions(path, fs::Permissions::from_mode(0o644)).unwrap();
    }
    output(Command::new("dpkg-deb").args(["--nocheck", "--build"]).arg(&old).arg(old.with_extension("deb")));
    output(dpkg(root).arg("--install").arg(old.with_extension("deb")));

    let default = root.join("etc/default/namingo");
    fs::write(&default, "NAMINGO_NODE=2\n").unwrap();
    // Without an input, a question is a failure.
    output(dpkg(root).arg("--install").arg(package).stdin(Stdio::null()));
    assert_eq!(fs::read_to_string(default).unwrap(), "NAMINGO_NODE=2\n");
}

/// Other users can't read S3 keys, even if an earlier version had them in the service's environment.
fn assert_secrets_private(root: &Path, package: &Path) {
    let credentials = root.join("etc/namingo/s3-credentials");
    let default = root.join("etc/default/namingo");
    let modes =
        || [&credentials, &default].map(|file| fs::metadata(file).unwrap().permissions().mode() & 0o777);
    assert_eq!(modes(), [0o640, 0o644]);
    fs::write(&credentials, "[default]\naws_access_key_id = mine\n").unwrap();
    fs::write(&default, fs::read_to_string(&default).unwrap() + "AWS_SECRET_ACCESS_KEY=secret\n").unwrap();
    let said = output(dpkg(root).arg("--install").arg(package));
    assert!(said.contains("etc/default/namingo has a secret"), "{said}");
    assert_eq!(modes(), [0o640, 0o640]);
    assert!(fs::read_to_string(&credentials).unwrap().contains("mine"));
}

/// With 0 for either setting, journald applies its own limit.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_unit_raises_the_rate_limit_of_journald() {
    let unit = include_str!("../../../packaging/namingo.service");
    let limits = Vec::from_iter(unit.lines().filter(|line| line.starts_with("LogRateLimit")));
    assert_eq!(limits, ["LogRateLimitIntervalSec=1s", "LogRateLimitBurst=1000000"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_package_installs_works_and_is_removed() {
    if Command::new("dpkg-deb").arg("--version").output().is_err() {
        println!("SKIPPED: this is no Debian: no package can be made");
        return;
    }
    if !are_installed(&["python3"]) {
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let scratch = tempfile::tempdir().unwrap();
    let programs = programs_to_package(scratch.path());
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../packaging/deb");
    output(Command::new(script).env("DPKG_DEB_COMPRESSOR_TYPE", "none").arg(&programs).arg(dir.path()));
    drop(scratch);
    let package = files_below(dir.path()).pop().unwrap();

    let root = dir.path().join("root");
    fs::create_dir_all(root.join("var/lib/dpkg/updates")).unwrap();
    fs::create_dir_all(root.join("var/lib/dpkg/info")).unwrap();
    fs::write(root.join("var/lib/dpkg/status"), "").unwrap();
    output(dpkg(&root).arg("--install").arg(&package));
    let version = output(Command::new(root.join("usr/bin/namingo-node")).arg("--version"));
    assert_eq!(version.trim(), format!("namingo-node {}", env!("CARGO_PKG_VERSION")));
    assert!(root.join("usr/share/man/man1/namingo-admin-cluster-status.1.gz").exists());
    assert!(root.join("usr/share/man/man1/namingo-node-run.1.gz").exists());
    let completion = fs::read_to_string(root.join("usr/share/bash-completion/completions/namingo-node"));
    assert!(completion.unwrap().contains("--port-offset"));
    assert!(!root.join("etc/default/namingo").exists());

    // An upgrade restarts the node once: the package does it, so the manual must not.
    let restarts = |path: &str, command: &str| fs::read_to_string(root.join(path)).unwrap().contains(command);
    assert!(restarts("var/lib/dpkg/info/namingo.postinst", "deb-systemd-invoke try-restart"));
    assert!(!restarts("usr/share/doc/namingo/how-to/upgrade.md", ".deb && sudo systemctl restart"));

    let unit = root.join("usr/lib/systemd/system/namingo.service");
    if Command::new("systemd-analyze").arg("--version").output().is_ok() {
        // the unit as it was installed, with the program where it lies here
        let text = fs::read_to_string(&unit).unwrap();
        let own = dir.path().join("namingo.service");
        fs::write(&own, text.replace("/usr/bin/", &format!("{}/", root.join("usr/bin").display()))).unwrap();
        let findings = output(Command::new("systemd-analyze").arg("verify").arg(&own));
        assert!(!findings.contains("namingo.service"), "{findings}");
    } else {
        test_support::not_installed("systemd-analyze");
    }

    assert_serves(&root, &fs::read_to_string(&unit).unwrap());

    assert_upgrade_asks_nothing(&root, &package);
    assert_secrets_private(&root, &package);

    output(dpkg(&root).args(["--purge", "namingo"]));
    // Only the operator's own files stay.
    fs::remove_file(root.join("etc/namingo/cluster.toml")).unwrap();
    assert!(root.join("var/lib/namingo/node-2/main").exists());
    fs::remove_dir_all(root.join("var/lib/namingo")).unwrap();
    let left: Vec<PathBuf> =
        files_below(&root).into_iter().filter(|path| !path.starts_with(root.join("var/lib/dpkg"))).collect();
    assert_eq!(left, Vec::<PathBuf>::new());
}

/// Runs a maintainer script as on a machine with systemd, whose `policy-rc.d` exits with `policy`. Returns the calls of
/// `systemctl`.
fn systemctl_calls(script: &str, action: &str, policy: u8) -> String {
    let dir = tempfile::tempdir().unwrap();
    let root = dir.path().display().to_string();
    let bin = dir.path().join("usr/sbin");
    fs::create_dir_all(&bin).unwrap();
    for (name, body) in [
        ("policy-rc.d", format!("exit {policy}")),
        ("systemctl", format!("echo \"$*\" >>{root}/calls")),
        // The real one, which then looks for the policy below that root.
        ("deb-systemd-invoke", format!("DPKG_ROOT={root} exec /usr/bin/deb-systemd-invoke \"$@\"")),
        ("getent", String::new()),
        ("install", String::new()),
        ("chgrp", String::new()),
    ] {
        fs::write(bin.join(name), format!("#!/bin/sh\n{body}\n")).unwrap();
        fs::set_permissions(bin.join(name), fs::Permissions::from_mode(0o755)).unwrap();
    }

    let script = script
        .replace("/run/systemd/system", &root)
        .replace("/etc/namingo", &root)
        .replace("/etc/default", &root);
    let mut shell = Command::new("/bin/sh");
    shell.env_clear().env("PATH", format!("{}:/usr/bin:/bin", bin.display()));
    output(shell.args(["-c", script.as_str(), "script", action]));
    fs::read_to_string(dir.path().join("calls")).unwrap()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_package_restarts_and_stops_the_node_only_if_the_policy_allows_it() {
    if !Path::new("/usr/bin/deb-systemd-invoke").exists() {
        return println!("SKIPPED: this is no Debian: there is no deb-systemd-invoke");
    }
    let postinst = include_str!("../../../packaging/postinst");
    assert_eq!(systemctl_calls(postinst, "configure", 0), "daemon-reload\ntry-restart namingo.service\n");
    assert_eq!(systemctl_calls(postinst, "configure", 101), "daemon-reload\n");

    let prerm = include_str!("../../../packaging/prerm");
    assert_eq!(systemctl_calls(prerm, "remove", 0), "disable namingo.service\nstop namingo.service\n");
    assert_eq!(systemctl_calls(prerm, "remove", 101), "disable namingo.service\n");
}
