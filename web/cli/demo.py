"""`saanphaen demo`: run the web server and the worker with demo data until Ctrl-C."""

from __future__ import annotations

import dataclasses
import gc
import os
import secrets
import shutil
import signal
import socket
import tempfile
import time
from contextlib import closing
from pathlib import Path
from types import FrameType
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.output import print_line, progress
from saanphaen.workflows.core.files.layout import uploads_root

if TYPE_CHECKING:
    from saanphaen.web.core.config.settings import Settings

_REPORT_SECONDS: Final = 10.0
_POLL_SECONDS: Final = 0.1
_ALL_ADDRESSES: Final = "0.0.0.0"  # noqa: S104 - only with --share
_LOADING_SUFFIX: Final = ".loading"


@click.command("demo", short_help="Serve the product with demo data and its worker.")
@click.option("--port", type=click.IntRange(0, 65535), help="Port to listen on; 0 picks a free one. [default: 8000]")
@click.option("--fresh", is_flag=True, help="Delete the demo data and create it again for today.")
@click.option("--prepare", is_flag=True, help="Only build the snapshot from which a new demo starts in seconds.")
@click.option("--share", is_flag=True, help="Listen on the network, behind a random key in the link that is printed.")
def command(*, port: int | None, fresh: bool, prepare: bool, share: bool) -> None:
    """Serve the product with demo data on this machine, with its worker; Ctrl-C stops both.

    The first start fills a database of its own (SAANPHAEN_DATA_DIR/demo.db, unless a database is named by
    SAANPHAEN_DATABASE_URL or DATABASE_URL); later starts use it. A database that the demo did not make is refused.
    """
    from saanphaen.web.core.config.databases import create_sqlite_folder

    if prepare:
        _build_snapshot(_demo_settings(port or None), fresh=fresh)
        return
    requested_settings = _demo_settings(port, share=share).checked()
    with _reserve_port(requested_settings.host, requested_settings.port) as listener:
        settings = dataclasses.replace(requested_settings, port=int(listener.getsockname()[1]))
        click.echo("Preparing the demo …", err=True)
        create_sqlite_folder(settings.database_url)
        _ensure_demo_data(settings, fresh=fresh)
        _ensure_office_key(settings)
        _run_services(settings, listener)


def _demo_settings(port: int | None, *, share: bool = False) -> Settings:
    """Return the environment's settings in demo mode, ignoring any installation on this machine."""
    from saanphaen.web.cli.context import named_file, read_environment

    if named_file() is not None:
        raise click.UsageError("Expected no --settings: the demo never reads the settings of an installation.")
    settings = read_environment()
    url = settings.database_url
    if "SAANPHAEN_DATABASE_URL" not in os.environ and not os.environ.get("DATABASE_URL"):
        url = settings.demo_database_url
    return dataclasses.replace(
        settings,
        demo=True,
        demo_key=secrets.token_urlsafe(24) if share else "",
        units_manage_staff=True,
        database_url=url,
        host=_ALL_ADDRESSES if share and "SAANPHAEN_HOST" not in os.environ else settings.host,
        port=settings.port if port is None else port,
    )


def _build_snapshot(settings: Settings, *, fresh: bool) -> None:
    """Replay the demo in a temporary folder and store it as the snapshot, unless a suitable one exists."""
    from saanphaen.engine import SystemClock
    from saanphaen.web.cli.demo_snapshot import ARCHIVE, DATABASE, read_snapshot, write_snapshot

    site = settings.printed_site_url
    snapshot = None if fresh else read_snapshot()
    if snapshot is not None and snapshot.suits(SystemClock().now(), site):
        return
    if not os.access(next(folder for folder in ARCHIVE.parents if folder.exists()), os.W_OK):
        raise click.ClickException(f"Expected to write {ARCHIVE}, but may not. Run this as the program's owner.")
    with tempfile.TemporaryDirectory(prefix="saanphaen-demo-") as name:
        folder = Path(name)
        _load(dataclasses.replace(settings, data_dir=folder), f"sqlite:///{folder / DATABASE}")
        write_snapshot(folder, made_at=SystemClock().now(), site=site)


