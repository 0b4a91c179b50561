"""`saanphaen content`: import, show, compare and export the content of plans.

An edition is a numbered version of a plan, which is sealed (frozen) when it is submitted. A proposal lists what an
import changes. A manuscript is a document that is ready to be rendered.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.importing.choice_options import choice_options, heading_option
from saanphaen.web.cli.language import language_option, use_language

if TYPE_CHECKING:
    from saanphaen.workflows.imports.readers.interpretation.choices import Choices
    from saanphaen.workflows.imports.store import ParsedFile
    from saanphaen.workflows.plans.content.imports.chapters import TextProposal
    from saanphaen.workflows.plans.content.imports.preview import ListImportProposal
    from saanphaen.workflows.plans.content.queries import EditionContent
    from saanphaen.workflows.plans.documents.errors import NotPrinted
    from saanphaen.workflows.plans.documents.print_records import PrintSource


def _validate_plan_key(_context: click.Context, _parameter: click.Parameter, key: str) -> str:
    if not key.isprintable():
        raise click.BadParameter(f"Expected the key of a plan, CYCLE/UNIT, but got {key!a}.")
    return key


def _parse_edition(context: click.Context, parameter: click.Parameter, text: str) -> tuple[str, int | None]:
    """Parse CYCLE/UNIT[@EDITION] into a plan key and an optional edition number."""
    key, separator, number = _validate_plan_key(context, parameter, text).partition("@")
    if separator and not re.fullmatch("[1-9][0-9]{0,5}", number):
        raise click.BadParameter(f"Expected CYCLE/UNIT or CYCLE/UNIT@EDITION, but got {text!r}.")
    return key, int(number) if separator else None


def _parse_answers(_context: click.Context, _parameter: click.Parameter, texts: Sequence[str]) -> dict[str, str]:
    answers = {}
    for text in texts:
        key, _equals, value = text.rpartition("=")
        if not (key and value):
            raise click.BadParameter(
                f"Expected KEY=ANSWER as the question prints it, but got {text!r}. [invalid_choice]"
            )
        answers[key] = value
    return answers


_plan_argument = click.argument("plan", callback=_validate_plan_key)
_edition_option = click.option(
    "--edition",
    type=click.IntRange(1, 1_000_000),
    metavar="N",
    help="The edition (numbered version) of the plan. Default: the newest.",
)
_json_option = click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")


@click.group("content")
def command() -> None:
    """Import, export and compare the content of plans.

    Content means a plan's chapters, projects and indicators. Identify a plan by the key in its URL, CYCLE/UNIT, for
    example FY2571-NEW/TH-50.
    """


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--plan",
    required=True,
    metavar="KEY",
    callback=_validate_plan_key,
    help="The plan whose draft receives the content, as CYCLE/UNIT.",
)
@click.option(
    "--kind",
    type=click.Choice(["projects", "indicators", "text"]),
    help="What the file contains. Default: detect it from the file.",
)
@click.option("--dry-run", is_flag=True, help="Show what would change, without saving anything.")
@click.option(
    "--confirm",
    multiple=True,
    metavar="CODE",
    help="Accept the guess that an earlier run reported under CODE, or `all` guesses.",
)
@click.option(
    "--same",
    multiple=True,
    metavar="N=ID",
    callback=_parse_answers,
    help="Row or heading N is the item ID of the plan. N=new adds it, and all=new adds all the others.",
)
@click.option(
    "--keep",
    multiple=True,
    metavar="CODE=VERSION",
    callback=_parse_answers,
    help="Which version stays of the conflicting row or paragraph CODE: plan or file, or both for a paragraph.",
)
@choice_options
@heading_option
@_json_option
@language_option
def import_(
    *,
    file: Path,
    plan: str,
    kind: str | None,
    dry_run: bool,
    confirm: tuple[str, ...],
    same: Mapping[str, str],
    keep: Mapping[str, str],
    as_json: bool,
    language: str | None,
    choices: Choices,
    levels: dict[int, int],
) -> None:
    """Import projects, indicators or text into a plan.

    FILE is a list of projects or indicators, a workbook exported from Saanphaen, or a Word document. Its items are
    matched with those already in the plan. Items missing from the file, and text that users typed, are kept. A name
    that only resembles a known name is left as written unless you accept the match with --confirm.

    If a new item resembles one that the file lacks, nothing is imported until --same says whether they are the same.
    Likewise, --keep decides about a paragraph that has changed in both the plan and the document. With
    --keep N=file, row N of a list overwrites what was changed in the plan. If the level of a heading is in doubt,
    nothing is imported until --heading gives it.

    If part of the file cannot be imported, the rest is imported and the exit status is 1.
    """
    from saanphaen.web.cli.importing import content_pairs
    from saanphaen.web.cli.importing.common import report_unreadable, unanswered_error
    from saanphaen.web.cli.importing.content_reports import print_list_import, print_text_import
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file
    from saanphaen.workflows.imports.readers.kinds.word_documents.reader import is_document

    with use_language(language), report_unreadable(file):
        content = load_file(file)
        proposal: ListImportProposal | TextProposal
        if kind == "text" or (kind is None and is_document(content, file.name)):
            proposal = _import_text(content, file, plan, levels, same=same, keep=keep, dry_run=dry_run)
            questions = list(content_pairs.chapter_questions(proposal))
            is_open = bool(questions or proposal.text.questions)
            print_text_import(plan, proposal, questions, is_applied=not (dry_run or is_open), as_json=as_json)
        else:
            parsed = _read_list(content, plan, kind, choices, dry_run=dry_run, as_json=as_json)
            proposal = _import_list(parsed, file, plan, confirm=confirm, same=same, keep=keep, dry_run=dry_run)
            questions = list(content_pairs.project_questions(proposal))
            is_open = bool(questions)
            print_list_import(proposal, parsed, questions, is_applied=not (dry_run or is_open), as_json=as_json)
            content_pairs.print_questions(list(content_pairs.overwrite_offers(proposal, keep)))
        content_pairs.print_questions(questions)
        if is_open and not dry_run:
            raise unanswered_error()
    click.get_current_context().exit(0 if proposal.is_whole else 1)


@command.command()
@_plan_argument
@_edition_option
@_json_option
@language_option
def show(*, plan: str, edition: int | None, as_json: bool, language: str | None) -> None:
    """Show a plan's content and check results.

    A submitted edition is shown as it was submitted. A draft is shown in its current state.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.content_reports import print_edition
    from saanphaen.workflows.plans.content.checks.blocking_rules import open_findings
    from saanphaen.workflows.plans.content.queries import edition_content
    from saanphaen.workflows.plans.registration.queries import find_registered

    with open_installation() as engine, engine.reading() as read:
        loaded_edition = edition_content(read, plan, edition)
        registered = find_registered(read.session, plan)
        findings = open_findings(read, loaded_edition)
    with use_language(language):
        print_edition(loaded_edition, findings, as_json=as_json, registered=registered)


