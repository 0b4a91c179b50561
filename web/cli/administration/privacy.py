"""`saanphaen privacy`: export or anonymise one person's data, and purge expired data."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.output import print_line, print_table, progress

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.web.administration.privacy.anonymisation import AnonymisationPreview
    from saanphaen.web.administration.privacy.mentions import Question
    from saanphaen.web.administration.privacy.person import DataSubject

_also_option = click.option(
    "--also", multiple=True, metavar="NAME", help="Another spelling of the person's name. May be repeated."
)
_named_option = click.option(
    "--named", is_flag=True, help="Treat PERSON as a name that appears in plans, instead of the id of a staff member."
)
_person_argument = click.argument("person")


@click.group("privacy")
def command() -> None:
    """Export, anonymise and delete personal data.

    These commands support Thailand's Personal Data Protection Act (PDPA). See docs/administration/privacy.md.
    """


@command.command()
@_person_argument
@_named_option
@_also_option
@click.option("--out", type=click.Path(dir_okay=False, path_type=Path), required=True, help="The JSON file to write.")
@click.option("--reason", default="", help="Who requested the export and when, for the log of such requests.")
def export(*, person: str, named: bool, also: tuple[str, ...], out: Path, reason: str) -> None:
    """Export all data about one person.

    PERSON is the person's id in the staff register. The output file is readable only by you. The command asks
    about each passage that could be somebody else's.
    """
    import os

    from saanphaen.web.administration.privacy.anonymisation import record_privacy_action
    from saanphaen.web.administration.privacy.exports import counts
    from saanphaen.web.administration.privacy.exports import export as export_chunks
    from saanphaen.web.administration.privacy.mentions import find_mentions
    from saanphaen.web.cli.context import open_installation

    find = _subject_finder(person, also, named=named)
    with open_installation() as engine:
        with engine.reading() as read:
            subject = find(read.session)
            mentions = find_mentions(read, subject)
        answers = _ask(mentions.questions(for_erasure=False))
        with engine.unit_of_work() as uow:
            row_counts = counts(uow.session, subject)
            record_privacy_action(uow, "export", subject, reason=reason, counts=row_counts)
        with progress("Exporting") as report_progress, engine.reading() as read:
            descriptor = os.open(out, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
            with os.fdopen(descriptor, "w", encoding="utf-8") as file:
                for chunk in export_chunks(
                    read.session, subject, read.now, mentions=mentions, answers=answers, progress=report_progress
                ):
                    file.write(chunk)
    total_rows = sum(row_counts.values())
    print_line(f"{out}: {total_rows} rows of the person in {len(row_counts)} tables, and the texts that name them.")


@command.command()
@_person_argument
@_named_option
@_also_option
@click.option(
    "--reason",
    required=True,
    help="The reason. It stays in the audit log permanently, so do not include the person's name.",
)
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
def anonymise(*, person: str, named: bool, also: tuple[str, ...], reason: str, yes: bool) -> None:
    """Remove a person's identity from the stored data.

    The command first shows what it will remove and what the law requires it to keep. The audit log still verifies
    afterwards. It asks about each passage that could be somebody else's, even with --yes. A person with a present or
    future position, or with open tasks, cannot be anonymised.
    """
    from saanphaen.web.administration.privacy.anonymisation import anonymise as anonymise_subject
    from saanphaen.web.administration.privacy.anonymisation import preview
    from saanphaen.web.administration.privacy.index_cleanup import clean_after_erasure
    from saanphaen.web.administration.privacy.restore_copies import delete_restore_copies
    from saanphaen.web.cli.context import open_installation

    find = _subject_finder(person, also, named=named)
    with open_installation() as engine:
        with engine.reading() as read:
            impact = preview(read, find(read.session))
        _print_preview(impact)
        answers = _ask(impact.mentions.questions(for_erasure=True)) if impact.is_possible else {}
        if not yes:
            click.confirm("Take the person out? This cannot be undone", abort=True)
        with progress("Taking out") as report_progress, engine.unit_of_work() as uow:
            result = anonymise_subject(uow, find(uow.session), reason=reason, answers=answers, progress=report_progress)
        delete_restore_copies(engine)
        clean_after_erasure(engine)
    print_line(f"Done: the name gave way to {result.reference} in {sum(result.counts.values())} rows.")


@command.command()
@click.option("--apply", is_flag=True, help="Delete the listed data. Without this option nothing is changed.")
def sweep(*, apply: bool) -> None:
    """List or delete expired data and unused files.

    The SAANPHAEN_KEEP_* settings define when data expires. A file is unused if no plan refers to it.

    While deleting is paused, as after a jump of the clock, the command deletes nothing and exits with status 1.
    """
    from saanphaen.web.administration.operations.deletion_guard import ensure_may_delete
    from saanphaen.web.administration.privacy import retention
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.core.composition import file_store

    settings = read_settings()
    store = file_store(settings)
    with open_installation() as engine:
        with progress("Sweeping") as report_progress:
            expired = (
                retention.purge_expired(engine, settings, store, progress=report_progress)
                if apply
                else retention.count_expired(engine, settings, store)
            )
        print_table(
            "",
            ("what", "removed" if apply else "over its time"),
            [(category.kind, category.count) for category in expired],
            right=("removed", "over its time"),
        )
        if not apply:  # The list comes first, because it shows what the end of a pause would delete.
            ensure_may_delete(engine, settings.data_dir, is_demo=settings.demo)
    if not apply and any(category.count for category in expired):
        print_line("Nothing was removed: saanphaen privacy sweep --apply does it; the worker does it once a day.")


@command.command()
def inventory() -> None:
    """List the kinds of personal data that are stored.

    The output is a Markdown table with the purpose and retention period of each kind.
    """
    from saanphaen.web.administration.privacy.inventory_page import as_markdown

    print_line(as_markdown())


def _subject_finder(person: str, also: tuple[str, ...], *, named: bool) -> Callable[[Session], DataSubject]:
    """Return a function that finds the data subject, by name if `named` is set and otherwise by ID."""
    from saanphaen.web.administration.privacy.person import find_subject, named_subject

    if named:
        return lambda _session: named_subject(person, other_names=also)
    return lambda session: find_subject(session, person, other_names=also)


def _print_preview(impact: AnonymisationPreview) -> None:
    """Print what anonymisation would do to the person's rows in each table (`shares`)."""
    rows = [
        (share.table, share.rows, "stays by law" if share in impact.rows_kept_by_law else share.treatment)
        for share in impact.affected_rows
    ]
    print_table("", ("table", "rows", "what becomes of them"), rows, right=("rows",))
    if impact.subject.names:
        print_line(f"Names looked for: {'; '.join(impact.subject.names + impact.subject.addresses)}")
    for cell in impact.kept_records:
        print_line(f"Keeps the name: {cell.description.table} {cell.record}, in {cell.column}")
    for name in impact.kept_files:
        print_line(f"Submitted file that stays unchanged: {name}")
    for name in impact.restore_copies:
        print_line(f"Copy from a restore that will be deleted: {name}")


def _ask(questions: Sequence[Question]) -> dict[str, bool]:
    """Ask for each doubtful passage whether it is about the person."""
    answers = {}
    for question in questions:
        passage = question.passage
        print_line(f"{question.cell.description.table} {question.cell.record}: {question.neighbours}")
        print_line(f"  {passage.before}>>{passage.text}<<{passage.after}")
        if passage.others:
            print_line(f"  It could also be: {'; '.join(passage.others)}")
        answers[passage.key] = click.confirm("Is this the person?", default=None)
    return answers
