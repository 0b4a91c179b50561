"""`saanphaen db`: show, upgrade or downgrade the schema revision."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import TYPE_CHECKING

import click

from web.cli.output import print_line

if TYPE_CHECKING:
    from sqlalchemy import Engine


@click.group("db")
def command() -> None:
    """Show, upgrade or downgrade the database schema."""


@command.command(short_help="Upgrade the schema to this version.")
@click.option("--revision", default="head", show_default=True, help="The schema revision to upgrade to.")
def upgrade(revision: str) -> None:
    """Upgrade the database schema to this version of Saanphaen. In an empty database, create the tables.

    This also finishes the restore of an older backup, or one that was interrupted.
    """
    from engine import current_revision, has_only_engine_tables, head_revision
    from engine import upgrade as upgrade_schema
    from web.cli.context import adopt_data_folder, read_settings
    from web.core.config.databases import create_sqlite_folder

    url = _database_url()
    create_sqlite_folder(url)
    with _connect(url) as database:
        embedded = has_only_engine_tables(database)
        before = None if embedded else current_revision(database)
        upgrade_schema(database, revision, engine_only=False)
        after = current_revision(database)
    if before is not None and after == head_revision():
        from web.cli.administration.restore_report import finish_and_report
        from web.cli.sign_in_upgrade import upgrade_sign_in

        upgrade_sign_in(read_settings(), from_revision=before)
        finish_and_report(url, read_settings())
        if _add_shipped_positions(url):
            _check_published_files()
    if (settings := read_settings()).data_dir.is_dir():
        adopt_data_folder(settings)
    if before == after:
        print_line(f"Nothing to do: the database is at {after}.")
    else:
        without_revision = "engine tables only" if embedded else "empty"
        print_line(f"Upgraded: {before or without_revision} → {after}.")


@command.command(short_help="Downgrade the schema to a revision.")
@click.argument("revision")
@click.confirmation_option(
    "--yes", prompt="What later revisions keep is deleted with them. Have you a backup, and is it meant so?"
)
def downgrade(revision: str) -> None:
    """Downgrade the database schema to REVISION.

    This deletes the data in tables and columns that later revisions added. The revision `base` removes all tables.
    """
    from engine import current_revision
    from engine import downgrade as downgrade_schema
    from web.core.config.databases import ensure_installed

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
    """Show the database's schema revision and the one this version needs. Exit with status 1 if they differ."""
    from engine import head_revision
    from web.core.config.databases import read_schema_revision

    installed = read_schema_revision(_database_url())
    required = head_revision()
    print_line(f"database {installed or 'empty'}")
    print_line(f"product  {required}")
    ctx.exit(0 if installed == required else 1)


def _database_url() -> str:
    from web.cli.context import read_settings, report_database

    url = read_settings().database_url
    report_database(url)
    return url


@contextmanager
def _connect(url: str) -> Iterator[Engine]:
    from engine import open_database

    database = open_database(url)
    try:
        yield database
    finally:
        database.dispose()


def _add_shipped_positions(url: str) -> bool:
    """Create the positions of newer roles, unless the installation is unused. Return whether it is in use."""
    from engine import ProcessEngine
    from workflows.install import is_prepared, prepare

    with closing(ProcessEngine.open(url)) as engine:
        if is_used := is_prepared(engine):
            prepare(engine)
        return is_used


def _check_published_files() -> None:
    """Search the books that are already public, and name the plans whose files stay private."""
    from web.cli.context import open_installation, read_settings
    from web.cli.output import progress
    from web.core.composition import file_store
    from workflows.plans.content.publication.upgrade import check_published_files

    settings = read_settings()
    if not settings.public_site:
        return
    with open_installation(on_open=lambda _url: None) as engine, progress("Checking public files") as report:
        plan_keys = check_published_files(engine, file_store(settings), report)
    for key in plan_keys:
        click.echo(
            f"{key}: some files stay off the public site. Its planners see why under “Files for the public”.", err=True
        )