@command.command()
@click.argument("old", callback=_parse_edition)
@click.argument("new", callback=_parse_edition)
@_json_option
@language_option
def diff(*, old: tuple[str, int | None], new: tuple[str, int | None], as_json: bool, language: str | None) -> None:
    """Show the differences between two plan editions.

    Write each edition as CYCLE/UNIT@NUMBER. Omit @NUMBER for the newest edition.
    """
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.cli.importing.content_differences import print_differences
    from saanphaen.workflows.plans.content.queries import edition_content

    with open_installation() as engine, engine.reading() as read:
        editions = edition_content(read, *old), edition_content(read, *new)
    with use_language(language):
        print_differences(*editions, read_settings(), as_json=as_json)


@command.command()
@_plan_argument
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.option(
    "--format",
    "form",
    required=True,
    type=click.Choice(["json", "xlsx", "docx", "pdf", "form-xlsx", "form-pdf", "book-pdf", "book-docx"]),
    help="The output format.",
)
@_edition_option
def export(*, plan: str, file: Path, form: str, edition: int | None) -> None:
    """Export one edition of a plan.

    The format json is the edition's content file. The format xlsx lists its projects and indicators, and can be
    imported again.

    The formats pdf and docx contain the official forms จ.1 (project list) and จ.1-1 (project briefs). The formats
    form-xlsx and form-pdf contain only the project list, and book-pdf and book-docx the complete plan book. A document
    that was already generated for the edition is reused; otherwise it is generated now.
    """
    from saanphaen.web.plans.projects.importing.exports import as_sheets
    from saanphaen.workflows.core.spreadsheets import as_workbook
    from saanphaen.workflows.plans.content.imports.workbook import build_export_sheets

    if form.startswith("book-"):
        file.write_bytes(_export_book(plan, edition, form))
        return
    if form not in {"json", "xlsx"}:
        file.write_bytes(_export_forms(plan, edition, "xlsx" if form == "form-xlsx" else form))
        return
    loaded_edition = _load_edition(plan, edition)
    if form == "json":
        file.write_bytes(loaded_edition.file)
    else:
        file.write_bytes(as_workbook(as_sheets(build_export_sheets(loaded_edition.content))))


