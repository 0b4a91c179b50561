"""Sampling reaches every case over time, and `make test` covers every area."""

from __future__ import annotations

import itertools
from collections import Counter
from pathlib import Path

import pytest

from tests.support import suites
from tests.support.speedups import sampling

ROOT = Path(__file__).resolve().parents[2]
MODULES = [path.relative_to(ROOT) for path in ROOT.glob("tests/**/test_*.py")]
# Each of these folders needs a core module of its own. Their subfolders are too small to need one.
GROUPED = (
    "tests/acceptance",
    "tests/browser",
    "tests/integration/engine",
    "tests/security",
    "tests/unit/engine/interpreter",
    "tests/web",
    "tests/web/api",
    "tests/web/api/v1",
    "tests/web/cli",
    "tests/web/data",
    "tests/web/organization/approvals",
    "tests/web/participation/surveys",
    "tests/web/plans/cycles",
)


@pytest.fixture(autouse=True)
def sampled_run(monkeypatch):
    monkeypatch.setattr(sampling, "IN_FULL", False)
    monkeypatch.setattr(sampling, "counts", Counter())


def test_different_commits_reach_every_combination_of_nested_samples(monkeypatch):
    reached = set()
    for commit in range(200):
        monkeypatch.setattr(sampling, "SEED", f"{commit:08x}")
        reached |= {(*sampling.sample_cases(range(6), "route", every=6), *sampling.sample_cases("ab", "body", every=2))}

    assert reached == set(itertools.product(range(6), "ab"))


def test_one_seed_repeats_its_sample_and_counts_the_rest():
    first = sampling.sample_cases(range(12), "routes", every=4)

    assert (len(first), sampling.counts["cases"]) == (3, 9)
    assert sampling.sample_cases(range(12), "routes", every=4) == first


def test_a_full_run_leaves_nothing_out(monkeypatch):
    monkeypatch.setattr(sampling, "IN_FULL", True)

    assert sampling.one_of_each("aab", "letters", kind=str) == ["a", "a", "b"]
    assert sampling.is_sampled("any", every=1000)
    assert sampling.counts.total() == 0


def test_only_scenarios_that_also_run_on_sqlite_are_sampled_on_postgresql(monkeypatch):
    repeats = {f"tests/web/test_a.py::test_{number}[postgresql]" for number in range(8)}
    kept = {
        "tests/web/test_b.py::test_alone[postgresql]",
        *(test.replace("web", "integration/engine") for test in repeats),
    }
    on_sqlite = {test.replace("postgresql", "sqlite") for test in repeats | kept}
    tests = repeats | kept | on_sqlite | {"tests/web/test_a.py::test_only_there[postgresql]"}

    left_out = suites.unsampled_scenarios(tests)

    assert (len(left_out), left_out <= repeats) == (6, True)
    monkeypatch.setattr(sampling, "IN_FULL", True)
    assert suites.unsampled_scenarios(tests) == set()


def test_sources_without_git_have_a_seed(monkeypatch):
    monkeypatch.setenv("PATH", "")

    assert sampling.commit_of(ROOT) == "0"


def test_every_rule_names_an_existing_test():
    for rule in suites.RULES:
        path, _, name = rule.removeprefix("!").partition("::")
        assert (ROOT / path).exists(), rule
        assert not name or f"def {name.partition('[')[0]}" in (ROOT / path).read_text("utf-8"), rule


def group_of(module):
    """Return the nearest folder of `GROUPED` above a test module, or else the module's own folder."""
    return next((folder for folder in module.parents if folder.as_posix() in GROUPED), module.parent)


def test_only_fault_injection_has_no_module_in_the_core_suite():
    covered = {group_of(path) for path in MODULES if not suites.is_listed(path.as_posix())}

    assert [folder for folder in GROUPED if not (ROOT / folder).is_dir()] == []
    assert {group_of(path) for path in MODULES} - covered == {Path("tests/reliability")}
