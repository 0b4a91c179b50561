"""Every benchmark of `make bench` completes and reports a result, whatever its value."""

from __future__ import annotations

import math
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.benchmarks.application import opinions
from tests.benchmarks.catalogue import BENCHMARKS, SCENARIOS, load
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.stores import SqliteStore, sqlite_store
from tests.support.speedups.sampling import IN_FULL, sample_cases

# test_bench.py runs the first two; the others have the servers of `search`, `memory` and test_signing_in_together.py.
ONLY_IN_FULL = set() if IN_FULL else {"peer", "storage", "inbox", "http", "sign-ins"}
MEASURES = [name for name in BENCHMARKS if name not in {*ONLY_IN_FULL, "opinions"}]


@pytest.fixture(scope="module")
def store(sqlite_template: Path) -> Iterator[SqliteStore]:
    with sqlite_store() as opened:
        opened._template = sqlite_template
        yield opened


@pytest.mark.slow
@pytest.mark.usefixtures("warm_starts")
@pytest.mark.parametrize("name", sample_cases(MEASURES, "benchmarks", every=5))
def test_a_measure_tells_its_figure(name: str, store: SqliteStore) -> None:
    measure = load(name)

    rows = list(measure(BenchmarkRun(store, quick=True)))

    names = [row.name for row in rows]
    assert len(set(names)) == len(names)
    assert all(found.partition("/")[0] == name for found in names)
    assert name in names or name == "instances"  # it has shapes, and no figure for all of them
    assert all(math.isfinite(row.value) and math.isfinite(row.floor or 0) for row in rows)


def test_every_benchmark_and_scenario_loads() -> None:
    assert [name for name in (*BENCHMARKS, *SCENARIOS) if not callable(load(name))] == []


@pytest.mark.slow
@pytest.mark.parametrize("name", SCENARIOS if IN_FULL else ["stakeholders"])
def test_a_scenario_reports_its_figures(name: str, store: SqliteStore) -> None:
    rows = list(load(name)(BenchmarkRun(store, quick=True)))

    assert {row.name.partition("/")[0] for row in rows} == {name}
    assert all(math.isfinite(row.value) for row in rows)


@pytest.mark.slow
@pytest.mark.usefixtures("warm_starts")
def test_opinions_are_settled_in_few_acts_and_neither_pass_the_gate_nor_grow_the_state(store: SqliteStore) -> None:
    rows = {row.name.removeprefix("opinions/"): row for row in opinions.measure(BenchmarkRun(store, quick=True))}

    assert [rows[name].value for name in ("day/answers", "day", "gate", "gate/miscounted")] == [10, 63, 0, 0]
    assert [rows[name].value for name in ("copies/recall", "copies/strangers", "topics/recall")] == [100, 0, 100]
    assert abs(rows["state"].value - rows["state"].floor) < 60, "a byte for each further opinion"
    assert rows["opinions"].value == max(row.value for name, row in rows.items() if name.startswith("list/"))
