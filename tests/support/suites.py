"""The pytest plugin that divides tests between `make test` and `make test-extended` and reports what did not run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

import pytest

from tests.support.speedups import sampling
from tests.support.speedups.longest_first import scheduling_rank
from tests.support.speedups.shared_rewriting import rewrite_own_share

_ROOT: Final = Path(__file__).resolve().parents[2]
_LINES: Final = (_ROOT / "tests" / "core.txt").read_text("utf-8").splitlines()
CORE_RULES: Final = tuple(line for line in _LINES if line and not line.startswith("#"))
_INCLUDED: Final = frozenset(rule for rule in CORE_RULES if not rule.startswith("!"))
_EXCLUDED: Final = frozenset(rule[1:] for rule in CORE_RULES if rule.startswith("!"))
_PARTLY_INCLUDED: Final = frozenset(rule.partition("::")[0] for rule in _INCLUDED)
_OTHER_COMMAND: Final = {"core": "make test-extended", "extended": "make test"}
_left_out: Final[Counter[str]] = Counter()  # Every worker collects the same tests, so these are not added up.


def is_core(test_id: str, *, on_postgresql: bool = False) -> bool:
    """Return whether `tests/core.txt` selects a test or a module. The most specific rule decides.

    A run on PostgreSQL needs a rule with its whole ID, so that listing a module adds only its SQLite runs.
    """
    if on_postgresql:
        return test_id in _INCLUDED
    module = test_id.partition("::")[0]
    folders = (f"{folder.as_posix()}/" for folder in Path(module).parents)
    for name in (test_id, test_id.partition("[")[0], module, *folders):
        if name in _INCLUDED or name in _EXCLUDED:
            return name in _INCLUDED
    return False


def has_core_tests(module: str) -> bool:
    """Return whether the core suite takes any test from a module."""
    return module in _PARTLY_INCLUDED or is_core(module)


def unchosen_repeats(items: Sequence[pytest.Item]) -> set[pytest.Item]:
    """Return the PostgreSQL runs that repeat a SQLite run of a test without the `both_databases` marker."""
    test_ids = {item.nodeid for item in items}
    repeats = set()
    for item in items:
        name, _, case = item.nodeid.partition("[")
        is_repeat = "postgresql" in case and f"{name}[{case.replace('postgresql', 'sqlite')}" in test_ids
        if is_repeat and _uses_postgresql(item) and not item.get_closest_marker("both_databases"):
            repeats.add(item)
    return repeats


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--suite", choices=tuple(_OTHER_COMMAND), help="run one of the two suites (default: both)")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "both_databases: PostgreSQL repeats the test in every run")


def pytest_report_header() -> str:
    return "Sampling: off (TESTS_IN_FULL=1)" if sampling.IN_FULL else f"Sampling: TEST_SEED={sampling.SEED}"


def pytest_collection(session: pytest.Session) -> None:
    """Let the workers of a whole suite prepare its modules together."""
    suite = session.config.getoption("suite")
    if suite and hasattr(session.config, "workerinput"):
        modules = sorted((_ROOT / "tests").rglob("test_*.py"))
        needed = [module for module in modules if not pytest_ignore_collect(module, session.config)]
        rewrite_own_share(session.config, needed)


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Spare the core suite the import of modules from which it runs nothing."""
    if config.getoption("suite") != "core" or not collection_path.match("test_*.py"):
        return None
    return None if has_core_tests(collection_path.relative_to(_ROOT).as_posix()) else True


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Keep the chosen suite. Long modules come first, so that no worker is left alone with one at the end."""
    suite = config.getoption("suite")
    other_suite = {item for item in items if suite not in {None, _suite_of(item)}}
    repeats = set() if sampling.IN_FULL else unchosen_repeats(items) - other_suite
    _left_out.update(repeats=len(repeats), cases=sampling.counts.pop("cases", 0))
    dropped = repeats | other_suite
    config.hook.pytest_deselected(items=list(dropped))
    items[:] = sorted((item for item in items if item not in dropped), key=lambda item: scheduling_rank(item.nodeid))


def pytest_sessionfinish(session: pytest.Session) -> None:
    if hasattr(session.config, "workeroutput"):
        session.config.workeroutput["left_out"] = dict(_left_out), dict(sampling.counts)


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any) -> None:
    at_collection, while_running = getattr(node, "workeroutput", {}).get("left_out", ({}, {}))
    for name, number in at_collection.items():
        _left_out[name] = number
    sampling.counts.update(while_running)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    counts = sampling.counts
    lines = []
    if suite := config.getoption("suite"):
        lines.append(f"This was the {suite} suite. `{_OTHER_COMMAND[suite]}` runs the other tests.")
    if repeats := _left_out["repeats"]:
        lines.append(f"{repeats:,} tests ran only on SQLite. TESTS_IN_FULL=1 repeats them on PostgreSQL.")
    if cases := _left_out["cases"] + counts["cases"]:
        lines.append(f"TEST_SEED={sampling.SEED} left out {cases:,} cases of large sweeps. TESTS_IN_FULL=1 runs them.")
    if counts["matrix"] > counts["matrix_checked"]:
        lines.append(
            f"The permission matrix has {counts['matrix']:,} cells; {counts['matrix_checked']:,} were checked."
        )
    if skipped := terminalreporter.stats.get("skipped"):
        lines.append(f"{len(skipped):,} tests could not run on this machine; the SKIPPED lines say why.")
    if lines:
        terminalreporter.section("not run")
        terminalreporter.write_line("\n".join(lines))


def _suite_of(item: pytest.Item) -> str:
    return "core" if is_core(item.nodeid, on_postgresql=_uses_postgresql(item)) else "extended"


def _uses_postgresql(item: pytest.Item) -> bool:
    parameters = item.callspec.params.values() if hasattr(item, "callspec") else ()
    return "postgres" in item.fixturenames or any(
        isinstance(part, str) and part in {"postgresql", "postgres_url"}
        for value in parameters
        for part in (value if isinstance(value, tuple) else (value,))
    )
