"""Compiles the mutations of tests/scripts/mutation-test into one build, in which NAMINGO_WITHOUT=NUMBER turns one on.

Reads FILE, OLD and NEW of each mutation from standard input, each ended by a null byte. The function around OLD gets
its body once for each of its mutations, and once unchanged.
"""

import re
import sys
from collections import defaultdict
from pathlib import Path

SWITCH = """{
    static NUMBER: std::sync::LazyLock<usize> =
        std::sync::LazyLock::new(|| std::env::var("NAMINGO_WITHOUT").map_or(0, |text| text.parse().unwrap()));
    *NUMBER
}"""
# rustfmt ends a signature at the end of a line, and a body at the indentation of its function.
FUNCTION = re.compile(r"^( *)(?:pub\S* )?(?:async )?fn (?:(?!;\n)[^{])*\{\n(.*?)^\1\}", re.DOTALL | re.MULTILINE)


def body_around(path: str, source: str, old: str) -> tuple[int, int]:
    at = source.find(old)
    for function in FUNCTION.finditer(source):
        start, end = function.span(2)
        if start <= at and at + len(old) <= end:
            return start, end
    sys.exit(f"tests/scripts/mutation-test: no function of {path} has: {old}")


def switched(path: str, mutations: list[tuple[int, str, str]]) -> str:
    source = Path(path).read_text()
    arms: dict[tuple[int, int], str] = defaultdict(str)
    for number, old, new in mutations:
        start, end = body_around(path, source, old)
        arms[start, end] += f"{number} => {{\n{source[start:end].replace(old, new, 1)}}}\n"

    # From the end, so that the other offsets stay right.
    for (start, end), mutated in sorted(arms.items(), reverse=True):
        body = f"#![allow(warnings)]\nmatch {SWITCH} {{\n{mutated}_ => {{\n{source[start:end]}}}\n}}\n"
        source = source[:start] + body + source[end:]
    return source


def main() -> None:
    fields = sys.stdin.read().split("\0")[:-1]
    files = defaultdict(list)
    for index in range(len(fields) // 3):
        path, old, new = fields[3 * index : 3 * index + 3]
        files[path].append((index + 1, old, new))
    for path, mutations in files.items():
        Path(path).write_text(switched(path, mutations))


if __name__ == "__main__":
    main()
