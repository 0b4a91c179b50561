"""`saanphaen imports`: lists the imports of every kind, and undoes one."""

from __future__ import annotations

from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import print_as_json, print_line, print_table

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork
    from saanphaen.workflows.imports.models import StoredImport
    from saanphaen.workflows.organization.approvals.undo import UndoImport

_json_option = click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")


@click.group("imports")
def command() -> None:
    """List and undo imported files.

    Imports from pages and from commands are kept for 30 days.
    """


@command.command("list")
@click.option("--limit", type=click.IntRange(1, 10_000), default=50, show_default=True, help="How many to list.")
@_json_option
@language_option
def list_(*, limit: int, as_json: bool, language: str | None) -> None:
    """List imports and their IDs, newest first."""
    from flask_babel import gettext as _

    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.core.text.formatting import date_time
    from saanphaen.workflows.administration.import_history import applied_imports

    with open_installation() as engine, engine.reading() as read:
        imports = applied_imports(read.session, limit=limit)
    if as_json:
        print_as_json([entry._asdict() | {"at": entry.at.isoformat()} for entry in imports])
        return
    with use_language(language):
        states = {"applied": _("imported"), "undone": _("import withdrawn")}
        rows = [
            (entry.id, entry.kind, entry.target, entry.name, date_time(entry.at), states[entry.state])
            for entry in imports
        ]
        print_table("", ["ID", _("Kind"), _("Imported into"), _("File"), _("Time"), _("State")], rows)


@command.command()
@click.argument("import_id", metavar="ID", type=click.IntRange(1, 2**63 - 1))
@click.option("--dry-run", is_flag=True, help="Check whether it can be undone, without saving anything.")
@_json_option
@language_option
def undo(*, import_id: int, dry_run: bool, as_json: bool, language: str | None) -> None:
    """Undo all of an import.

    If later work depends on the import, the command names it, changes nothing and exits with status 1. It also names
    the public releases and other entries that go with the import, so try `--dry-run` first. Like the import commands,
    it needs no second person. It records your system account.
    """
    from flask_babel import gettext as _

    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.core.error_pages.field_errors import specific_error_message
    from saanphaen.workflows.core.errors import DomainError
    from saanphaen.workflows.imports.undo import ImportInUse

    with use_language(language), open_installation() as engine:
        try:
            count, dependents = _undo(engine, import_id, dry_run=dry_run)
        except DomainError as error:
            if as_json:
                dependencies = (
                    [dependency._asdict() for dependency in error.dependencies]
                    if isinstance(error, ImportInUse)
                    else []
                )
                print_as_json({"id": import_id, "done": False, "code": error.code, "dependencies": dependencies})
            raise click.ClickException(specific_error_message(error) or error.message) from error
        if as_json:
            print_as_json({"id": import_id, "done": not dry_run, "changes": count, "dependents": dependents})
        else:
            print_line(_("Changes to withdraw: %(count)s", count=f"{count:,}"))
            for sentence in dependents:
                print_line(sentence)
            print_line(_("Nothing has been changed.") if dry_run else _("The import is withdrawn."))


def _undo(engine: ProcessEngine, import_id: int, *, dry_run: bool) -> tuple[int, list[str]]:
    """Undo an import as the operator. Return the number of changes, and what goes with them."""
    from saanphaen.web.cli.context import read_settings
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.web.organization.accounts.address_changes import StoredAccounts
    from saanphaen.web.organization.accounts.invites.link_emails import has_mail
    from saanphaen.workflows.deadlines.holidays.undo import UndoHolidayImport
    from saanphaen.workflows.imports.models import StoredImport
    from saanphaen.workflows.install import recalculation_job
    from saanphaen.workflows.organization.approvals.changes import submit
    from saanphaen.workflows.organization.approvals.undo import undo_command
    from saanphaen.workflows.organization.staffing.accounts import connect_accounts

    connect_accounts(engine, StoredAccounts(read_settings(needs_secret_key=has_mail(read_settings()))))
    with engine.trying() as test_run:
        stored = test_run.session.get(StoredImport, import_id)
        if stored is None:
            raise click.ClickException(f"Expected an ID from `saanphaen imports list`, but got {import_id}.")
        change = undo_command(stored, operator=operator_name())
        change.check(test_run)
        count = len(change.differences(test_run))
        dependents = _try_undo(test_run, stored, change)
    if not dry_run:
        with engine.unit_of_work() as uow:
            submit(uow, change)
        # Removing holidays queues a recalculation of due dates. Run all its batches now.
        has_more = isinstance(change, UndoHolidayImport)
        while has_more:
            with engine.unit_of_work() as uow:
                has_more = bool(recalculation_job().run(uow))
    return count, dependents


def _try_undo(test_run: UnitOfWork, stored: StoredImport, change: UndoImport) -> list[str]:
    """Return a sentence about each other entry that an undo withdraws or changes, as its page does."""
    from saanphaen.web.budget.monitoring.progress_sheet.views import SheetImporter
    from saanphaen.web.budget.statements.importer import BudgetImporter
    from saanphaen.web.data.imports.importer import DataImporter

    importers = (known for known in (BudgetImporter, DataImporter, SheetImporter) if known.kind == stored.kind)
    if (importer := next(importers, None)) is None:
        return []
    before = importer.undo_dependents(test_run.session, stored)
    change.apply(test_run)
    remaining = importer.undo_dependents(test_run.session, stored)
    return [sentence for key, sentence in before.items() if key not in remaining]
