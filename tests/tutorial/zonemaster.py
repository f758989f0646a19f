"""Runs Zonemaster with the cases and severities of ICANN's Registry System Testing."""

import ipaddress
import json
import shlex
from pathlib import Path

import yaml
from machines import Machine, finish, start
from world import World

CASE_COUNT = 44
AS_DATABASE = "asn.example.net"
# RFC 5398 reserves the numbers from here on for documentation.
FIRST_AS_NUMBER = 64496
DOCUMENTATION_ERRORS = {("address01", "A01_DOCUMENTATION_ADDR"), ("address01", "A01_NO_GLOBALLY_REACHABLE_ADDR")}
# A lookup that finds nothing is only a notice, so these cases could pass without any data.
REQUIRED_TAGS = {"IPV4_DIFFERENT_ASN", "IPV6_DIFFERENT_ASN", "NAMESERVER_IP_PTR_MATCH"}


class Zonemaster:
    def __init__(self, program: Path, icann_policy: Path) -> None:
        self.program = shlex.quote(str(program))
        version = finish(start(f"{self.program} --version"))
        assert "Engine version v8.1." in version, f"--zonemaster needs the engine 8.1, but {program} has:\n{version}"
        print(version, end="")

        policy = yaml.safe_load(icann_policy.read_text(encoding="utf-8"))
        self.severities = {tag: level for level, tags in policy["error_level_overrides"].items() for tag in tags}
        self.cases = set(json.loads(finish(start(f"{self.program} --dump-profile")))["test_cases"]) - set(policy["skip"])
        assert len(self.cases) == CASE_COUNT, f"{icann_policy} leaves {len(self.cases)} cases instead of {CASE_COUNT}"

    def check(self, world: World, servers: dict[str, Machine]) -> None:
        """Unlike ICANN, this permits no warning either."""
        world.publish("networks", network_records(servers))
        messages = self.run(world.resolver)

        problems = set()
        failed = set()
        for message in messages:
            case = message["testcase"].lower()
            level = self.severities.get(message["tag"], message["level"])
            if level in ("WARNING", "ERROR", "CRITICAL"):
                print(level, case, message["tag"], message.get("args", ""))
                problems.add((case, message["tag"]))
            if level in ("ERROR", "CRITICAL"):
                failed.add(case)

        ended = {message["testcase"].lower() for message in messages if message["tag"] == "TEST_CASE_END"}
        print(f"Zonemaster: {len(ended - failed)} of {CASE_COUNT} cases pass; failed: {' '.join(sorted(failed))}")
        assert problems == DOCUMENTATION_ERRORS, sorted(problems ^ DOCUMENTATION_ERRORS)
        assert ended == self.cases, f"the cases that ran differ in {ended ^ self.cases}"
        missing = REQUIRED_TAGS - {message["tag"] for message in messages}
        assert not missing, f"Zonemaster did not report {missing}"

    def run(self, machine: Machine) -> list[dict]:
        profile = {"test_cases": sorted(self.cases), "asn_db": {"style": "cymru", "sources": {"cymru": [AS_DATABASE]}}}
        machine.path("profile.json").write_text(json.dumps(profile))
        # ICANN raises some messages from the level DEBUG. A machine has its own /root, where the program may be.
        command = f"{self.program} --hints /mnt/root.hints --profile {machine.path('profile.json')} --level DEBUG"
        command += f" --json-stream --raw --show-testcase example >{machine.path('messages.json')}"
        finish(start(command, ("nsenter", f"--net={machine.folder}/network")))
        return [json.loads(line) for line in machine.path("messages.json").read_text().splitlines()]


def network_records(servers: dict[str, Machine]) -> list[str]:
    """Reverse names, and an autonomous system for each server, in the format of Team Cymru's database."""
    records = []
    for number, (name, machine) in enumerate(servers.items(), FIRST_AS_NUMBER):
        for address in map(ipaddress.ip_address, machine.addresses):
            origin = address.reverse_pointer.replace("in-addr.arpa", "origin").replace("ip6.arpa", "origin6")
            records.append(f"{address.reverse_pointer}. PTR {name}.")
            records.append(f'{origin}.{AS_DATABASE}. TXT "{number} | {address}/{address.max_prefixlen}"')
    return records
