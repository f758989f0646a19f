#!/usr/bin/env -S python3 -B -u
"""Plays the production tutorials as printed. `packaging/try --help` describes the steps.

Without --work, the installation of packages and systemd have stand-ins, and only server, cluster, grow, lead, restore, rotate,
move, gtld, icann, years and one_loss can run. NAMINGO_TUTORIAL_NAMES sets the size of the TLD in move and gtld.
"""

import argparse
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

from booted import BootedMachine
from gtld import Gtld
from machines import ENVIRONMENT, Machine, create_network, provide_programs
from name_servers import NameServers
from new_tld import NewTld
from package import Package
from pages import check_counts
from takeover import Takeover
from world import World
from years import Years

PROGRAMS = ["curl", "dig", "dnssec-signzone", "gpg", "ip", "kdig", "knotd", "named", "nsd", "openssl", "pebble", "pgrep", "sshd", "unbound", "zonemaster-cli"]
# When this script ends, the kernel ends all that it has started.
ISOLATED = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
STEPS = {
    **dict.fromkeys(["server", "cluster", "reboot", "grow", "damage", "outage", "lead", "restore", "rotate"], NewTld),
    **dict.fromkeys(["years", "one_loss"], Years),
    **dict.fromkeys(["move", "nsd"], Takeover),
    **dict.fromkeys(["package", "upgrade", "reinstall"], Package),
    **dict.fromkeys(["gtld", "icann"], Gtld),
    **dict.fromkeys(["dns", "chains", "changes"], NameServers),
}


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("--programs", nargs=2, metavar=("NAMINGO-ADMIN", "NAMINGO-NODE"))
    source.add_argument("--work", type=Path, help="the directory of packaging/try, in whose namespaces this runs")
    parser.add_argument("--image", type=Path)
    parser.add_argument("--package", type=Path)
    parser.add_argument("--old", type=Path)
    parser.add_argument("--zonemaster", type=Path)
    parser.add_argument("--icann-policy", type=Path)
    parser.add_argument("--chains")
    parser.add_argument("steps", nargs="+", choices=STEPS)
    arguments = parser.parse_args()
    if "icann" in arguments.steps and not (arguments.zonemaster and arguments.icann_policy):
        parser.error("the step icann needs --zonemaster and --icann-policy")
    return arguments


def missing_program() -> str | None:
    return next((program for program in PROGRAMS if not shutil.which(program, path=ENVIRONMENT["PATH"])), None)


def isolate() -> None:
    """Starts this script again in its own namespaces, or says why that is impossible."""
    check_counts()  # the limits hold also where the rest is skipped
    if program := missing_program():
        print(f"SKIPPED: {program} is not installed; run tests/install")
    elif subprocess.run([*ISOLATED, "true"], check=False).returncode != 0:
        print("SKIPPED: only root can make the namespaces in which the tutorial is played")
    else:
        os.execvp("unshare", [*ISOLATED, sys.executable, "-B", "-u", __file__, *sys.argv[1:]])


def play(arguments: argparse.Namespace, machine: Callable[[int], Machine]) -> None:
    parameters = {
        "upgrade": [arguments.old],
        "icann": [arguments.zonemaster, arguments.icann_policy],
        "chains": [arguments.chains],
        "changes": [arguments.chains],
    }
    for step in arguments.steps:
        print(f"== {step}")
        player = STEPS[step](machine)
        try:
            getattr(player, step)(*parameters.get(step, []))
        except Exception:
            player.print_logs()
            print(f"== {step} has failed")
            raise
        player.say(f"{step} has passed")


def main() -> None:
    arguments = parse_arguments()
    machine: Callable[[int], Machine] = Machine
    if arguments.work:
        check_counts()
        if program := missing_program():
            sys.exit(f"{program} is not installed; run tests/install")
        machine = partial(BootedMachine, work=arguments.work, image=arguments.image, package=arguments.package)
    elif os.getpid() != 1:
        isolate()
        return

    links = subprocess.check_output(["ip", "-brief", "link"], text=True, env=ENVIRONMENT)
    if "\nswitch " not in links:
        assert "UP" not in links, "this changes mounts and networks, so it needs its own namespaces"
        create_network()
        World().create()
    if arguments.programs:
        provide_programs(arguments.programs)
    play(arguments, machine)


if __name__ == "__main__":
    main()
