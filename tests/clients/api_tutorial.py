"""Plays docs/tutorial/first-api-call.md as printed. Only ports and paths are replaced."""

import re
import shlex
import socket
import subprocess
from pathlib import Path

from api_trial import ADMIN, DATA, PORT_OFFSET, TIMEOUT_S

page = (Path(__file__).parents[2] / "docs/tutorial/first-api-call.md").read_text()


def blocks(language: str) -> str:
    return "".join(re.findall(rf"```{language}\n(.*?)```", page, re.DOTALL))


# The socket keeps the port for the tutorial's receiver, which can bind it too.
with socket.socket() as reserved:
    reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reserved.bind(("127.0.0.1", 0))
    own = {
        "namingo-admin": shlex.join(ADMIN),
        "data/dev": shlex.quote(str(DATA)),
        "7070": str(7070 + PORT_OFFSET),
        "7043": str(7043 + PORT_OFFSET),
        "8090": str(reserved.getsockname()[1]),
    }
    script = re.sub("|".join(own), lambda found: own[found[0]], blocks("sh"))
    script = "set -eo pipefail; trap 'jobs -p | xargs -r kill' EXIT\n" + script
    played = subprocess.run(["timeout", str(TIMEOUT_S), "bash", "-c", script], stdout=subprocess.PIPE, text=True, check=False)

assert (played.returncode, played.stdout) == (0, blocks("text")), (played.returncode, played.stdout)