@command.command("carry-over")
@_plan_argument
@language_option
def carry_over(*, plan: str, language: str | None) -> None:
    """Copy the previous plan into an empty plan.

    The content comes from the plan that the same province or cluster announced most recently.
    """
    from flask_babel import gettext as _

    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.output import print_line
    from saanphaen.workflows.plans.content.new_plan import copying

    with open_installation() as engine, engine.unit_of_work() as uow:
        count = copying.carry_over(uow, plan)
    with use_language(language):
        print_line(_("Parts that were copied from the last plan: %(count)s", count=count))


@command.command()
@language_option
def reindex(*, language: str | None) -> None:
    """Rebuild the index for project search and the map.

    The index is built from the sealed (submitted, read-only) editions of all plans.
    """
    from flask_babel import gettext as _

    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.output import print_line
    from saanphaen.workflows.plans.content.projects.project_index import rebuild

    with open_installation() as engine, engine.unit_of_work() as uow:
        count, broken = rebuild(uow.session)
    with use_language(language):
        print_line(_("Searchable projects in frozen editions: %(count)s", count=count))
    if broken:
        raise click.ClickException(f"Expected what was frozen, but these differ; restore a backup: {' '.join(broken)}")


def _load_edition(plan: str, edition: int | None) -> EditionContent:
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.plans.content.queries import edition_content

    with open_installation() as engine, engine.reading() as read:
        return edition_content(read, plan, edition)


def _export_forms(plan: str, edition: int | None, file_format: str) -> bytes:
    """Return the stored document with the edition's official forms, or render it if there is none."""
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.workflows.plans.content.queries import content_file
    from saanphaen.workflows.plans.documents.forms import Format
    from saanphaen.workflows.plans.documents.print_records import PrintSource
    from saanphaen.workflows.plans.documents.queries import stored_document_or_manuscript

    with open_installation() as engine, engine.reading() as read:
        file = content_file(read, plan, edition)[1]
        site = read_settings().printed_site_url
        source = PrintSource.of_content(read.session, file)
        document = stored_document_or_manuscript(read.session, file, Format(file_format), site=site, now=read.now)
    if isinstance(document, bytes):
        return document
    return _recorded(document.print(Format(file_format), _report_render_error)[0], source)


def _export_book(plan: str, edition: int | None, file_format: str) -> bytes:
    """Return the edition's stored plan book, or render it if there is none."""
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.core.composition import file_store
    from saanphaen.workflows.plans.content.queries import content_file
    from saanphaen.workflows.plans.documents.book_jobs import book_manuscript, read_stored_book
    from saanphaen.workflows.plans.documents.forms import BookFormat
    from saanphaen.workflows.plans.documents.print_records import PrintSource

    with open_installation() as engine, engine.reading() as read:
        file = content_file(read, plan, edition)[1]
        site = read_settings().printed_site_url
        source = PrintSource.of_content(read.session, file)
        manuscript = book_manuscript(read.session, file, site=site, now=read.now)
        stored_book = read_stored_book(read.session, file, BookFormat(file_format)) if manuscript.imprint.code else None
    if stored_book:
        return stored_book
    books = manuscript.print_book(_report_render_error, files=file_store(read_settings()))[0]
    return _recorded(books[BookFormat(file_format)], source)


