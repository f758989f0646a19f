"""Reads the commands and the edits that the tutorials print."""

import re
from dataclasses import dataclass

from machines import HERE

ONE_SERVER = "one-server"
CLUSTER = "production-cluster"
GROWTH = "grow"
MOVE = "../how-to/cut-over"
GTLD = "gtld"
ROUTINE = "../how-to/small-tld"
# From the package to a signed zone and an onboarded registrar.
FIRST_DAY = ["Install", "Start the registry", "Create the TLD", "Sign the zone", "Onboard a registrar", "Check everything"]


@dataclass
class Command:
    machines: list[int]
    text: str
    # the `text` fence that follows the command
    sample: str = ""

    def missing_line(self, output: str) -> str | None:
        """The first line of the sample that the output lacks, or has in another order. ` …` stands for the rest of a line."""
        printed = map(mask, output.splitlines())
        for shown in filter(None, map(mask, self.sample.splitlines())):
            pattern = re.escape(shown).replace("…", ".*")
            if not any(re.fullmatch(pattern, line) for line in printed):
                return shown
        return None


@dataclass
class Edit:
    file: str
    text: str


def mask(line: str) -> str:
    """Hides spacing, times and DS records, which vary between runs."""
    return re.sub(r"\d{4}-\S+Z|\d+ 13 2 [0-9A-F]{64}", "#", " ".join(line.split()))


def read_sections(page: str) -> dict[str, str]:
    text = (HERE.parent.parent / f"docs/tutorial/{page}.md").read_text(encoding="utf-8")
    return dict(section.split("\n", 1) for section in text.split("\n## ")[1:])


def walk_through(page: str) -> list[str]:
    """The titles up to "What next". Later sections explain, and their commands are not part of the walk-through."""
    titles = list(read_sections(page))
    return titles[: titles.index("What next") + 1]


def read_steps(page: str, *titles: str) -> list[Command | Edit]:
    """The sentence before a block names its file, or its machines if that is not machine 1."""
    sections = read_sections(page)
    text = "\n".join(sections[title] for title in titles)
    steps: list[Command | Edit] = []
    for sentence, commands, sample, content in re.findall(r"(.+)\n\n(?:((?: {4}.*\n)+)(?:\n```text\n([^`]*)```)?|```\w+\n([^`]*)```)", text):
        if commands:
            named = re.search(r"On machines? ([\d, and]+):$", sentence)
            machines = [int(number) for number in re.findall(r"\d", named[1])] if named else [1]
            block = [Command(machines, line.strip()) for line in re.sub(r"\\\n *", "", commands).splitlines()]
            block[-1].sample = sample
            steps += block
        else:
            steps.append(Edit(re.findall(r"`([^`]+)`:$", sentence)[0], content))
    return steps


def printed_command(page: str, title: str, verb: str) -> str:
    """The section's first `namingo-admin VERB`."""
    return re.findall(rf"^ +(namingo-admin {verb} .+)", read_sections(page)[title], re.MULTILINE)[0]


def count(steps: list[Command | Edit], *machines: int) -> tuple[int, int]:
    """Returns the commands on any of these machines, and the edited files. Each part of a list or pipeline counts."""
    commands = [step.text for step in steps if isinstance(step, Command) and set(step.machines) & set(machines)]
    files = {step.file for step in steps if isinstance(step, Edit)}
    return sum(len(re.split(r"&&|\|+|;|\$\(", command)) for command in commands), len(files)


def check_counts() -> None:
    commands, files = count(read_steps(ONE_SERVER, *FIRST_DAY), 1)
    print(f"one server: {commands} commands, {files} edited file")
    assert commands <= 9 and files <= 1
    assert list(read_sections(ONE_SERVER))[1 : 1 + len(FIRST_DAY)] == FIRST_DAY, "a section is not counted"

    for title, machine in [("Add two voters", 2), ("Add two voters", 3), ("Add an edge", 4)]:
        commands, files = count(read_steps(GROWTH, title), 1, machine)
        print(f"machine {machine}: {commands} commands, {files} edited files")
        assert commands <= 3 and files == 0


def explained_warnings() -> set[str]:
    return set(re.findall(r"^\| `(.+?)` \|", read_sections(ONE_SERVER)["Check everything"], re.MULTILINE))
