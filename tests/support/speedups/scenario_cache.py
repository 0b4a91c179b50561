"""Caches the result of scenario steps, so that later tests in the same state can restore it.

The cache applies only on SQLite, in sampled runs, and where a conftest enables it. Tests that use `monkeypatch` run
every step.
"""

from __future__ import annotations

import hashlib
import tempfile
from collections.abc import Callable, Hashable, Iterator
from contextlib import closing
from dataclasses import dataclass
from functools import wraps
from pathlib import Path
from typing import Any, Final, TypeVar, cast
from weakref import WeakKeyDictionary

import pytest

from saanphaen.engine import ProcessEngine, sqlite3
from tests.support.speedups.sampling import IN_FULL

_Way = TypeVar("_Way", bound=Callable[..., str | None])
_HEAD: Final = 100  # bytes of a database's file, which count its changes
_PAGE: Final = 4096


@dataclass(frozen=True)
class _StepResult:
    """The return value of a step and the state after it."""

    answer: str | None
    now: Any
    cycle: str | None
    size: int
    pages: dict[int, bytes]
    files: dict[Path, bytes]


_ends: dict[Hashable, _StepResult] = {}
_engines: WeakKeyDictionary[ProcessEngine, tuple[Hashable, Path]] = WeakKeyDictionary()
_allowed: list[bool] = []


@pytest.fixture(autouse=True)
def known_ways(request: pytest.FixtureRequest) -> Iterator[None]:
    """Enable the cache for the tests below a conftest that imports this fixture."""
    _allowed.append(not IN_FULL and "monkeypatch" not in request.fixturenames)
    yield
    _allowed.pop()


def register_cacheable_engine(engine: ProcessEngine, url: str, parts: Hashable) -> None:
    """Register an engine's database file. `parts` identifies its configuration in cache keys."""
    if url.startswith("sqlite:///"):
        _engines[engine] = parts, Path(url.removeprefix("sqlite:///"))


def cached_scenario_step(step: _Way) -> _Way:
    """Cache a `Product` or `Story` method that changes only the database, files, clock and cycle."""

    @wraps(step)
    def run_or_restore(driver: Any, *args: object, **kwargs: object) -> str | None:
        if _allowed != [True] or driver.engine not in _engines:
            return step(driver, *args, **kwargs)
        parts, database = _engines[driver.engine]
        before = _read(database)
        state = hashlib.sha1(memoryview(before)[_HEAD:], usedforsecurity=False).digest(), driver.clock.now()
        key = step, type(driver), parts, state, getattr(driver, "cycle", None), repr((args, kwargs))
        if key in _ends:
            _restore_result(driver, database, before, _ends[key])
        else:
            answer = step(driver, *args, **kwargs)
            _ends[key] = _capture_result(driver, answer, before, _read(database))
        return _ends[key].answer

    return cast("_Way", run_or_restore)


def _capture_result(driver: Any, answer: str | None, before: bytes, after: bytes) -> _StepResult:
    pages = {
        at: page for at in range(0, len(after), _PAGE) if (page := after[at : at + _PAGE]) != before[at : at + _PAGE]
    }
    files = {path.relative_to(driver.files): path.read_bytes() for path in driver.files.rglob("*") if path.is_file()}
    return _StepResult(answer, driver.clock.now(), getattr(driver, "cycle", None), len(after), pages, files)


def _restore_result(driver: Any, database: Path, before: bytes, end: _StepResult) -> None:
    after = bytearray(before[: end.size].ljust(end.size, b"\0"))
    for at, page in end.pages.items():
        after[at : at + _PAGE] = page
    with tempfile.TemporaryDirectory() as folder:
        (copy := Path(folder, "copy.db")).write_bytes(after)
        _copy(copy, database)
    for name, content in end.files.items():
        if not (path := driver.files / name).exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)
    driver.clock.set(end.now)
    if end.cycle is not None:
        driver.cycle = end.cycle


def _read(database: Path) -> bytes:
    """Read a database through a copy, because closing the file itself would release SQLite's locks."""
    with tempfile.TemporaryDirectory() as folder:
        _copy(database, copy := Path(folder, "copy.db"))
        return copy.read_bytes()


def _copy(source: Path, target: Path) -> None:
    with closing(sqlite3.connect(source)) as reading, closing(sqlite3.connect(target)) as writing:
        reading.backup(writing)