def _reserve_port(host: str, port: int) -> socket.socket:
    """Bind the port first, so that no other program takes it. The web server inherits the socket."""
    from saanphaen.web.cli.serve.processes import open_listener

    return open_listener(host, port, "Choose another one: PORT=8080 make run, or saanphaen demo --port 8080.")


def _ensure_demo_data(settings: Settings, *, fresh: bool) -> None:
    """Load the demo data atomically, unless it already exists."""
    from saanphaen.web.administration.backups.data_folder import DEMO_IDENTITY, DatabaseIdentity, DataFolder
    from saanphaen.web.core.config.databases import read_schema_revision, sqlite_file

    path = sqlite_file(settings.database_url)
    if fresh:
        _delete_demo_database(settings, path)
    if read_schema_revision(settings.database_url) is None:
        DataFolder(settings.data_dir).adopt(DatabaseIdentity(DEMO_IDENTITY))
    if path is None or path.exists():
        _upgrade(settings)
        _load(settings, settings.database_url)
        return
    # Load into a temporary file and rename it, so that an interrupted load leaves no incomplete database.
    loading = path.with_name(path.name + _LOADING_SUFFIX)
    _remove_sqlite_files(loading)
    if not _restore(settings, loading, only_todays=fresh):
        _load(settings, f"sqlite:///{loading}")
    loading.replace(path)


def _upgrade(settings: Settings) -> None:
    """Upgrade a demo that an earlier version loaded."""
    from saanphaen.engine import ProcessEngine, head_revision
    from saanphaen.web.cli.data_upgrade import upgrade_data
    from saanphaen.web.core.config.databases import read_schema_revision

    if read_schema_revision(settings.database_url) not in {None, head_revision()}:
        _refuse_unless_demo(settings)
    ProcessEngine.open(settings.database_url, migrate=True, engine_only=False).close()
    upgrade_data(settings)


def _refuse_unless_demo(settings: Settings) -> None:
    """Refuse a database that the demo did not make, without upgrading it, as that cannot be taken back."""
    from sqlalchemy import inspect, select

    from saanphaen.web.administration.backups.data_folder import connect
    from saanphaen.workflows.core.models import Setting
    from saanphaen.workflows.simulation.demo.marker import DEMO_SETTING, DemoRefused

    with connect(settings.database_url) as connection:
        has_settings = inspect(connection).has_table(Setting.__tablename__)
        if not (has_settings and connection.scalar(select(Setting.name).filter_by(name=DEMO_SETTING))):
            raise DemoRefused


def _ensure_office_key(settings: Settings) -> None:
    """Give each demo its own key for signing PDFs, which is therefore not part of the snapshot."""
    from saanphaen.engine import ProcessEngine
    from saanphaen.web.core.demo_clock import DemoClock
    from saanphaen.web.plans.seals.office_seal import office_seal

    with closing(ProcessEngine.open(settings.database_url, clock=DemoClock(settings.demo_dir))) as engine:
        seal = office_seal(engine, settings)
        if seal.sealer() is None:
            seal.create("Saanphaen demo")


def _restore(settings: Settings, database: Path, *, only_todays: bool) -> bool:
    """Unpack the snapshot and set the demo clock to its day. Return False if no snapshot suits."""
    from saanphaen.engine import SystemClock
    from saanphaen.web.cli.demo_snapshot import read_snapshot
    from saanphaen.web.core.demo_clock import DemoClock
    from saanphaen.workflows.core.calendar import day_of

    snapshot = read_snapshot()
    now = SystemClock().now()
    if snapshot is None or not snapshot.suits(now, settings.printed_site_url):
        return False
    if only_todays and not snapshot.is_current(now):
        return False
    snapshot.unpack(database, settings.data_dir)
    _forget_earlier_demo(settings)
    if not snapshot.is_current(now):
        DemoClock(settings.demo_dir).advance(snapshot.created_at - now)
        day = day_of(snapshot.created_at)
        click.echo(f"The demo clock starts on {day}, the day of its data. Use --fresh to start today.", err=True)
    return True


