//! `.ryde` files as input: ours, and those that `tar` and `gpg` made.

use super::{run, set_destination, wait_for};
use test_support::{Rng, by_size};
use tests::{escrow_agent::EscrowAgent, test_cluster::TestCluster};

/// The output of a command that must fail.
fn refused(registry: &TestCluster, command: &str, more: &[&str]) -> String {
    let output = registry.admin_refused(1, &[&command.split(' ').collect::<Vec<_>>(), more].concat());
    assert!(!output.contains("panicked"), "{command}: {output}");
    output
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_import_reads_ryde_files_and_refuses_damaged_ones() {
    // RSA is slow without optimization, so a small run uses it only in the last step.
    let Some(agent) = EscrowAgent::start(by_size("future-default", "default")) else { return };
    let old = TestCluster::start(1, 0);
    let new = TestCluster::start(1, 0);
    for registry in [&old, &new] {
        run(registry, 1, "tld create moved --open --minimum-data --roid-suffix ICANNRST", &[]);
    }
    let mut session = old.session(1, "alpha");
    for name in ["one.moved", "two.moved"] {
        session.register(name);
    }
    // Random names compress badly, so the deposit has several parts with either kind of key.
    let mut rng = Rng::new(0);
    for _ in 0..16 {
        session.register(&format!("{:x}{:x}{:x}.moved", rng.next_u64(), rng.next_u64(), rng.next_u64()));
    }
    set_destination(&old, &agent, "escrow moved --part-kib 1");
    let deposit = wait_for(&old, 1, "deposit moved", "delivered");
    let name = deposit["files"][0]["name"].as_str().unwrap().trim_end_matches(".ryde");
    let secret = agent.path("agent-secret.asc");
    let signer = agent.path("registry.gpg");
    let ours = agent.path(&format!("in box/{name}.ryde"));
    let keys = |file| [file, "--decryption-key", secret.as_str(), "--signer-key", signer.as_str()];
    assert!(refused(&new, "import dry-run", &[&ours]).contains("--decryption-key"));
    run(&old, 1, "import compare --reason test", &keys(&ours));
    run(&new, 1, "import run --reason test", &keys(&ours));
    run(&new, 1, "import compare --reason test", &keys(&ours));
    run(&new, 1, "domain show two.moved", &[]);

    // a deposit in CSV files, packed as Specification 2 describes
    run(&old, 1, "export --format deposit-csv --tld moved --reason test", &[&agent.path("csv")]);
    agent.shell(&format!(
        "mkdir theirs cut changed; tar c -C csv . | gpg --compress-algo zip --encrypt -r agent@ >theirs/{name}.ryde
        gpg --batch --pinentry-mode loopback --passphrase-file passphrase -u registry@ -o theirs/{name}.sig -b theirs/{name}.ryde
        cp 'in box'/{name}.* cut
        cp theirs/* changed; printf xy | dd of=changed/{name}.ryde bs=1 seek=$(($(stat -c %s changed/*.ryde) - 5)) conv=notrunc"
    ));
    let [theirs, cut, changed] =
        ["theirs", "cut", "changed"].map(|folder| agent.path(&format!("{folder}/{name}.ryde")));
    run(&new, 1, "import compare --reason test", &keys(&theirs));
    assert!(refused(&new, "import dry-run", &keys(&changed)).contains("signature does not match"));
    for damaged in [&cut, &changed] {
        refused(&new, "import dry-run", &[damaged, "--decryption-key", &secret]);
    }
    let report = refused(&new, "rst run --deposit", &keys(&changed));
    assert!(report.contains("RDE_INVALID_SIGNATURE") && report.contains("RDE_DECRYPTION_FAILED"), "{report}");
    let other = agent.path("registry-secret.gpg");
    let passphrase = agent.path("passphrase");
    let output = refused(
        &new,
        "import dry-run",
        &[&ours, "--decryption-key", &other, "--passphrase-file", &passphrase],
    );
    assert!(output.contains("not encrypted to the key"), "{output}");

    agent.shell("sed 's/.*/  & \\r/' agent.asc >pasted.asc");
    run(&old, 1, "duty set escrow moved --recipient-key", &[&agent.path("pasted.asc")]);
    // wrong keys show when they are set
    agent.shell(
        "gpg --batch --faked-system-time 20200101T000000 --passphrase '' --quick-generate-key old@agent.example future-default default 1y
        gpg --armor --export old@ >expired.asc; ssh-keygen -q -t ed25519 -N protected -f locked",
    );
    for (option, file, message) in [
        ("--recipient-key", "expired.asc", "it has expired"),
        ("--recipient-key", "host.pub", "not one public OpenPGP key"),
        ("--signing-key", "agent.asc", "not one secret OpenPGP key"),
        ("--ssh-key", "locked", "has a passphrase"),
        ("--ssh-key", "login.pub", "not a private key"),
        ("--host-key", "login", "line 1 of the host keys"),
    ] {
        let output = refused(&old, "duty set escrow moved", &[option, &agent.path(file)]);
        assert!(output.contains(message), "{option} {file}: {output}");
    }
    long_paths_and_the_files_of_macos_are_read(&new, &agent);
    unsupported_keys_are_named(&old, &agent);
    rsa_works_with_gnupg_in_both_directions(&agent);
}

fn rsa_works_with_gnupg_in_both_directions(agent: &EscrowAgent) {
    let content = "a deposit";
    agent.shell(&format!(
        "gpg --batch --passphrase '' --quick-generate-key rsa@other.example rsa2048 sign never
        key=$(gpg --with-colons -k rsa@ | awk -F: '/^fpr/ {{ print $10 }}')
        gpg --batch --passphrase '' --quick-add-key $key rsa2048 encr never
        gpg --export $key >rsa.gpg; gpg --export-secret-keys $key >rsa-secret.gpg
        printf '{content}' >plain
        gpg --encrypt -r $key <plain >theirs.gpg; gpg --batch -u $key -b <plain >theirs.sig"
    ));
    let read = |name: &str| std::fs::read(agent.path(name)).unwrap();
    let public = openpgp::PublicKey::parse(&read("rsa.gpg")).unwrap();
    let secret = openpgp::SecretKey::parse(&read("rsa-secret.gpg"), "").unwrap();

    public.verify(&read("theirs.sig"), &mut content.as_bytes()).unwrap();
    let decrypted = secret.decrypt(Box::new(std::io::Cursor::new(read("theirs.gpg")))).unwrap();
    assert_eq!(std::io::read_to_string(decrypted).unwrap(), content);

    let mut message = std::fs::File::create(agent.path("ours.gpg")).unwrap();
    public.encrypt("plain", &mut content.as_bytes(), &mut message).unwrap();
    std::fs::write(agent.path("ours.sig"), secret.sign(&mut content.as_bytes(), false).unwrap()).unwrap();
    agent.shell("gpg --batch --decrypt ours.gpg >decrypted && gpg --batch --verify ours.sig decrypted");
}

fn long_paths_and_the_files_of_macos_are_read(registry: &TestCluster, agent: &EscrowAgent) {
    let folder = "d".repeat(120);
    agent.shell(&format!("cp -r csv {folder}; echo attributes >{folder}/._deposit.xml"));
    for format in ["gnu", "posix"] {
        agent.shell(&format!("tar c --format {format} {folder} | gpg --encrypt -r agent@ >long.ryde"));
        run(
            registry,
            1,
            "import compare --reason test",
            &[&agent.path("long.ryde"), "--decryption-key", &agent.path("agent-secret.asc")],
        );
    }
}

fn unsupported_keys_are_named(registry: &TestCluster, agent: &EscrowAgent) {
    for (primary, subkey, expected) in [
        ("brainpoolP512r1", "brainpoolP512r1", "uses the curve brainpoolP512r1, which is not supported"),
        ("ed25519", "elg1024", "uses ElGamal, which is not supported"),
    ] {
        agent.shell(&format!(
            "gpg --batch --passphrase '' --quick-generate-key {subkey}@other.example {primary} cert never
            key=$(gpg --with-colons -k {subkey}@ | awk -F: '/^fpr/ {{ print $10 }}')
            gpg --batch --passphrase '' --quick-add-key $key {subkey} encr never
            gpg --export $key >odd.gpg; gpg --export-secret-keys $key >odd-secret.gpg
            tar c -C csv . | gpg --encrypt -r $key >odd.ryde"
        ));
        let set = refused(registry, "duty set escrow moved --recipient-key", &[&agent.path("odd.gpg")]);
        let read = refused(
            registry,
            "import dry-run",
            &[&agent.path("odd.ryde"), "--decryption-key", &agent.path("odd-secret.gpg")],
        );
        assert!(set.contains(expected) && read.contains(expected), "{set}\n{read}");
    }

    // The library has this curve, but the nodes of earlier releases could make no deposit with it.
    agent.shell(
        "gpg --batch --passphrase '' --quick-generate-key small@other.example brainpoolP256r1 cert never
        gpg --export small@ >odd.gpg",
    );
    let set = refused(registry, "duty set escrow moved --recipient-key", &[&agent.path("odd.gpg")]);
    assert!(set.contains("uses the curve brainpoolP256r1, which is not supported"), "{set}");
}

/// With the header of 11 bytes, these sizes end before, at and after the end of a packet's part.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn gnupg_reads_the_name_and_content_of_messages_of_several_parts() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let key = openpgp::PublicKey::parse(&std::fs::read(agent.path("agent.asc")).unwrap()).unwrap();
    let hashes = (0..5000_u32).map(|n| ring::digest::digest(&ring::digest::SHA256, &n.to_be_bytes()));
    let noise: Vec<u8> = hashes.flat_map(|hash| hash.as_ref().to_vec()).collect();
    for size in [0, 65_524, 65_525, 65_526, noise.len()] {
        let mut message = std::fs::File::create(agent.path("message")).unwrap();
        key.encrypt("x.tar", &mut &noise[..size], &mut message).unwrap();
        agent.shell("gpg --batch --yes --use-embedded-filename <message");
        assert!(std::fs::read(agent.path("x.tar")).unwrap() == noise[..size], "{size}");
    }
}
