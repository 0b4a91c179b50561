"""Databases for the tests: each test that asks for one runs on SQLite and on PostgreSQL."""

from __future__ import annotations

import gc
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
import structlog
from hypothesis import settings
from hypothesis.internal.conjecture import providers

from saanphaen.engine import open_database, upgrade
from saanphaen.web.organization.accounts.credentials import password_hashing
from saanphaen.workflows.plans.documents import print_data
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server
from tests.support.environment.programs import skip_without
from tests.support.environment.settings_isolation import hide_machine_settings
from tests.support.speedups.compilation_cache import install_compilation_caches, keep_templates_in
from tests.support.speedups.database_cache import folder_of_run, migrate_empty_files_once, servers
from tests.support.speedups.large_pages import LARGE_PAGES, gather_in_large_pages
from tests.support.speedups.quick_storage import UNSYNCED, SingleConnectionPostgres, keep_temporary_files_in_memory
from tests.support.speedups.sampling import IN_FULL
from tests.support.speedups.warm_starts import ForkServerClient, starter

if TYPE_CHECKING:
    from tests.support.engine.driver import Driver
    from tests.support.product import Product
    from tests.support.servers.smtp_process import SmtpProcess

pytest_plugins = ["tests.support.suites"]
collect_ignore = ["platforms"]  # `make test-platforms` names this folder.

# The same examples each time; other work may slow any single one down. `make fuzz` looks for new ones.
settings.register_profile("shared machine", deadline=None, derandomize=True, database=None)
settings.load_profile("shared machine")
if not IN_FULL and "FUZZ_RUNS" not in os.environ:
    # Otherwise each worker scans the imported source for constants to try. That takes over a twentieth of `make test` in
    # a fresh clone, and makes the examples depend on what the worker has imported. Hypothesis has no setting for it.
    providers._get_local_constants = lambda: providers._local_constants
# Where no log is set up, an accident is written as Python does: drawn with all its variables it takes seconds.
structlog.get_config()["processors"][-1].exception_formatter = structlog.dev.plain_traceback
keep_temporary_files_in_memory()
hide_machine_settings()
install_compilation_caches()
migrate_empty_files_once()


def pytest_configure(config: pytest.Config) -> None:
    """Give the workers, and nothing that they start, memory in large pages."""
    if hasattr(config, "workerinput"):
        os.environ.pop("GLIBC_TUNABLES", None)
    elif config.getoption("numprocesses", None):
        os.environ.setdefault("GLIBC_TUNABLES", LARGE_PAGES)


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Iterator[None]:
    """Import and collect without the garbage collector: it would look again and again at what all stays."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.enable()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Iterator[None]:
    """Write halves of letters in what was captured as escapes: a worker that sends one ends the whole run."""
    report = yield
    report.sections = [(name, text.encode(errors="backslashreplace").decode()) for name, text in report.sections]
    return report


def pytest_collection_finish() -> None:
    """Let the garbage collector pass over what was imported and collected, and come less often: that saves a sixth of the time."""
    gc.set_threshold(30_000, 3, 12)
    gc.collect()
    gc.freeze()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> Iterator[None]:
    """Let it pass over what outlives a module, too: what was compiled grows to millions of objects."""
    gather_in_large_pages()
    try:
        return (yield)
    finally:
        if nextitem is not None and nextitem.path != item.path:
            gc.collect()
            gc.freeze()


@pytest.fixture(scope="session", autouse=True)
def cheap_hashes() -> Iterator[None]:
    """Hash passwords at next to no cost: thousands of sign-ins of tests are no attack that must be slowed down."""
    hasher = password_hashing.Hasher(passes=1, kibibytes=8)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(password_hashing, "_HASHER", hasher)
        patch.setattr(password_hashing, "_DECOY_HASH", hasher.hash("nobody has this password"))
        yield


@pytest.fixture(scope="session", autouse=True)
def shared_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """What all workers of this run, and their commands, have in common: the compiled templates."""
    folder = folder_of_run(tmp_path_factory) / "shared"
    folder.mkdir(exist_ok=True)
    keep_templates_in(folder)
    return folder


@pytest.fixture(scope="session")
def warm_starter(shared_folder: Path) -> Iterator[ForkServerClient]:
    """A process that has imported the product."""
    with starter(shared_folder) as waiting:
        yield waiting


@pytest.fixture
def warm_starts(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the commands that a test starts as processes begin with the product imported: two seconds less for each."""
    if sys.platform == "linux" and not IN_FULL:
        start = request.getfixturevalue("warm_starter").start
        monkeypatch.setattr(subprocess.Popen, "_execute_child", lambda *given: start(*given))  # noqa: PLW0108 - to be bound


