"""`make test` is fixed and covers every area, PostgreSQL repeats are chosen, and sampling reaches every case."""

import itertools
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest

from tests.support import suites
from tests.support.speedups import sampling

ROOT = Path(__file__).resolve().parents[2]
MODULES = [path.relative_to(ROOT).as_posix() for path in ROOT.glob("tests/**/test_*.py")]
AREAS = {path.parent.name for path in ROOT.glob("workflows/*/__init__.py")}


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


def test_sources_without_git_have_a_seed(monkeypatch):
    monkeypatch.setenv("PATH", "")

    assert sampling.commit_of(ROOT) == "0"


def test_every_core_rule_names_an_existing_test():
    for rule in suites.CORE_RULES:
        path, _, name = rule.removeprefix("!").partition("::")
        remedy = f"Correct or remove this line of tests/core.txt: {rule}"
        assert (ROOT / path).exists(), remedy
        assert path.endswith((".py", "/")), remedy
        assert not name or f"def {name.partition('[')[0]}(" in (ROOT / path).read_text("utf-8"), remedy


def test_the_listed_runs_on_postgresql_are_part_of_the_core_suite():
    cases = {rule for rule in suites.CORE_RULES if re.search(r"\[.*postgresql", rule)}
    modules = sorted({case.partition("::")[0] for case in cases})
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "--suite", "core", *modules]

    collected = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()

    assert cases
    assert cases - set(collected) == set(), "Correct these IDs in tests/core.txt, or mark the tests `both_databases`."


def test_the_most_specific_rule_decides_and_postgresql_needs_its_own(monkeypatch):
    monkeypatch.setattr(suites, "_INCLUDED", {"tests/a/", "tests/a/test_b.py::test_c", "tests/a/test_d.py::test_e[pg]"})
    monkeypatch.setattr(suites, "_EXCLUDED", {"tests/a/test_b.py"})

    assert suites.is_core("tests/a/deeper/test_new.py::test_new")
    assert suites.is_core("tests/a/test_b.py::test_c[case]")
    assert not suites.is_core("tests/a/test_b.py::test_c_again")
    assert not suites.is_core("tests/other/test_b.py::test_c")
    assert suites.is_core("tests/a/test_d.py::test_e[pg]", on_postgresql=True)
    assert not suites.is_core("tests/a/test_d.py::test_f[pg]", on_postgresql=True)


def test_the_core_suite_has_every_area_and_each_kind_of_protection():
    core = [module for module in MODULES if suites.has_core_tests(module)]
    required = ["tests/integration/engine/", "tests/security/access/", "tests/upgrades/", "tests/browser/"]
    required += [f"tests/{kind}/{area}/" for kind in ("unit", "web") for area in AREAS]

    assert [folder for folder in required if not any(module.startswith(folder) for module in core)] == []


def test_no_core_module_draws_its_cases_by_lot():
    samples = re.compile(r"^from \S+sampling import .*\b(sample_cases|one_of_each|is_sampled)\b", re.MULTILINE)
    core = [module for module in MODULES if suites.has_core_tests(module)]

    sampled = [module for module in core if samples.search((ROOT / module).read_text("utf-8"))]

    assert sampled == [], "Leave these modules to the extended suite in tests/core.txt."


def test_postgresql_repeats_a_test_in_each_folder_that_uses_both_databases():
    uses_both = re.compile(r"^def test_\w+\([^)]*\b(database_url|driver)\b", re.MULTILINE)
    sources = {module: (ROOT / module).read_text("utf-8") for module in MODULES if "/unit/" not in module}
    folders = {Path(module).parent for module, source in sources.items() if uses_both.search(source)}
    repeated = {Path(module).parent for module, source in sources.items() if "mark.both_databases" in source}

    assert len(folders) > 20
    assert folders - repeated == set(), "Mark one journey in each of these folders with `both_databases`."


class CollectedTest:
    """What the plugin reads of a pytest item."""

    def __init__(self, nodeid, *markers):
        self.nodeid = nodeid
        self.fixturenames = ["postgres"] if "postgresql" in nodeid else []
        self.get_closest_marker = markers.count


def test_only_unmarked_repeats_of_a_sqlite_run_are_left_out():
    items = [
        *(CollectedTest(f"test_plain[{database}-1]") for database in ("sqlite", "postgresql")),
        *(CollectedTest(f"test_marked[{database}]", "both_databases") for database in ("sqlite", "postgresql")),
        CollectedTest("test_only_there[postgresql]"),
    ]

    assert [item.nodeid for item in suites.unchosen_repeats(items)] == ["test_plain[postgresql-1]"]
