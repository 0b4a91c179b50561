"""`saanphaen content`: what stands inside a plan: take lists and text in, show it, write it out."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import click

from web.cli.language import language_option, speaking

if TYPE_CHECKING:
    from workflows.content.imports.chapters import TextProposal
    from workflows.content.imports.proposal import Proposal
    from workflows.content.queries import EditionContent
    from workflows.papers.errors import NotPrinted


def _plan_key(_context: click.Context, _parameter: click.Parameter, key: str) -> str:
    if not key.isprintable():
        raise click.BadParameter(f"Expected the key of a plan, CYCLE/UNIT, but got {key!a}.")
    return key


def _side(context: click.Context, parameter: click.Parameter, text: str) -> tuple[str, int | None]:
    key, sign, number = _plan_key(context, parameter, text).partition("@")
    if sign and not re.fullmatch("[1-9][0-9]{0,5}", number):
        raise click.BadParameter(f"Expected CYCLE/UNIT or CYCLE/UNIT@EDITION, but got {text!r}.")
    return key, int(number) if sign else None


_plan = click.argument("plan", callback=_plan_key)
_edition = click.option("--edition", type=click.IntRange(1, 1_000_000), metavar="N", help="Default: the newest.")
_json = click.option("--json", "as_json", is_flag=True, help="For machines.")


@click.group("content")
def command() -> None:
    """The content of plans: projects, indicators and all else. A plan's key is CYCLE/UNIT, as in its address."""


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--plan", required=True, metavar="KEY", callback=_plan_key, help="Into whose working copy.")
@click.option(
    "--kind", type=click.Choice(["projects", "indicators", "text"]), help="Default: what the file looks like."
)
@click.option("--dry-run", is_flag=True, help="Only tell what would be done.")
@click.option("--confirm", multiple=True, metavar="CODE", help="Say yes to a guess that was told, or to `all`.")
@_json
@language_option
def import_(
    *, file: Path, plan: str, kind: str | None, dry_run: bool, confirm: tuple[str, ...], as_json: bool,
    language: str | None,
) -> None:  # fmt: skip
    """Take a list of projects or indicators, an exported workbook, or the text of a document of Word into a plan.

    What the plan has already is found again; what the file does not name stays, and so does what people have typed.
    A name that only resembles a known one stays as typed, unless it is confirmed.
    The exit status is 1 when some of the file was not taken; the rest is.
    """
    from web.cli.content_reports import tell_import, tell_text
    from workflows.lists.documents.reading import is_document
    from workflows.lists.sheets import LARGEST

    with speaking(language), file.open("rb") as given:
        content = given.read(LARGEST + 1)
        proposal: Proposal | TextProposal
        if kind == "text" or (kind is None and is_document(content, file.name)):
            proposal = _import_text(content, file.name, plan, dry_run=dry_run)
            tell_text(plan, proposal, done=not dry_run, as_json=as_json)
        else:
            proposal = _import(content, file.name, plan, kind, confirm, dry_run=dry_run)
            tell_import(proposal, done=not dry_run, as_json=as_json)
    click.get_current_context().exit(0 if proposal.is_whole else 1)


@command.command()
@_plan
@_edition
@_json
@language_option
def show(*, plan: str, edition: int | None, as_json: bool, language: str | None) -> None:
    """Show the content of an edition with its findings: as it was sealed, or of a draft as it stands."""
    from web.cli.content_reports import tell_edition
    from web.cli.context import opened
    from workflows.content.blocking import open_findings
    from workflows.content.queries import edition_content
    from workflows.registration.queries import find_registered

    with opened() as engine, engine.reading() as read:
        found, registered = edition_content(read, plan, edition), find_registered(read.session, plan)
        findings = open_findings(read, found)
    with speaking(language):
        tell_edition(found, findings, as_json=as_json, registered=registered)


@command.command()
@click.argument("old", callback=_side)
@click.argument("new", callback=_side)
@_json
@language_option
def diff(*, old: tuple[str, int | None], new: tuple[str, int | None], as_json: bool, language: str | None) -> None:
    """Tell what has changed from one edition to another, each as CYCLE/UNIT@EDITION; without a number, the newest."""
    from web.cli.content_differences import tell_differences
    from web.cli.context import opened, read_settings
    from workflows.content.queries import edition_content

    with opened() as engine, engine.reading() as read:
        sides = edition_content(read, *old), edition_content(read, *new)
    with speaking(language):
        tell_differences(*sides, read_settings(), as_json=as_json)