@pytest.fixture(scope="module")
def blank_papers() -> Iterator[None]:
    """For those who play a year and read no paper: tests/web/cli/server/test_demo.py prints those of the same plans."""
    with pytest.MonkeyPatch.context() as patch:
        if not IN_FULL:
            patch.setattr(print_data, "render_forms", lambda *_given: b"paper")
        yield


@pytest.fixture(scope="session")
def postgres() -> Iterator[Postgres]:
    """A PostgreSQL server: `TEST_DATABASE_URL`, else one of our own."""
    given = os.environ.get("TEST_DATABASE_URL")
    if given:
        yield from _prepared(given)
        return
    binaries = find_binaries()
    if binaries is None:
        skip_without("postgresql")
    with throw_away_server(binaries, UNSYNCED) as url:
        yield from _prepared(url)


@pytest.fixture(scope="session")
def sqlite_template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A SQLite file with all tables, which knows the country."""
    path = tmp_path_factory.mktemp("template") / "template.db"
    engine = open_database(f"sqlite:///{path}")
    upgrade(engine, engine_only=False)
    engine.dispose()
    _know_the_country(f"sqlite:///{path}")
    return path


@pytest.fixture
def sqlite_url(sqlite_template: Path, tmp_path: Path) -> str:
    """A SQLite file of the test's own, with all tables."""
    path = tmp_path / "test.db"
    shutil.copyfile(sqlite_template, path)
    return f"sqlite:///{path}"


@pytest.fixture
def postgres_url(postgres: Postgres) -> Iterator[str]:
    """A PostgreSQL database of the test's own, with all tables."""
    url = postgres.create()
    yield url
    postgres.drop(url)


@pytest.fixture(params=["sqlite", "postgresql"])
def database_url(request: pytest.FixtureRequest) -> str:
    """A database of the test's own: the test runs once on each kind."""
    url: str = request.getfixturevalue("sqlite_url" if request.param == "sqlite" else "postgres_url")
    return url


@pytest.fixture
def driver(database_url: str) -> Iterator[Driver]:
    """An engine with a settable clock, on both kinds of database."""
    from tests.support.engine.driver import Driver

    driver = Driver(database_url)
    yield driver
    driver.close()


@pytest.fixture
def memory_driver() -> Iterator[Driver]:
    """An engine with a settable clock on a database in memory: for tests where storage is not the question."""
    from tests.support.engine.driver import Driver

    driver = Driver("sqlite://")
    yield driver
    driver.close()


@pytest.fixture
def product(sqlite_url: str, tmp_path: Path) -> Iterator[Product]:
    """The whole product on a database of the test's own."""
    from tests.support.product import Product

    product = Product(sqlite_url, tmp_path / "files")
    yield product
    product.close()


@pytest.fixture(scope="module")
def shared_product(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Product]:
    """One for all tests of a module. They come in any order: none may ask for what another leaves or changes."""
    from tests.support.product import Product

    folder = tmp_path_factory.mktemp("product")
    shutil.copyfile(sqlite_template, folder / "test.db")
    product = Product(f"sqlite:///{folder / 'test.db'}", folder / "files")
    yield product
    product.close()


@pytest.fixture(scope="module")
def mail_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SmtpProcess]:
    """A mail server for all tests of a module; it is emptied before letters are sent."""
    from tests.support.servers.smtp_process import running_smtp_server

    with running_smtp_server(tmp_path_factory.mktemp("mail")) as opened:
        yield opened


def _prepared(url: str) -> Iterator[Postgres]:
    server = SingleConnectionPostgres(url)
    _know_the_country(server.prepare())
    servers.append(server)
    yield server
    servers.remove(server)
    server.close()


def _know_the_country(url: str) -> None:
    """Write what a new installation knows, once for thousands of tests."""
    from saanphaen.workflows.install import open_engine

    open_engine(url).close()
