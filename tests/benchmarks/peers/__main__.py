"""Measure Saanphaen beside Camunda 7, Operaton and Flowable on a temporary PostgreSQL server, and print a table."""

from __future__ import annotations

import argparse
import os
import platform
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from pathlib import Path

from sqlalchemy import make_url

from tests.benchmarks.peers.diagram import diagram_for
from tests.benchmarks.peers.report import markdown
from tests.benchmarks.peers.workers import BenchmarkFailed, build_peer, java_version, saanphaen_command, start_worker
from tests.benchmarks.peers.workload import CLIENTS, OFFICES, PAGE_SIZE, Contender
from tests.benchmarks.stores import PostgresStore, Store
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server
from tests.support.environment.repository import ROOT

# `random_page_cost` has its usual value for an SSD. With the default, the peers' inbox queries read all open tasks.
_SERVER_SETTINGS = {
    "fsync": "on",
    "synchronous_commit": "on",
    "shared_buffers": "512MB",
    "max_wal_size": "4GB",
    "checkpoint_timeout": "30min",
    "random_page_cost": "1.1",
}
# Camunda and Operaton look for subtasks at every completion. They have no index for that, and read all open tasks.
_CAMUNDA_INDEX = "CREATE INDEX ON act_ru_task (parent_task_id_)"
_BEGAN = time.monotonic()


def main() -> None:
    options = _parse_options()
    java = java_version()
    binaries = find_binaries()
    if binaries is None:
        raise BenchmarkFailed("Expected PostgreSQL's server programs, but found no `initdb`. Install PostgreSQL.")
    with ExitStack() as stack:
        store = PostgresStore(Postgres(stack.enter_context(throw_away_server(binaries, _SERVER_SETTINGS))))
        if "fsync=on, synchronous_commit=on" not in store.durability:
            raise BenchmarkFailed(f"Expected durable commits, but got {store.durability}. Unset PGOPTIONS.")
        ours = _open_saanphaen(stack, store, options.checkout)
        peers = [_open_peer(stack, store, name) for name in ("Camunda", "Operaton")]
        if not options.no_camunda_index:
            for peer in peers:
                peer.execute(_CAMUNDA_INDEX)
        peers.append(_open_peer(stack, store, "Flowable"))
        contenders = [ours, *peers]
        for contender in contenders:
            _prepare(contender, options)
        _take_turns(contenders, options)
        for contender in contenders:
            contender.check_counts()
        _say("Every engine has stored all its work.")
    print(markdown(ours.rounds, {peer.name: peer.rounds for peer in peers}))
    print(
        f"\nRounds: {options.rounds}, of {options.cases} cases each, among {options.tasks:,} open tasks of {OFFICES}"
        f" groups, in pages of {PAGE_SIZE}. Saanphaen {_revision(options.checkout)}, Java {java}, {os.cpu_count()} cores"
        f" ({platform.machine()}). {store.durability}."
        f" Camunda and Operaton have {'their own indexes only' if options.no_camunda_index else 'one added index'}.\n"
    )
    for contender in contenders:
        state = "had levelled off" if contender.has_levelled_off() else "had NOT levelled off (raise `--warm-up`)"
        print(
            f"- {contender.name} {state} after warm-up pass {len(contender.warm_up)}."
            f" Its best medians fell by at most {contender.gain_after_warm_up():.0%} in the rounds."
        )


def _parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python -m tests.benchmarks.peers",
        description=__doc__,
        formatter_class=argparse.ArgumentDefaultsHelpFormatter,
    )
    parser.add_argument("--rounds", type=_at_least(1), default=5, help="the turns of each engine")
    parser.add_argument("--tasks", type=_at_least(OFFICES), default=10_000, help="the tasks that stay open")
    parser.add_argument("--cases", type=_at_least(CLIENTS), default=200, help="the cases of a turn or warm-up pass")
    parser.add_argument("--warm-up", type=_at_least(1), default=20, help="the most warm-up passes of an engine")
    parser.add_argument("--checkout", type=Path, default=ROOT, help="the checkout of Saanphaen to measure")
    parser.add_argument("--no-camunda-index", action="store_true", help="add no index to Camunda and Operaton")
    options = parser.parse_args()
    options.checkout = options.checkout.resolve()
    if not (options.checkout / "engine/__init__.py").exists():
        parser.error(f"Expected a checkout of Saanphaen, but {options.checkout} has no `engine` package.")
    return options


