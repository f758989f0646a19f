"""What must hold after the load."""

import contextlib
import itertools
import json
import re
import statistics
from pathlib import Path

from .cluster import Cluster, request
from .load import Load
from .report import check, counts, say


def check_writes(cluster: Cluster, load: Load) -> None:
    for node in cluster.full_nodes:
        rows = cluster.run("journal", "--format", "jsonl", "--limit", "1000000000", node=node).splitlines()
        done = {row["svtrid"] for row in map(json.loads, rows) if row["outcome"].startswith("done")}
        lost = [svtrid for svtrid in load.svtrids if svtrid not in done]
        check(not lost, f"the journal of node {node} lacks {len(lost)} acknowledged writes, such as {lost[:3]}")

    for node in cluster.nodes:
        with cluster.beside(node), contextlib.closing(cluster.http("rdap", node)) as rdap:
            for domain in itertools.chain(*load.domains.values()):
                found = json.loads(request(rdap, "GET", f"/domain/{domain.name}")[1])
                expiry = [it["eventDate"][:10] for it in found.get("events", []) if it["eventAction"] == "expiration"]
                state = (expiry, "client transfer prohibited" in found.get("status", []))
                check(state == ([domain.expiry], domain.is_locked), f"node {node} has {state} for {domain}")
        with cluster.beside(node), cluster.connect("das", node) as das, das.makefile("r") as answers:
            for name in load.deleted:
                das.sendall(f"{name}\n".encode())
                check(answers.readline().split() == [name, "free"], f"node {node} still has {name}")


def check_nodes(cluster: Cluster) -> None:
    report = cluster.admin("cluster status --digest --recompute")
    digests = [member.get("digest") for member in report["members"]]
    expected = [report.get("public" if node in cluster.edges else "majority") for node in cluster.nodes]
    check(all(digests) and digests == expected, f"the digests are {digests}")
    for node in cluster.full_nodes:
        say(f"data check at node {node}: {cluster.admin('data check', node)['last']}")

    jobs = cluster.admin("jobs status")["jobs"]
    for job in jobs:
        check(not job["overdue"] and not job["consecutive_failures"], f"a job fails: {job}")
    say("jobs with a success: " + " ".join(sorted({job["name"] for job in jobs if "last_success" in job})))

    counts["deposits"] = len(list(Path("deposits").glob("*.ryde")))
    counts["zone transfers"] = len(re.findall("XFR, incoming.*finished", Path("knot.log").read_text()))
    for what in ("writes", "reads", "panel pages", "poll messages", "webhooks", "mails", "feed readings", "deposits",
                 "reports to ICANN", "zone transfers"):
        check(counts[what], f"there were no {what}")
    check("panicked" not in Path("nodes.log").read_text(), "nodes.log has a panic")


def check_growth(cluster: Cluster, samples: list[dict[int, tuple[float, ...]]], judged: set[str]) -> None:
    print(f"\n{'median of each quarter':24}{1:8}{2:8}{3:8}{4:8}   limit")
    quarters = [samples[len(samples) * n // 4:len(samples) * (n + 1) // 4] for n in range(4)]
    for column, (measure, factor, margin) in enumerate([("MiB", 1.1, 0), ("descriptors", 1, 8), ("threads", 1, 4)]):
        for node in cluster.nodes:
            medians = [statistics.median([it[node][column] for it in part if node in it] or [0]) for part in quarters]
            limit = medians[2] * factor + margin
            print(f"node {node} {measure:17}" + "".join(f"{value:8.0f}" for value in [*medians, limit]))
            check(measure not in judged or 0 < medians[3] <= limit, f"node {node} does not level off in {measure}")
