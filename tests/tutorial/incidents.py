"""What the tutorial doesn't print: mistakes, interruptions and later changes."""

import json
import re
import select
import socket
import time
from pathlib import Path

from machines import TIMEOUT_S, Machine, wait_for
from world import ask_for_ds

# Zonemaster's errors that are about the test's own addresses.
ZONEMASTER_EXCEPTIONS = {"NAMESERVER_IP_PRIVATE_NETWORK": "192.0.2.0/24 and 2001:db8::/32 are reserved for documentation"}


def assert_closed(one: Machine) -> None:
    one.expect("namingo-admin domain create early.example --registrar alpha --registrant registrant --reason test", 1, "import")
    one.expect("namingo-admin move open", 1, "has not passed")


def kill_import(one: Machine, command: str) -> None:
    """Relays the command's requests, and kills it in the last phase: all domains exist, but some lack name servers."""
    Path("/mnt/relay").mkdir()
    with socket.create_server("/mnt/relay/node-1.sock", family=socket.AF_UNIX) as listener:
        process = one.start(f"exec {command} --socket-dir /mnt/relay")
        peers: dict[socket.socket, socket.socket] = {}
        data = b""
        deadline = time.monotonic() + TIMEOUT_S
        while b'"name_servers":[[' not in data:
            assert time.monotonic() < deadline, "the import does not reach its name servers"
            assert process.poll() is None, process.stdout.read()
            for ready in select.select([listener, *peers], [], [], 1)[0][:1]:
                if ready is listener:
                    client = listener.accept()[0]
                    node = socket.socket(socket.AF_UNIX)
                    node.connect(str(one.path("/run/namingo/node-1.sock")))
                    peers |= {client: node, node: client}
                elif not (data := ready.recv(1 << 20)):
                    other = peers.pop(ready)
                    peers.pop(other).close()
                    other.close()
                elif b'"name_servers":[[' not in data:
                    peers[ready].sendall(data)
        process.kill()
        process.wait(TIMEOUT_S)

    status = json.loads(one.run("namingo-admin move status --json"))
    assert status["next"] == "import" and status["domains"] > 0, status
    one.expect("namingo-admin import list", 0, "interrupted")
    one.expect(f"namingo-admin import finish {status['import']} --reason early", 1, "has not passed the step import")
    one.expect("namingo-admin move skip import --reason early", 1, "is interrupted")
    one.expect("namingo-admin zone export example", 1, "not published")
    assert_closed(one)


def fail_steps(one: Machine) -> None:
    """Plants a fault for the steps that have passed, and lets them pass again."""
    one.run("""
        cp old/example.zone good.zone
        sed -i '/^name7.example.*IN.DS/d; /^ns1.name0.example/s/188.1/188.2/' old/example.zone
        printf 'lost NS a.example.net.\\n_psl TXT "x"\\nunused.name1 A 208.77.188.1\\nNAME1 NS A.Example.Net.' >>old/example.zone
    """)
    found = ["+ name7.example. DS 7 13 2", "- ns1.name0.example. A 208.77.188.2", "- lost.example. NS", "- _psl.example. TXT"]
    one.expect("namingo-admin move compare-zone", 1, "Mismatches (- old, + new): 5", *found)
    one.expect("namingo-admin move serial", 1, "compare-zone has not passed")
    one.run("cp good.zone old/example.zone; mkdir empty")
    one.expect("namingo-admin move skip compare-zone --reason 'known gaps'", 0, "skipped: known gaps", "move serial")
    one.run("namingo-admin move compare-zone")
    one.expect("namingo-admin move run --old-keys empty --knot-dir empty", 1, ".private signs the old zone")
    one.run("namingo-admin move keys")
    one.expect("namingo-admin move check-servers --wait-s 0", 1, "no name server takes the zone")
    assert_closed(one)


def fail_opening(one: Machine, old: Machine) -> None:
    """The old operator has a higher serial and other keys than when the servers were checked."""
    one.path("old/example.zone").write_text(old.run("""
        mkdir other && cd other
        head -3 ../example | sed -E 's/ [0-9]{10} / 3000000000 /' >example
        dnssec-keygen -q -a 13 -f KSK example >/dev/null
        dnssec-signzone -q -S -z -3 - example >/dev/null
        cat example.signed
    """))
    one.expect("namingo-admin move open --wait-s 0", 1, "not above the old 3000000000", "new zone lacks the key", "old zone file lacks the key")
    one.run("mv good.zone old/example.zone")


