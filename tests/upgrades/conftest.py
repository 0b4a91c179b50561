"""Fixtures that give each test its own copy of a released SQLite or PostgreSQL database.

Every run upgrades and checks each PostgreSQL dump, and converts rows in every table of each release on one of the
databases. The long stories run on PostgreSQL for the first release only, because its upgrade passes all migrations.
"""

from __future__ import annotations

import gzip
import json
from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass
from itertools import cycle
from pathlib import Path
from typing import Any

import psycopg
import pytest
from sqlalchemy import make_url

from tests.support.speedups.sampling import IN_FULL, sample_cases
from tests.upgrades.build import RELEASES, read_manifests
from tests.upgrades.cases import Case
from tests.upgrades.office import Office

MANIFESTS = read_manifests()
VERSIONS = [version for version, manifest in MANIFESTS.items() if "supplements" not in manifest]
"""The complete fixtures. A supplement holds only what its commit stores beyond another fixture."""
BRIEF = ["c1dc1fab1", "1.0.0", "1.1.0"]
"""The releases that run only the tests that name them, because the other tests would repeat an earlier release's."""
IN_DEPTH = [version for version in VERSIONS if version not in BRIEF]
WITH_CASES = [version for version in IN_DEPTH if "cases" in MANIFESTS[version]]
ON_SQLITE = [("sqlite", version) for version in IN_DEPTH]
ON_POSTGRESQL = [("postgresql", version) for version in (IN_DEPTH if IN_FULL else ["0.1.0"])]
BRIEF_ON_SQLITE = [("sqlite", version) for version in BRIEF]
LONG_STORIES = [case for case in ON_SQLITE if IN_FULL or case[1] != "0.1.0"] + ON_POSTGRESQL
EARLY = ("0.1.0", "1a77777")
"""The releases without sealing on submission and without the register of opinions: an upgrade converts their data."""
early_releases = pytest.mark.parametrize(
    "long_released", [case for case in LONG_STORIES if case[1] in EARLY], indirect=True, ids="-".join
)


def versions_with(part: str) -> list[str]:
    """Return the fixtures that have a part, such as `records`, including the supplements."""
    return [version for version, manifest in MANIFESTS.items() if part in manifest]


def on_both_databases(versions: list[str]) -> Callable[[Any], Any]:
    """Run a test that takes `released` for these versions, on SQLite and on PostgreSQL in every run."""
    databases = pytest.mark.parametrize("released", ["sqlite", "postgresql"], indirect=True)
    releases = pytest.mark.parametrize("release", versions, indirect=True)
    return lambda test: pytest.mark.both_databases(releases(databases(test)))


def one_database_each(versions: list[str], name: str) -> list[tuple[str, str]]:
    """Return cases for `long_released` in which the versions alternate between the databases. A full run has both."""
    orders = sample_cases([("sqlite", "postgresql"), ("postgresql", "sqlite")], name, every=2)
    return [case for order in orders for case in zip(cycle(order), versions)]


@dataclass(frozen=True)
class Released:
    """What a version left behind, on one kind of database; each name loaded anew into a database of its own."""

    folder: Path
    kind: str
    request: pytest.FixtureRequest

    @property
    def manifest(self) -> dict[str, Any]:
        """What stands there, and what must come of it."""
        told: dict[str, Any] = json.loads((self.folder / "manifest.json").read_text("utf-8"))
        return told

    def load(self, name: str) -> str:
        """Load one of the release's databases, such as `waits` or `province`, and return its URL."""
        if self.kind == "sqlite":
            place: Path = self.request.getfixturevalue("tmp_path") / f"{name}.db"
            place.write_bytes(gzip.decompress((self.folder / f"{name}.db.gz").read_bytes()))
            return f"sqlite:///{place}"
        url: str = self.request.getfixturevalue("postgres").create_empty()
        plain = make_url(url).set(drivername="postgresql").render_as_string(hide_password=False)
        with psycopg.connect(plain) as connection:
            connection.execute(gzip.decompress((self.folder / f"{name}.sql.gz").read_bytes()))
        return url

    def sealed_file(self, name: str) -> bytes:
        """Return a sealed letter or an exchange file that this database's installations issued."""
        return (self.folder / "sealed" / self.kind / name).read_bytes()

    def cases(self, name: str, **wanted: object) -> list[Case]:
        """Return the cases in `cases` or `edited` whose fields have these values, such as `edit="without-committee"`."""
        return [Case(**case) for case in self.manifest[name]["cases"] if wanted.items() <= case.items()]

    def office(self, name: str) -> AbstractContextManager[Office]:
        """Load `cases` or `edited`, upgrade its schema, and open it at the moment at which the release left it."""
        return Office.opened(self.load(name), self.request.getfixturevalue("tmp_path"), self.manifest[name]["moment"])


@pytest.fixture(params=IN_DEPTH)
def release(request: pytest.FixtureRequest) -> Path:
    """The folder of a released version."""
    return RELEASES / str(request.param)


@pytest.fixture(params=["sqlite", "postgresql"])
def released(request: pytest.FixtureRequest, release: Path) -> Released:
    """A released version on one kind of database."""
    return Released(release, str(request.param), request)


@pytest.fixture(params=LONG_STORIES, ids="-".join)
def long_released(request: pytest.FixtureRequest) -> Released:
    """The same for long tests. By default, PostgreSQL runs the first release, and SQLite runs the others."""
    kind, version = request.param
    return Released(RELEASES / version, kind, request)
