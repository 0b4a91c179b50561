"""The pytest plugin that divides tests between `make test` and `make test-extended` and reports what did not run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import pytest

from tests.support.speedups import sampling
from tests.support.speedups.longest_first import scheduling_rank

_LINES: Final = (Path(__file__).parents[1] / "extended.txt").read_text("utf-8").splitlines()
RULES: Final = tuple(line for line in _LINES if line and not line.startswith("#"))
_EXTENDED: Final = tuple(rule for rule in RULES if not rule.startswith("!"))
_CORE: Final = tuple(rule[1:] for rule in RULES if rule.startswith("!"))
_SCENARIOS: Final = ("tests/acceptance/", "tests/integration/", "tests/upgrades/", "tests/web/")
_STORAGE: Final = ("tests/integration/core/", "tests/integration/engine/")
_OTHER_COMMAND: Final = {"core": "make test-extended", "extended": "make test"}
_collected: Final[Counter[str]] = Counter()  # the same in every worker, so it is not added up


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--suite", choices=tuple(_OTHER_COMMAND), help="run one of the two suites (default: both)")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "repeats_sql: other tests cover its SQL; PostgreSQL runs it only in full")
    config.addinivalue_line("markers", "cases_repeat_sql: SQLite runs all its cases, and PostgreSQL a sample")


def pytest_report_header() -> str:
    return "Sampling: off (TESTS_IN_FULL=1)" if sampling.IN_FULL else f"Sampling: TEST_SEED={sampling.SEED}"


def is_listed(test: str) -> bool:
    """Return whether `tests/extended.txt` moves a test to the extended suite."""
    return test.startswith(_EXTENDED) and not test.startswith(_CORE)


def unsampled_scenarios(tests: set[str]) -> set[str]:
    """Return the PostgreSQL runs of scenarios that this run leaves out. Each also runs on SQLite.

    Every module keeps a quarter of them, and at least one. Both suites then fit into the time limit of CI.
    """
    modules: dict[str, list[str]] = {}
    for test in sorted(tests):
        name, _, case = test.partition("[")
        on_sqlite = f"{name}[{case.replace('postgresql', 'sqlite')}"
        if (
            test.startswith(_SCENARIOS)
            and not test.startswith(_STORAGE)
            and "postgresql" in case
            and on_sqlite in tests
        ):
            modules.setdefault(name.partition("::")[0], []).append(test)
    return _unsampled(modules)


def _unsampled(groups: dict[str, list[str]]) -> set[str]:
    """Return the tests that are left out when each group keeps a quarter of its tests, and at least one."""
    left_out: set[str] = set()
    for name, tests in groups.items():
        left_out |= set(tests) - set(sampling.sample_cases(sorted(tests), name, every=4))
    return left_out


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Keep the chosen suite. Long modules come first, so that no worker is left alone with one at the end."""
    _collected["sampled"] = sampling.counts["cases"]
    repeats = set() if sampling.IN_FULL else set(_repeating_sql(items))
    scenarios = unsampled_scenarios({item.nodeid for item in items if item not in repeats})
    repeats |= {item for item in items if item.nodeid in scenarios}
    sampling.counts.clear()
    suite = config.getoption("suite")
    other = {item for item in items if suite not in {None, _suite_of(item)}} - repeats
    _collected.update(repeats=len(repeats), other=len(other))
    dropped = repeats | other
    config.hook.pytest_deselected(items=list(dropped))
    items[:] = sorted((item for item in items if item not in dropped), key=lambda item: scheduling_rank(item.nodeid))


def pytest_sessionfinish(session: pytest.Session) -> None:
    if hasattr(session.config, "workeroutput"):
        session.config.workeroutput["left_out"] = dict(_collected), dict(sampling.counts)


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any) -> None:
    collected, counts = getattr(node, "workeroutput", {}).get("left_out", ({}, {}))
    for name, number in collected.items():
        _collected[name] = number
    sampling.counts.update(counts)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    counts = sampling.counts
    lines = []
    if suite := config.getoption("suite"):
        lines.append(f"{_collected['other']:,} tests belong to `{_OTHER_COMMAND[suite]}`.")
    if _collected["sampled"] or _collected["repeats"] or counts["cases"]:
        lines.append(
            f"TEST_SEED={sampling.SEED} left out {_collected['sampled'] + counts['cases']:,} similar cases "
            f"and {_collected['repeats']:,} PostgreSQL repeats. TESTS_IN_FULL=1 runs them, and more random rounds."
        )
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
    on_postgresql = "postgres" in item.fixturenames or any(
        isinstance(part, str) and part in {"postgresql", "postgres_url"}
        for value in _parameters(item).values()
        for part in (value if isinstance(value, tuple) else (value,))
    )
    return "extended" if on_postgresql or is_listed(item.nodeid) else "core"


def _parameters(item: pytest.Item) -> dict[str, object]:
    return item.callspec.params if hasattr(item, "callspec") else {}


def _repeating_sql(items: list[pytest.Item]) -> Iterator[pytest.Item]:
    """Yield the PostgreSQL tests that this run leaves out."""
    cases: dict[str, list[str]] = {}
    for item in items:
        parameters = _parameters(item)
        if parameters.get("database_url", parameters.get("opened")) != "postgresql":
            continue
        if item.get_closest_marker("repeats_sql"):
            yield item
        elif item.get_closest_marker("cases_repeat_sql"):
            cases.setdefault(item.nodeid.partition("[")[0], []).append(item.nodeid)
    left_out = _unsampled(cases)
    yield from (item for item in items if item.nodeid in left_out)