def _forget_earlier_demo(settings: Settings) -> None:
    """Delete the clock and the mailbox of an earlier database."""
    if settings.demo_dir.exists():
        shutil.rmtree(settings.demo_dir)


def _load(settings: Settings, url: str) -> None:
    """Generate the demo's records in a database unless it has them, and prepare its accounts and search index."""
    from sqlalchemy import update

    from saanphaen.engine import SystemClock
    from saanphaen.web.administration.backups.data_folder import DEMO_IDENTITY, DataFolder
    from saanphaen.web.administration.backups.models import Installation
    from saanphaen.web.cli import demo_processes
    from saanphaen.web.core.demo_clock import DemoClock
    from saanphaen.web.organization.accounts.demo import create_demo_accounts
    from saanphaen.web.simulation.demo.sample_import import add_sample_import
    from saanphaen.web.simulation.demo.sample_proposal import add_sample_proposal
    from saanphaen.web.simulation.demo.sample_requests import add_sample_requests
    from saanphaen.workflows.core.files.store import DirectoryStore
    from saanphaen.workflows.install import open_engine, search_indexer
    from saanphaen.workflows.simulation.demo import build
    from saanphaen.workflows.simulation.demo.english import translate_text

    store = DirectoryStore(uploads_root(settings.data_dir))
    gc.freeze()  # the collector need not scan the imported modules again, here or in a forked process
    with demo_processes.renderers() as pool, progress("Loading demo data", in_pipe=True) as report_progress:
        now = SystemClock().now()
        site = settings.printed_site_url
        is_new = build.load(url, now=now, store=store, progress=report_progress, site=site, pool=pool)
    if is_new:
        _forget_earlier_demo(settings)
    engine = open_engine(url, clock=DemoClock(settings.demo_dir))
    try:
        create_demo_accounts(engine)
        if is_new:
            with engine.unit_of_work() as uow:
                is_untied = Installation.id != DataFolder(settings.data_dir).owner()  # `db upgrade` may have tied them.
                uow.session.execute(update(Installation).where(is_untied).values(id=DEMO_IDENTITY))
            add_sample_import(engine)
            add_sample_proposal(engine)
            add_sample_requests(engine)
        search_indexer(engine, translate_text).run_due()
    finally:
        engine.close()


def _delete_demo_database(settings: Settings, path: Path | None) -> None:
    from saanphaen.web.administration.backups.data_folder import DEMO_IDENTITY, DataFolder, belong_together

    if path is None:
        raise click.ClickException(
            "Expected a SQLite file for --fresh, but the database is on a server; empty it there."
        )
    if not path.exists():
        return
    _refuse_unless_demo(settings)
    if belong_together(settings.database_url, settings.data_dir):
        DataFolder(settings.data_dir).assign(DEMO_IDENTITY)
    _remove_sqlite_files(path)


def _remove_sqlite_files(path: Path) -> None:
    for suffix in ("", "-wal", "-shm"):
        path.with_name(path.name + suffix).unlink(missing_ok=True)


