"""A way that many stories go from the same state is gone once: the next one finds itself at its end.

Only on SQLite, in the short form, and in tiers that ask for it; a test that patches something goes each way itself.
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

from engine import ProcessEngine, sqlite3
from tests.support.speedups.turns import IN_FULL

_Way = TypeVar("_Way", bound=Callable[..., str | None])
_HEAD: Final = 100  # bytes of a database's file, which count its changes
_PAGE: Final = 4096


@dataclass(frozen=True)
class _End:
    """What a way has left."""

    answer: str | None
    now: Any
    cycle: str | None
    size: int
    pages: dict[int, bytes]
    files: dict[Path, bytes]


_ends: dict[Hashable, _End] = {}
_engines: WeakKeyDictionary[ProcessEngine, tuple[Hashable, Path]] = WeakKeyDictionary()
_allowed: list[bool] = []


@pytest.fixture(autouse=True)
def known_ways(request: pytest.FixtureRequest) -> Iterator[None]:
    """Let the tests below a conftest that imports this take them."""
    _allowed.append(not IN_FULL and "monkeypatch" not in request.fixturenames)
    yield
    _allowed.pop()


def know_engine(engine: ProcessEngine, url: str, parts: Hashable) -> None:
    """Say where an engine has its database; `parts` stands for all that is plugged into it."""
    if url.startswith("sqlite:///"):
        _engines[engine] = parts, Path(url.removeprefix("sqlite:///"))


def driven_once(way: _Way) -> _Way:
    """Remember a way of a `Product` or `Story`, which changes nothing but database, stored files, clock and cycle."""

    @wraps(way)
    def go(driver: Any, *given: object, **named: object) -> str | None:
        if _allowed != [True] or driver.engine not in _engines:
            return way(driver, *given, **named)
        parts, database = _engines[driver.engine]
        before = _read(database)
        state = hashlib.sha1(memoryview(before)[_HEAD:], usedforsecurity=False).digest(), driver.clock.now()
        key = way, type(driver), parts, state, getattr(driver, "cycle", None), repr((given, named))
        if key in _ends:
            _arrive(driver, database, before, _ends[key])
        else:
            answer = way(driver, *given, **named)
            _ends[key] = _end_of(driver, answer, before, _read(database))
        return _ends[key].answer

    return cast("_Way", go)


def _end_of(driver: Any, answer: str | None, before: bytes, after: bytes) -> _End:
    pages = {
        at: page for at in range(0, len(after), _PAGE) if (page := after[at : at + _PAGE]) != before[at : at + _PAGE]
    }
    files = {path.relative_to(driver.files): path.read_bytes() for path in driver.files.rglob("*") if path.is_file()}
    return _End(answer, driver.clock.now(), getattr(driver, "cycle", None), len(after), pages, files)


def _arrive(driver: Any, database: Path, before: bytes, end: _End) -> None:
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
    """Return its bytes by a copy: to close the file itself would give back the locks of those who have it open."""
    with tempfile.TemporaryDirectory() as folder:
        _copy(database, copy := Path(folder, "copy.db"))
        return copy.read_bytes()


def _copy(source: Path, target: Path) -> None:
    with closing(sqlite3.connect(source)) as reading, closing(sqlite3.connect(target)) as writing:
        reading.backup(writing)
