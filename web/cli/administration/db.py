"""`saanphaen db`: show, upgrade or downgrade the database."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.output import print_line

if TYPE_CHECKING:
    from sqlalchemy import Engine

    from saanphaen.web.core.config.settings import Settings


@click.group("db")
def command() -> None:
    """Show, upgrade or downgrade the database schema."""


@command.command(short_help="Upgrade the database to this version.")
@click.option("--revision", default="head", show_default=True, help="The schema revision to upgrade to.")
def upgrade(revision: str) -> None:
    """Upgrade the schema to this version of Saanphaen, then convert the data that earlier versions stored.

    In an empty database, create the tables. If the command is interrupted, run it again, and it continues. It also
    finishes the restore of an older backup, or one that was interrupted, and it moves stored secrets and personal links
    from a replaced key to the current one.
    """
    from saanphaen.engine import current_revision, has_only_engine_tables, head_revision
    from saanphaen.engine import upgrade as upgrade_schema
    from saanphaen.web.cli.context import adopt_data_folder, read_settings
    from saanphaen.web.core.config.databases import create_sqlite_folder

    url = _database_url()
    create_sqlite_folder(url)
    with _connect(url) as database:
        embedded = has_only_engine_tables(database)
        before = None if embedded else current_revision(database)
        upgrade_schema(database, revision, engine_only=False)
        after = current_revision(database)
    if before != after:
        without_revision = "engine tables only" if embedded else "empty"
        print_line(f"Upgraded: {before or without_revision} → {after}.")
    converted = []
    moved_count = 0
    if before is not None and after == head_revision():
        from saanphaen.web.cli.administration.restore_report import finish_and_report
        from saanphaen.web.cli.data_upgrade import upgrade_data
        from saanphaen.web.cli.keys.replacement import move_to_current_keys
        from saanphaen.web.cli.sign_in_upgrade import upgrade_sign_in

        settings = read_settings()
        upgrade_sign_in(settings, from_revision=before)
        converted = upgrade_data(settings)
        finish_and_report(url, settings)
        moved_count = move_to_current_keys(settings)
        _check_published_files(settings)
    if (settings := read_settings()).data_dir.is_dir():
        adopt_data_folder(settings)
        _report_foreign_data_folder(settings)
    if moved_count:
        print_line(f"Secrets and personal links moved to the current key: {moved_count}.")
    if converted:
        print_line("Converted the data of earlier versions.")
    elif before == after and not moved_count:
        print_line(f"Nothing to do: the database is at {after}.")


@command.command(short_help="Downgrade the schema to a revision.")
@click.argument("revision")
@click.confirmation_option(
    "--yes", prompt="This deletes the data that later versions added. Do you have a backup, and want to continue?"
)
def downgrade(revision: str) -> None:
    """Downgrade the database schema to REVISION.

    This deletes the data in tables and columns that later revisions added. The revision `base` removes all tables.
    """
    from saanphaen.engine import current_revision
    from saanphaen.engine import downgrade as downgrade_schema
    from saanphaen.web.core.config.databases import ensure_installed

    url = _database_url()
    ensure_installed(url)
    with _connect(url) as database:
        before = current_revision(database)
        downgrade_schema(database, revision)
        after = current_revision(database)
    print_line(f"Downgraded: {before or 'empty'} → {after or 'empty'}.")


@command.command(short_help="Show the current and required revisions.")
@click.pass_context
def current(ctx: click.Context) -> None:
    """Show the database's schema revision and the one this version needs.

    Exit with status 1 if they differ, or if a conversion of old data is pending.
    """
    from saanphaen.engine import head_revision
    from saanphaen.web.conversions.pending import read_pending_conversions
    from saanphaen.web.core.config.databases import read_schema_revision

    url = _database_url()
    installed = read_schema_revision(url)
    required = head_revision()
    print_line(f"database {installed or 'empty'}")
    print_line(f"product  {required}")
    if installed != required:
        ctx.exit(1)
    if pending := read_pending_conversions(url):
        print_line(f"pending  conversions {', '.join(map(str, pending))}: run `saanphaen db upgrade`")
        ctx.exit(1)


def _report_foreign_data_folder(settings: Settings) -> None:
    """Warn of another installation's data folder. It is no error, because an empty database may be prepared there."""
    from saanphaen.web.administration.backups.data_folder import DataFolder, identity_at
    from saanphaen.web.cli.doctor.data_folder import describe_mismatch

    identity = identity_at(settings.database_url)
    with suppress(OSError):  # `doctor` reports a folder that cannot be read.
        if not DataFolder(settings.data_dir).belongs_to(identity):
            click.echo(str(describe_mismatch(identity, settings)), err=True)


def _database_url() -> str:
    from saanphaen.web.cli.context import read_settings, report_database

    url = read_settings().database_url
    report_database(url)
    return url


@contextmanager
def _connect(url: str) -> Iterator[Engine]:
    from saanphaen.engine import open_database

    database = open_database(url)
    try:
        yield database
    finally:
        database.dispose()


def _check_published_files(settings: Settings) -> None:
    """Search the books that are already public, and name the plans whose files stay private."""
    from saanphaen.engine import ProcessEngine
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.output import progress
    from saanphaen.web.core.composition import file_store
    from saanphaen.workflows.install import is_prepared
    from saanphaen.workflows.plans.content.publication.upgrade import check_published_files

    with ProcessEngine.open(settings.database_url) as engine:
        if not settings.public_site or not is_prepared(engine):
            return
    with open_installation(on_open=lambda _url: None) as engine, progress("Checking public files") as report:
        plan_keys = check_published_files(engine, file_store(settings), report)
    for key in plan_keys:
        click.echo(
            f"{key}: some files stay off the public site. Its planners see why under “Files for the public”.", err=True
        )