def _run_services(settings: Settings, listener: socket.socket) -> None:
    """Run the web server and the worker in child processes until a signal arrives or one of them exits."""
    from saanphaen.web.cli import demo_processes

    demo_processes.load_shared_code()
    stop_signal = _StopSignal()
    signal.signal(signal.SIGTERM, stop_signal)
    signal.signal(signal.SIGINT, stop_signal)
    environment = _environment(settings)
    server = demo_processes.start(["serve", "--socket", str(listener.fileno())], environment)
    processes = [server]
    is_ready = False
    report_at = time.monotonic()
    detector = demo_processes.StallDetector(time.monotonic())
    try:
        while not stop_signal.received:
            if ended := [process.name for process in processes if not process.is_alive()]:
                raise click.ClickException(
                    f"Expected both parts to keep running, but `saanphaen {ended[0]}` has ended."
                )
            if not is_ready:
                if (now := time.monotonic()) >= report_at:
                    click.echo("Starting the web server …", err=True)
                    report_at = now + _REPORT_SECONDS
                if is_ready := _is_healthy(settings):
                    # starting it earlier would delay the web server
                    processes.append(demo_processes.start(["worker"], environment))
                    _print_links(settings)
                elif detector.is_stalled(now, demo_processes.cpu_seconds(server)):
                    raise click.ClickException(
                        f"The web server has made no progress for {demo_processes.STALL_SECONDS:.0f} s."
                        " Start the demo again with SAANPHAEN_LOG_LEVEL=INFO to see its log."
                    )
            time.sleep(_POLL_SECONDS)
    finally:
        demo_processes.stop(processes)
    _merge_journal(settings)


def _merge_journal(settings: Settings) -> None:
    """Merge SQLite's write-ahead log into the database file. Two processes that close at once both skip this."""
    from saanphaen.web.core.config.databases import read_schema_revision, sqlite_file

    if sqlite_file(settings.database_url) is not None:
        read_schema_revision(settings.database_url)  # the last connection to close merges the journal


class _StopSignal:
    """A signal handler that records a request to stop."""

    received = False

    def __call__(self, _number: int, _frame: FrameType | None) -> None:
        self.received = True


def _environment(settings: Settings) -> dict[str, str]:
    from saanphaen.web.core.config.settings_file import SETTINGS_FILE_VARIABLE

    return {
        # An empty value keeps the child processes from reading a settings file.
        SETTINGS_FILE_VARIABLE: "",
        "SAANPHAEN_DEMO": "1",
        "SAANPHAEN_UNITS_MANAGE_STAFF": "1",
        "SAANPHAEN_DEMO_KEY": settings.demo_key,
        "SAANPHAEN_HOST": settings.host,
        "SAANPHAEN_DATABASE_URL": settings.database_url,
        "SAANPHAEN_PORT": str(settings.port),
        "SAANPHAEN_WORKERS": "1",
        "SAANPHAEN_LOG_LEVEL": os.environ.get("SAANPHAEN_LOG_LEVEL", "WARNING"),
        "SAANPHAEN_LOG_FORMAT": os.environ.get("SAANPHAEN_LOG_FORMAT", "text"),
    }


def _is_healthy(settings: Settings) -> bool:
    import http.client

    from saanphaen.web.simulation.demo.key_guard import KEY_NAME

    connection = http.client.HTTPConnection(settings.local_host, settings.port, timeout=1)
    try:
        connection.request("GET", "/healthz", headers={"Cookie": f"{KEY_NAME}={settings.demo_key}"})
        return connection.getresponse().status == http.client.OK
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def _print_links(settings: Settings) -> None:
    """Print the demo's link, and for a shared demo those that other devices can use."""
    import psutil

    from saanphaen.web.simulation.demo.key_guard import KEY_NAME

    key = f"/?{KEY_NAME}={settings.demo_key}" if settings.demo_key else ""
    host = settings.local_host
    host = f"[{host}]" if ":" in host else host
    print_line(f"Saanphaen is ready: http://{host}:{settings.port}{key} (Ctrl-C stops it)")
    if not key:
        return
    interfaces = psutil.net_if_addrs().values() if settings.host == _ALL_ADDRESSES else ()
    addresses = [entry.address for interface in interfaces for entry in interface if entry.family == socket.AF_INET]
    sites = [f"http://{address}:{settings.port}" for address in addresses if not address.startswith("127.")]
    for site in [settings.site_url.rstrip("/")] if settings.site_url else sites:
        print_line(f"On another device: {site}{key}")
    print_line("Everybody who has the link can act as any demo user, including the administrators.")