def restart_nsd(machines: list[Machine]) -> None:
    """After a change that NSD has not written to its zone file."""
    machines[0].run("namingo-admin domain update name1.example --add-ns ns1.name0.example --reason test")
    for machine in machines:
        query = f"kdig @{machine.address} +tcp name1.example NS"
        machine.wait_for("ns1.name0.example", query)
        # The worst case: there is no file at all, and the last NOTIFY brought nothing new.
        secret = re.findall(r'secret: "(.+)"', machine.path("/etc/nsd/nsd.conf").read_text())[0]
        machine.run(f"kdig @{machine.address} -y hmac-sha256:own:{secret} example NOTIFY")
        machine.run("rm -f /var/lib/nsd/example.zone && systemctl restart nsd")
        machine.wait_for("ns1.name0.example", query)


def apply_policy(one: Machine, file: str) -> None:
    one.run(re.findall(r"namingo-admin tld apply .*", one.run(f"namingo-admin tld plan {file}"))[0])


def add_zone(machines: list[Machine]) -> None:
    """No server is restarted. One NSD has a former operator's copy of the zone."""
    one = machines[0]
    one.run("sed 's/com\\.example/org.example/; s/^roid_suffix.*/roid_suffix = \"ORG\"/' com.example.toml >org.example.toml")
    apply_policy(one, "org.example.toml")
    one.wait_for("zone config --output", "namingo-admin zone status")
    ahead = int(time.time()) + 200_000_000
    machines[2].path("/var/lib/nsd/org.example.zone").write_text(f"@ 60 SOA old. old. {ahead} 3600 900 1209600 60\n@ 60 NS old.example.net.\n")

    # That NSD comes first, so that it has loaded its copy before there is another.
    for file in reversed(json.loads(one.run("namingo-admin zone config --output dns --json"))["files"]):
        machine = next(machine for machine in machines if file["address"].startswith(f"{machine.address}:"))
        machine.path("/etc/{software}/{software}.conf".format(**file)).write_text(one.path(file["path"]).read_text())
        machine.run(file["reload"])
        one.wait_for(str(ahead), "kdig @192.0.2.3 +short org.example SOA")

    status = one.wait_for("ahead of the signer", "namingo-admin zone status")
    one.expect("namingo-admin doctor", 1, "192.0.2.3:53 ignores org.example", "zone status` prints")
    raised = one.run(re.findall(r"namingo-admin zone raise-serial .*", status)[0])
    one.run(re.findall(r"knotc zone-read .*", raised)[0])
    for machine in machines:
        machine.wait_for("RRSIG", f"kdig @{machine.address} +dnssec org.example SOA")

    # `zone config` checks the zones at once
    one.run("namingo-admin zone config --output dns")
    one.expect("namingo-admin zone status", 0, "Next: wait until 2")
    ds = one.run("keymgr org.example ds").splitlines()[0].split(" DS ")[1]
    one.run(f"sed -i 's/records = \\[/&\"org DS {ds}\", /' example.toml")
    apply_policy(one, "example.toml")
    wait_for("NXDOMAIN", lambda: ask_for_ds("free.org.example") if ask_for_ds("org.example") == "DS" else "")


def check_with_zonemaster(machine: Machine) -> None:
    output = machine.run("zonemaster-cli --hints /mnt/root.hints --json-stream --level INFO example")
    messages = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    assert any(message["module"].upper() == "DNSSEC" for message in messages), output
    errors = {message["tag"] for message in messages if message["level"] in ("ERROR", "CRITICAL")}
    assert errors == set(ZONEMASTER_EXCEPTIONS), output
    warnings = sorted({message["tag"] for message in messages if message["level"] == "WARNING"})
    assert not any(tag.startswith(("CN01", "CN02")) for tag in warnings), f"an address doesn't answer: {output}"
    print(f"Zonemaster: {len(messages)} messages, errors {sorted(errors)}, warnings {warnings}")