def _recorded(body: bytes, source: PrintSource) -> bytes:
    """Keep the hash of a file that was printed now, so that `/check` recognises it."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.plans.documents.print_records import record_print

    with open_installation() as engine, engine.unit_of_work() as uow:
        record_print(uow.session, body, source, uow.now)
    return body


def _report_render_error(version: str, error: NotPrinted) -> None:
    click.echo(f"{version}: {error.message}" if version else error.message, err=True)


def _import_text(
    content: bytes,
    file: Path,
    plan: str,
    levels: dict[int, int],
    *,
    same: Mapping[str, str],
    keep: Mapping[str, str],
    dry_run: bool,
) -> TextProposal:
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.cli.importing.common import begin_import
    from saanphaen.web.cli.importing.content_pairs import require_same_chapters, text_choices
    from saanphaen.web.core.composition import file_store
    from saanphaen.web.core.text.imports.word_documents import describe_unreadable_document
    from saanphaen.web.plans.projects.importing.store import PreparedText, apply_text, store_images
    from saanphaen.workflows.imports.models import ImportKind
    from saanphaen.workflows.imports.preparation import require_unchanged, until_current
    from saanphaen.workflows.imports.readers.errors import FileUnreadable
    from saanphaen.workflows.imports.readers.kinds.word_documents.outline import with_levels
    from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
    from saanphaen.workflows.imports.store import ParsedFile
    from saanphaen.workflows.plans.content.imports.applying import import_target_version, preview_text
    from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan

    try:
        text = with_levels(read_text(content), levels)
    except FileUnreadable as error:
        raise click.ClickException(" ".join(describe_unreadable_document(error, file.name))) from error
    choices = text_choices(text, same, keep)

    def attempt() -> TextProposal:
        with engine.reading() as read:
            version = import_target_version(read, plan)
            proposal = preview_text(read, plan, text, choices)
        require_same_chapters(proposal)
        if dry_run or text.questions or proposal.open_pairs or proposal.open_conflicts:
            return proposal
        prepared = PreparedText.of(proposal)
        with engine.unit_of_work() as uow:
            document = get_writable_plan(uow, plan, lock=True)
            require_unchanged(version, import_target_version(uow, plan))
            stored = begin_import(uow, ImportKind.TEXT, str(document.id), file, ParsedFile())
            if text.images and (kept := store_images(uow, file_store(read_settings()), plan, text)) is not text:
                prepared = PreparedText.of(preview_text(uow, plan, kept, choices))  # without the refused images
            apply_text(uow, stored, plan, prepared)
            if prepared.proposal.changes:
                uow.session.add(stored)
        return prepared.proposal

    with open_installation() as engine:
        return until_current(attempt)


def _read_list(
    content: bytes, plan: str, kind: str | None, choices: Choices, *, dry_run: bool, as_json: bool
) -> ParsedFile:
    """Read a list and print its account. Only a dry run continues if a question about the file is open."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.common import read_rows, unanswered_error
    from saanphaen.web.cli.importing.content_reports import print_account, print_stopped_import
    from saanphaen.web.plans.projects.importing.store import ListReader
    from saanphaen.workflows.imports.readers.formats.format_detection import open_file
    from saanphaen.workflows.imports.readers.interpretation.choices import reads_hidden
    from saanphaen.workflows.plans.content.imports.applying import frame_for_list

    with open_installation() as engine, engine.reading() as read:
        # The frame holds the plan's unit and years, against which the list is read.
        frame = frame_for_list(read, plan)
        opened = open_file(content, with_hidden=reads_hidden(choices))
        parsed = read_rows(read.session, ListReader(frame, kind), opened, choices, office=frame.unit, dry_run=True)
    if not as_json:
        print_account(parsed)
    if parsed.interpretation.questions and not dry_run:
        if as_json:
            print_stopped_import(plan, parsed)
        raise unanswered_error()
    return parsed


def _import_list(
    parsed: ParsedFile,
    file: Path,
    plan: str,
    *,
    confirm: tuple[str, ...],
    same: Mapping[str, str],
    keep: Mapping[str, str],
    dry_run: bool,
) -> ListImportProposal:
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.common import begin_import
    from saanphaen.web.cli.importing.content_pairs import require_same_projects, rows_to_overwrite, with_same_projects
    from saanphaen.web.plans.projects.importing.store import apply_list, load_list, prepare_list
    from saanphaen.workflows.imports.models import ImportKind
    from saanphaen.workflows.imports.preparation import require_unchanged, until_current
    from saanphaen.workflows.plans.content.imports.applying import import_target_version, preview_list_import
    from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan

    listed = with_same_projects(load_list(parsed.content), same)
    overriding = rows_to_overwrite(listed, keep)

    def attempt() -> ListImportProposal:
        with engine.reading() as read:
            version = import_target_version(read, plan)
            confirmed = confirm
            if "all" in confirm:
                confirmed = tuple(guess.key for guess, _lines in preview_list_import(read, plan, listed).guesses())
            answered = replace(listed, confirmed=confirmed, answers=parsed.choices)
            prepared = prepare_list(read, plan, answered, overriding=overriding)
        proposal = prepared.proposal
        require_same_projects(proposal, same)
        if dry_run or proposal.has_open_question or not (proposal.items or proposal.removed):
            return proposal
        with engine.unit_of_work() as uow:
            document = get_writable_plan(uow, plan, lock=True)
            require_unchanged(version, import_target_version(uow, plan))
            stored = begin_import(uow, ImportKind.CONTENT, str(document.id), file, parsed)
            apply_list(uow, stored, plan, prepared)
            uow.session.add(stored)
        return proposal

    with open_installation() as engine:
        return until_current(attempt)