@command.command()
@_plan
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.option(
    "--format",
    "form",
    required=True,
    type=click.Choice(["json", "xlsx", "docx", "pdf", "form-xlsx", "form-pdf", "book-pdf", "book-docx"]),
)
@_edition
def export(*, plan: str, file: Path, form: str, edition: int | None) -> None:
    """Write an edition: json is its very file, xlsx its projects and indicators, which can be imported again.

    pdf and docx are the forms จ.1 and จ.1-1, form-xlsx and form-pdf are จ.1 alone, book-pdf and book-docx the plan
    book: as they were printed for the edition, else printed now.
    """
    from web.core.spreadsheet_writer import as_workbook
    from web.projects.exports import as_sheets
    from workflows.content.imports.workbook import tables_of

    if form.startswith("book-"):
        file.write_bytes(_book(plan, edition, form))
        return
    if form not in {"json", "xlsx"}:
        file.write_bytes(_paper(plan, edition, "xlsx" if form == "form-xlsx" else form))
        return
    found = _content(plan, edition)
    if form == "json":
        file.write_bytes(found.file)
    else:
        file.write_bytes(as_workbook(as_sheets(tables_of(found.content))))


@command.command("carry-over")
@_plan
@language_option
def carry_over(*, plan: str, language: str | None) -> None:
    """Begin an empty plan with the content that its unit has announced last."""
    from flask_babel import gettext as _

    from web.cli.context import opened
    from web.cli.output import say
    from workflows.content import copying

    with opened() as engine, engine.unit_of_work() as uow:
        count = copying.carry_over(uow, plan)
    with speaking(language):
        say(_("Parts that were copied from the last plan: %(count)s", count=count))


@command.command()
@language_option
def reindex(*, language: str | None) -> None:
    """Make anew, from the sealed editions, what the search over projects and the map read."""
    from flask_babel import gettext as _

    from web.cli.context import opened
    from web.cli.output import say
    from workflows.content.project_index import rebuild

    with opened() as engine, engine.unit_of_work() as uow:
        count, broken = rebuild(uow.session)
    with speaking(language):
        say(_("Projects of sealed editions that can be found: %(count)s", count=count))
    if broken:
        raise click.ClickException(f"Expected what was sealed, but these differ; restore a backup: {' '.join(broken)}")


def _content(plan: str, edition: int | None) -> EditionContent:
    from web.cli.context import opened
    from workflows.content.queries import edition_content

    with opened() as engine, engine.reading() as read:
        return edition_content(read, plan, edition)


def _paper(plan: str, edition: int | None, form: str) -> bytes:
    from web.cli.context import opened, read_settings
    from workflows.content.queries import content_file
    from workflows.papers.forms import Format
    from workflows.papers.queries import paper_or_manuscript

    with opened() as engine, engine.reading() as read:
        file, site = content_file(read, plan, edition)[1], read_settings().site_on_paper
        found = paper_or_manuscript(read.session, file, Format(form), site=site, now=read.now)
    if isinstance(found, bytes):
        return found
    return found.print(Format(form), _tell_failed)[0]


def _book(plan: str, edition: int | None, form: str) -> bytes:
    from web.cli.context import opened, read_settings
    from workflows.content.queries import content_file
    from workflows.papers.books import book_manuscript, kept_book
    from workflows.papers.forms import BookFormat

    with opened() as engine, engine.reading() as read:
        file, site = content_file(read, plan, edition)[1], read_settings().site_on_paper
        manuscript = book_manuscript(read.session, file, site=site, now=read.now)
        kept = kept_book(read.session, file, BookFormat(form)) if manuscript.imprint.code else None
    return kept or manuscript.print_book(_tell_failed)[0][BookFormat(form)]


def _tell_failed(version: str, error: NotPrinted) -> None:
    click.echo(f"{version}: {error.message}", err=True)


def _import_text(content: bytes, name: str, plan: str, *, dry_run: bool) -> TextProposal:
    from web.cli.context import opened
    from web.text.documents import refusal_words
    from workflows.content.imports.chapters import Choices
    from workflows.content.imports.taking import preview_text, take_text
    from workflows.lists.documents.reading import read_text
    from workflows.lists.errors import FileUnreadable

    try:
        text = read_text(content)
    except FileUnreadable as error:
        raise click.ClickException(" ".join(refusal_words(error, name))) from error
    with opened() as engine, engine.reading() if dry_run else engine.unit_of_work() as unit:
        return (preview_text if dry_run else take_text)(unit, plan, text, Choices())


def _import(
    content: bytes, name: str, plan: str, kind: str | None, confirm: tuple[str, ...], *, dry_run: bool
) -> Proposal:
    from web.cli.context import opened
    from web.projects.import_store import remembered
    from web.text.lists import refusal_words
    from workflows.content.imports.lines import ListKind
    from workflows.content.imports.reading import read_list
    from workflows.content.imports.taking import frame_for_list, preview, take
    from workflows.lists.errors import FileUnreadable

    with opened() as engine:
        with engine.reading() as read:
            frame = frame_for_list(read, plan)
            said = remembered(read.session, frame.unit)
        try:
            listed = read_list(content, frame, ListKind(kind) if kind else None, said)
        except FileUnreadable as error:
            raise click.ClickException(" ".join(refusal_words(error, name))) from error
        with engine.reading() if dry_run else engine.unit_of_work() as unit:
            if "all" in confirm:
                confirm = tuple(one.key for one, _lines in preview(unit, plan, listed).guesses())
            return (preview if dry_run else take)(unit, plan, replace(listed, confirmed=confirm))
