"""`saanphaen data`: imports statistical tables into a province's catalogue, and exports its values.

A jump is a value that differs more than tenfold from a stored one, which suggests a wrong unit.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.importing.choice_options import choice_options_without
from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import progress

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine
    from saanphaen.web.cli.importing.data_reports import FileReport
    from saanphaen.workflows.data.imports.reading import DataReader
    from saanphaen.workflows.imports.readers.interpretation.choices import Choices

_json_option = click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")


def _parse_area(_context: click.Context, _option: click.Parameter, text: str | None) -> str:
    from saanphaen.workflows.core.places.area_names import PROVINCE
    from saanphaen.workflows.imports.readers.kinds.statistics.locations import locate, locate_code

    if text is None:
        return ""
    location = locate(text, (PROVINCE,), ())
    if code := locate_code(text.strip().upper()).area:
        return code
    if location.is_certain and location.area:
        return location.area
    raise click.BadParameter(f"Expected a code such as TH, TH-52 or 5201, but got '{text}'. [data_area_unknown]")


def _parse_catalogue(context: click.Context, option: click.Parameter, text: str | None) -> str:
    from saanphaen.workflows.data.permissions import is_catalogue

    with suppress(click.BadParameter):
        code = _parse_area(context, option, text)
        if not code or is_catalogue(code):
            return code
    raise click.BadParameter(f"Expected a province or cluster such as TH-52, but got '{text}'. [data_area_unknown]")


@click.group("data")
def command() -> None:
    """Import and export the statistics of a province."""


@command.command("import")
@click.argument(
    "files", metavar="FILE...", nargs=-1, required=True, type=click.Path(exists=True, dir_okay=False, path_type=Path)
)
@click.option(
    "--province", required=True, metavar="CODE", callback=_parse_catalogue, help="The importing province or cluster."
)
@click.option("--source", default="", help="The publisher. Default: the file's source column or note, or its name.")
@click.option("--measure", default="", metavar="NAME", help="The name of the measure in a table that has only one.")
@click.option("--unit", default="", help="The unit of the values that state none.")
@click.option("--accept-jumps", is_flag=True, help="Confirm values that differ more than tenfold from stored ones.")
@click.option("--dry-run", is_flag=True, help="Print the changes, without saving anything.")
@_json_option
@language_option
@choice_options_without("record_start", "money_unit")
def import_(
    *,
    files: tuple[Path, ...],
    province: str,
    accept_jumps: bool,
    dry_run: bool,
    as_json: bool,
    language: str | None,
    choices: Choices,
    **texts: str,
) -> None:
    """Import statistical tables.

    Importing a table again changes nothing, and a revised figure becomes a new version. Each file is a separate
    import. The exit status is 1 if a file was not imported or has unreadable cells.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.data_reports import print_json, print_report
    from saanphaen.workflows.core.thai import tidy
    from saanphaen.workflows.data.imports.reading import DataOptions, DataReader

    reader = DataReader(province, DataOptions.of({name: tidy(text) for name, text in texts.items()}))
    reports = []
    with use_language(language), open_installation() as engine:
        for file in files:
            report = _import_file(engine, file, reader, choices, confirmed=accept_jumps, dry_run=dry_run)
            reports.append(report)
            if not as_json:
                print_report(report)
            if report.error:
                click.echo(f"Error: {file.name}: {report.error} [{report.code}]", err=True)
            elif as_json and report.has_failed:
                print_report(report, err=True)
        if as_json:
            print_json(province, reports)
    click.get_current_context().exit(int(any(report.has_failed for report in reports)))


def _import_file(
    engine: ProcessEngine, file: Path, reader: DataReader, choices: Choices, *, confirmed: bool, dry_run: bool
) -> FileReport:
    """Import one file. A dry run, an open question or an unconfirmed jump only compares it with stored values."""
    from flask_babel import gettext as _

    from saanphaen.web.cli.importing.common import begin_import, read_rows
    from saanphaen.web.cli.importing.data_reports import FileReport, failure_report
    from saanphaen.workflows.core.errors import DomainError
    from saanphaen.workflows.data.errors import UnconfirmedJump
    from saanphaen.workflows.data.imports.applying import apply_import, compare, prepare_import
    from saanphaen.workflows.data.imports.table import DataTable
    from saanphaen.workflows.imports.errors import QuestionsOpen, require_answered
    from saanphaen.workflows.imports.models import ImportKind
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file, open_file
    from saanphaen.workflows.imports.readers.interpretation.choices import reads_hidden

    report = FileReport(file.name)
    try:
        with engine.reading() as read:
            parsed = read_rows(
                read.session,
                reader,
                open_file(load_file(file), with_hidden=reads_hidden(choices)),
                choices,
                dry_run=True,
            )
        try:
            require_answered(parsed.interpretation)
            if not dry_run:
                with engine.reading() as read:
                    table = DataTable.load(parsed.content)
                    prepared = prepare_import(read.session, reader.catalogue, file.name, table, now=read.now)
                encoded = replace(parsed, source=None).with_json()  # A command does not store the cells.
                with progress(_("Saving …")) as report_progress, engine.unit_of_work() as uow:
                    stored = begin_import(uow, ImportKind.DATA, reader.catalogue, file, encoded)
                    applied = apply_import(uow, stored, prepared, confirmed=confirmed, progress=report_progress)
                    if applied.has_changes:
                        uow.session.add(stored)
                        uow.session.flush()
                    return FileReport(
                        file.name, applied, is_done=True, import_id=stored.id, interpretation=parsed.interpretation
                    )
        except (QuestionsOpen, UnconfirmedJump) as error:
            report = failure_report(file.name, error)
        with engine.reading() as read:
            comparison = compare(read.session, reader.catalogue, file.name, parsed.content, now=read.now)
    except DomainError as error:
        return failure_report(file.name, error)
    return report._replace(comparison=comparison, interpretation=parsed.interpretation)


@command.command()
@click.option(
    "--area", metavar="CODE", callback=_parse_area, help="An area such as TH, TH-52 or 5201. Default: all areas."
)
@click.option("--with-districts", is_flag=True, help="Include the districts, tambons and places within the area.")
@click.option(
    "--province", metavar="CODE", callback=_parse_catalogue, help="Read only this province's or cluster's catalogue."
)
@_json_option
def export(*, area: str, with_districts: bool, province: str, as_json: bool) -> None:
    """Print the current values as CSV, which can be imported again."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.data_reports import print_export
    from saanphaen.workflows.data.imports.exporting import exported_rows

    with open_installation() as engine, engine.reading() as read:
        rows = exported_rows(read.session, area=area, catalogue=province, include_subareas=with_districts)
        print_export(area, rows, as_json=as_json)