def _at_least(least: int) -> Callable[[str], int]:
    def parse(text: str) -> int:
        if not text.isdecimal() or int(text) < least:
            raise argparse.ArgumentTypeError(f"Expected a whole number of at least {least}, but got {text!r}.")
        return int(text)

    return parse


def _open_saanphaen(stack: ExitStack, store: Store, checkout: Path) -> Contender:
    url = store.database(empty=True)
    command = [*saanphaen_command(checkout), url, str(_write_diagram(stack, "Saanphaen"))]
    variables = {"PYTHONPATH": str(checkout)}
    workers = [stack.enter_context(start_worker("Saanphaen", command, variables)) for _ in range(CLIENTS)]
    return Contender("Saanphaen", url.replace("+psycopg", ""), workers)


def _open_peer(stack: ExitStack, store: Store, name: str) -> Contender:
    _say(f"Building {name}. The first time, Maven downloads it.")
    url = store.database(empty=True)
    parts = make_url(url)
    jdbc_url = f"jdbc:postgresql://{parts.host}:{parts.port}/{parts.database}?user={parts.username}"
    diagram = _write_diagram(stack, name)
    worker = stack.enter_context(start_worker(name, [*build_peer(name, diagram.parent), jdbc_url, str(diagram)]))
    (version,) = worker.run(["version"])[0].result
    return Contender(f"{name} {version}", url.replace("+psycopg", ""), [worker])


def _write_diagram(stack: ExitStack, name: str) -> Path:
    """Write an engine's diagram into a new temporary folder."""
    path = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="saanphaen-peers-"))) / "approval.bpmn"
    path.write_text(diagram_for(name), encoding="utf-8")
    return path


def _prepare(contender: Contender, options: argparse.Namespace) -> None:
    """Create an engine's open tasks, and repeat the measured work until it stops getting faster."""
    _say(f"{contender.name} starts {options.tasks:,} cases.")
    contender.fill(options.tasks)
    contender.throughputs(options.cases)  # This opens the further connections, and warms up the further processes.
    while len(contender.warm_up) < options.warm_up and not contender.has_levelled_off():
        contender.warm_up.append(contender.latencies(options.cases))
        _say(f"{contender.name}, warm-up pass {len(contender.warm_up)}: {_medians(contender.warm_up[-1])}")


def _take_turns(contenders: Sequence[Contender], options: argparse.Namespace) -> None:
    """Measure the engines one at a time. A different engine begins each round."""
    for round_index in range(options.rounds):
        first = round_index % len(contenders)
        for contender in [*contenders[first:], *contenders[:first]]:
            contender.analyse()
            contender.rounds.append(contender.latencies(options.cases) | contender.throughputs(options.cases))
            _say(f"{contender.name}, round {round_index + 1}: {_medians(contender.rounds[-1])}")


def _medians(figures: dict[str, float]) -> str:
    return ", ".join(f"{name} {figures[f'{name} median']:.2f} ms" for name in ("start", "complete", "inbox"))


def _revision(checkout: Path) -> str:
    if not (checkout / ".git").exists():
        return f"in {checkout.name}"
    command = ["git", "describe", "--always", "--dirty", "--exclude=*"]
    return subprocess.run(command, cwd=checkout, capture_output=True, text=True, check=False).stdout.strip()


def _say(progress: str) -> None:
    print(f"[{time.monotonic() - _BEGAN:3.0f} s] {progress}", file=sys.stderr, flush=True)


if __name__ == "__main__":
    try:
        main()
    except BenchmarkFailed as failure:
        sys.exit(str(failure))
