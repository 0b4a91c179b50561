"""The `saanphaen read` command, which prints what would be imported from an office's list and stores nothing.

Each reader returns the rows (`lines`), warnings about them (`findings`) and an interpretation. That records how the
file was read, such as which rows are headings, and the questions on which the reader is unsure.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from saanphaen.web.cli.importing.choice_options import choice_options, heading_option, question_lines
from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import print_as_json, print_line, print_table, to_json_number
from saanphaen.workflows.core.numbers import format_trimmed

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from saanphaen.workflows.imports.readers.errors import FileUnreadable
    from saanphaen.workflows.imports.readers.findings import ReaderFinding, RowLocation
    from saanphaen.workflows.imports.readers.interpretation.choices import Choices
    from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
    from saanphaen.workflows.imports.readers.kinds.holidays.reader import HolidayList
    from saanphaen.workflows.imports.readers.kinds.participation.opinions import OpinionLine, OpinionList
    from saanphaen.workflows.imports.readers.kinds.projects import ProjectLine, ProjectList
    from saanphaen.workflows.imports.readers.kinds.staff import StaffLine, StaffList
    from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorLine, IndicatorList
    from saanphaen.workflows.imports.readers.kinds.statistics.series import ValueCell
    from saanphaen.workflows.imports.readers.pipeline.driver import Reading


@click.group("read")
def command() -> None:
    """Preview how a list or document would be imported.

    These commands store nothing and need no database. They print warnings together with the rows. The exit status is 1
    if the file cannot be read.

    They never prompt: each question is printed with the options that answer it. To limit an option to one sheet, add
    @SHEET to its value.
    """


def _list_command(function: Callable[..., None]) -> click.Command:
    """Register a subcommand that previews one kind of list, with the shared options."""
    function = choice_options(function)
    for option in (
        language_option,
        click.option("--json", "as_json", is_flag=True, help="Print the result as JSON."),
        click.option("--province", required=True, help="The province that the list belongs to, such as TH-52."),
        click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path)),
    ):
        function = option(function)
    return command.command()(function)


@_list_command
def staff(*, file: Path, province: str, **options: Any) -> None:
    """Preview a staff list (Excel, LibreOffice, CSV or HTML)."""
    from saanphaen.workflows.imports.readers.kinds.staff import read_staff

    def read(content: bytes, choices: Choices) -> StaffList:
        return read_staff(content, province=province, name=file.name, choices=choices)

    _preview_list("staff", file, province, read=read, fields=_person_as_json, show=_show_people, **options)


@_list_command
def projects(*, file: Path, province: str, **options: Any) -> None:
    """Preview a project list with its yearly budgets."""
    from saanphaen.workflows.core.places.geography import provinces_overlapping
    from saanphaen.workflows.imports.readers.kinds.projects import read_projects

    def read(content: bytes, choices: Choices) -> ProjectList:
        return read_projects(content, province=province, members=provinces_overlapping(province), choices=choices)

    _preview_list("projects", file, province, read=read, fields=_project_as_json, show=show_projects, **options)


@_list_command
def budget(*, file: Path, province: str, **options: Any) -> None:
    """Preview the lines of a budget bill, act or allotment.

    Only the lines of one fiscal year and one province or cluster (such as NU1) are read. JSON amounts are in satang.
    """
    from saanphaen.web.cli.importing.read_budget import line_as_json, show_lines
    from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget

    def read(content: bytes, choices: Choices) -> Reading[Any]:
        return read_budget(content, province=province, choices=choices)

    _preview_list("budget", file, province, read=read, fields=line_as_json, show=show_lines, **options)


@_list_command
def progress(*, file: Path, province: str, **options: Any) -> None:
    """Preview an office's sheet of spending and progress by project.

    JSON amounts are in satang. The field `committed` is as written, and `unpaid` is its part that is not yet paid.
    """
    from saanphaen.web.cli.importing.read_progress import line_as_json, show_lines
    from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress

    def read(content: bytes, choices: Choices) -> Reading[Any]:
        return read_progress(content, province=province, choices=choices)

    _preview_list("progress", file, province, read=read, fields=line_as_json, show=show_lines, **options)


@_list_command
def indicators(*, file: Path, province: str, **options: Any) -> None:
    """Preview indicator values by area and year."""
    from saanphaen.web.core.text.imports.data_imports import example_sentence
    from saanphaen.workflows.core.places.geography import provinces_overlapping
    from saanphaen.workflows.data.imports.measure_choices import with_measure_choices
    from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
    from saanphaen.workflows.imports.readers.kinds.statistics.examples import pick_table_examples

    def read(content: bytes, choices: Choices) -> IndicatorList:
        parsed = read_indicators(content, province=province, members=provinces_overlapping(province), choices=choices)
        return with_measure_choices(parsed, choices)

    def examples(parsed: IndicatorList) -> list[Mapping[str, object]]:
        tables = pick_table_examples(parsed.lines, parsed.tables, provinces_overlapping(province))
        cells = ((example.cell, example_sentence(example)) for table in tables for example in table.examples)
        return [{"sheet": cell.sheet, "cell": cell.address, "what": sentence} for cell, sentence in cells]

    _preview_list(
        "indicators",
        file,
        province,
        read=read,
        fields=_indicator_as_json,
        show=show_indicators,
        examples=examples,
        **options,
    )


@_list_command
def opinions(*, file: Path, province: str, **options: Any) -> None:
    """Preview a list of opinions.

    Columns with people's names and personal numbers are discarded.
    """
    from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions

    def read(content: bytes, choices: Choices) -> OpinionList:
        return read_opinions(content, choices=choices)

    _preview_list("opinions", file, province, read=read, fields=_opinion_as_json, show=_show_opinions, **options)


@command.command()
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--province", help="The province of the holidays that name no area, such as TH-52.")
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@language_option
@choice_options
def holidays(*, file: Path, province: str | None, **options: Any) -> None:
    """Preview a holiday list or an iCalendar file."""
    from saanphaen.web.cli.importing.read_holidays import holiday_as_json, show_holidays
    from saanphaen.web.core.text.areas import find_area
    from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_holidays

    def read(content: bytes, choices: Choices) -> HolidayList:
        return read_holidays(content, area_of=find_area, area=province, choices=choices)

    _preview_list("holidays", file, province, read=read, fields=holiday_as_json, show=show_holidays, **options)


@command.command()
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--province", help="A province code, such as TH-52. It does not affect how the document is read.")
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@language_option
@heading_option
def documents(
    *, file: Path, province: str | None, levels: Mapping[int, int], as_json: bool, language: str | None
) -> None:
    """Preview a Word document.

    The output shows its headings, paragraphs, lists and tables, and then its outline with the positions that --heading
    takes. With --json, count the rows from 1.
    """
    from saanphaen.web.cli.importing.read_documents import show_text, text_as_json
    from saanphaen.web.core.text.imports.word_documents import describe_unreadable_document
    from saanphaen.workflows.imports.readers.errors import FileUnreadable
    from saanphaen.workflows.imports.readers.kinds.word_documents.outline import with_levels
    from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
    from saanphaen.workflows.imports.readers.sheets import MAX_FILE_BYTES

    metadata = {"kind": "documents", "province": province}
    with use_language(language), file.open("rb") as stream:
        try:
            text = with_levels(read_text(stream.read(MAX_FILE_BYTES + 1)), levels)
        except FileUnreadable as error:
            _print_unreadable(error, describe_unreadable_document(error, file.name), metadata, as_json=as_json)
            click.get_current_context().exit(1)
        if as_json:
            print_as_json({**metadata, "outcome": "read", **text_as_json(text)})
        else:
            show_text(text)


@command.command()
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--province", help="A province code, such as TH-52. All units are printed in any case.")
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON, with amounts in satang.")
@language_option
@click.option("--sheet", metavar="NAME", help="Read this sheet instead of the newest.")
@click.option("--as-of", metavar="DATE", help="The date of the figures, such as 3/7/2569 (Buddhist era).")
@click.option("--money-unit", type=click.Choice(["baht", "thousand", "million"]), help="The unit of the amounts.")
@click.option("--hidden-content", type=click.Choice(["skip", "read"]), help="What to do with hidden sheets.")
def spending(
    *,
    file: Path,
    province: str | None,
    sheet: str | None,
    as_of: str | None,
    money_unit: str | None,
    hidden_content: str | None,
    as_json: bool,
    language: str | None,
) -> None:
    """Preview the Comptroller General's weekly spending report."""
    from saanphaen.web.cli.importing.read_spending import file_as_json, show_file
    from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
    from saanphaen.workflows.imports.readers.errors import FileUnreadable
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file
    from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import read_spending

    metadata = {"kind": "spending", "province": province}
    with use_language(language):
        try:
            parsed = read_spending(
                load_file(file),
                sheet_name=sheet,
                money_unit=money_unit,
                as_of=as_of,
                with_hidden=hidden_content == "read",
            )
        except FileUnreadable as error:
            _print_unreadable(error, describe_unreadable_spreadsheet(error, file.name), metadata, as_json=as_json)
            click.get_current_context().exit(1)
        if as_json:
            print_as_json({**metadata, "outcome": "read", **file_as_json(parsed)})
        else:
            show_file(parsed)


def _preview_list(
    kind: str,
    file: Path,
    province: str | None,
    *,
    read: Callable[
        [bytes, Choices], StaffList | ProjectList | IndicatorList | OpinionList | HolidayList | Reading[Any]
    ],
    fields: Callable[[Any], Mapping[str, object]],
    show: Callable[[Any], None],
    examples: Callable[[Any], Sequence[Mapping[str, object]]] | None = None,
    choices: Choices,
    as_json: bool,
    language: str | None,
) -> None:
    """Read a list and print it. `fields` converts a row to JSON, and `show` prints the rows as a table."""
    from saanphaen.web.cli.importing.read_interpretation import show_interpretation
    from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
    from saanphaen.workflows.core.places.geography import areas_of_code
    from saanphaen.workflows.imports.readers.errors import FileUnreadable
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file

    if province is not None:
        # Raises an error for an unknown province.
        areas_of_code(province)
    metadata = {"kind": kind, "province": province}
    with use_language(language):
        try:
            parsed = read(load_file(file), choices)
        except FileUnreadable as error:
            _print_unreadable(error, describe_unreadable_spreadsheet(error, file.name), metadata, as_json=as_json)
            click.get_current_context().exit(1)
        if as_json:
            rows = [{"at": _row_location_as_json(line.at), **fields(line)} for line in parsed.lines]
            example_fields = {"examples": examples(parsed)} if examples else {}
            print_as_json(
                {
                    **metadata,
                    "outcome": "read",
                    **example_fields,
                    "rows": rows,
                    **_explanation_as_json(parsed.findings, parsed.interpretation, kind),
                }
            )
        else:
            if examples:
                for example in examples(parsed):
                    print_line(f"{example['what']} ({example['cell']})")
            show(parsed.lines)
            show_findings(len(parsed.lines), parsed.findings)
            show_interpretation(parsed.interpretation, kind)


def _explanation_as_json(
    findings: Sequence[ReaderFinding], interpretation: Interpretation, kind: str
) -> Mapping[str, object]:
    """Return the JSON fields `findings` and `interpretation`."""
    from saanphaen.web.cli.importing.read_interpretation import interpretation_as_json, question_as_json
    from saanphaen.workflows.imports.readers.pipeline.driver import question_finding

    questions = [
        {**finding_as_json(question_finding(question)), **question_as_json(question, kind)}
        for question in interpretation.questions
    ]
    return {
        "findings": [*findings_as_json(finding for finding in findings if finding.code != "question"), *questions],
        "interpretation": interpretation_as_json(interpretation, kind),
    }


def _print_unreadable(
    error: FileUnreadable, messages: Sequence[str], metadata: Mapping[str, object], *, as_json: bool
) -> None:
    from saanphaen.web.cli.importing.read_interpretation import owner_lines

    interpretation = error.interpretation
    kind = str(metadata["kind"])
    if as_json:
        explained = _explanation_as_json((), interpretation, kind) if interpretation else {"findings": []}
        refusal = {"reason": str(error.reason), "says": messages}
        print_as_json({**metadata, "outcome": "refused", "refusal": refusal, "rows": [], **explained})
    else:
        questions = interpretation.questions if interpretation else ()
        lines = [line for question in questions for line in question_lines(question, kind)]
        owners = owner_lines(interpretation, kind) if interpretation else []
        click.echo("\n".join([*messages, *owners, *lines]), err=True)


def _show_people(lines: Sequence[StaffLine]) -> None:
    from flask_babel import gettext as _

    from saanphaen.web.core.text.imports.spreadsheets import FIELDS

    headings = [_("Row"), _("Title before the name"), *map(str, FIELDS.values())]
    print_table(
        "", headings, [[cell or "" for cell in (row_label(line.at), *_person_as_json(line).values())] for line in lines]
    )


def _show_opinions(lines: Sequence[OpinionLine]) -> None:
    from flask_babel import gettext as _

    from saanphaen.web.core.text.imports.spreadsheets import FIELDS_OF_OPINIONS
    from saanphaen.web.core.text.labels import OPINION_CHANNELS, SECTORS

    def cells(line: OpinionLine) -> list[object]:
        fields = {
            **_opinion_as_json(line),
            "sector": SECTORS.get(line.sector or ""),
            "way": OPINION_CHANNELS.get(line.way or ""),
        }
        return [row_label(line.at), *(cell or "" for cell in fields.values())]

    print_table("", [_("Row"), *map(str, FIELDS_OF_OPINIONS.values())], map(cells, lines))


def show_findings(count: int, findings: Sequence[ReaderFinding]) -> None:
    """Print the number of rows that were read, and the warnings about them."""
    from flask_babel import gettext as _

    from saanphaen.web.core.text.imports.causes import notices

    print_line(_("Rows read: %(count)s", count=count))
    for notice in notices(findings):
        print_line(notice)


def _person_as_json(line: StaffLine) -> Mapping[str, str | None]:
    """Return a staff row in normalised form, with Arabic digits and Common Era dates."""
    texts = {"title": line.title, "name": line.name, "position": line.position, "unit": line.unit, "email": line.email}
    return {
        **_normalise_texts(texts),
        "from": line.told.get("from"),
        "to": line.told.get("to"),
    }


def _project_as_json(line: ProjectLine) -> Mapping[str, object]:
    texts = ("set", "name", "programme", "issue", "indicator", "unit", "place", "area", "source")
    return {
        **_normalise_texts({field: getattr(line, field) for field in texts}),
        "money": {str(year): amount for year, amount in line.money.items()},
        "total": line.total,
    }


def _indicator_as_json(line: IndicatorLine) -> Mapping[str, object]:
    return {
        **_normalise_texts({"measure": line.measure, "unit": line.unit, "area": line.area, "place": line.place}),
        "values": {
            figure.period.text: None if figure.value is None else to_json_number(figure.value)
            for figure in line.figures_by_date()
        },
        "status": {figure.period.text: "provisional" for figure in line.figures_by_date() if figure.is_provisional},
        **_normalise_texts({"name": line.name, "source": line.source}),
        "dimensions": _normalise_texts(line.dimensions),
        "level": line.location.level,
        "within": line.location.within,
        "frequency": line.frequency,
        "fiscal": line.is_fiscal,
        "is_total": line.is_total,
    }


def _opinion_as_json(line: OpinionLine) -> Mapping[str, str | None]:
    day = str(line.received or "")
    return _normalise_texts(
        {"received": day, "sector": line.sector, "about": line.about, "text": line.text, "way": line.way}
    )


def _normalise_texts(texts: Mapping[str, str | None]) -> Mapping[str, str | None]:
    from saanphaen.workflows.core.thai import canonical

    return {field: canonical(text) if text else None for field, text in texts.items()}


def findings_as_json(findings: Iterable[ReaderFinding]) -> list[Mapping[str, object]]:
    """Return the findings for JSON output, with one entry for each cause."""
    from saanphaen.web.core.text.imports.causes import cause_as_json, describe_cause
    from saanphaen.workflows.imports.readers.causes import group_by_cause

    return [
        cause_as_json(list(map(finding_as_json, cause)), describe_cause(cause)) for cause in group_by_cause(findings)
    ]


def finding_as_json(finding: ReaderFinding) -> Mapping[str, object]:
    """Return one finding about a list for JSON output."""
    from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding

    details = {
        "at": _row_location_as_json(finding.at),
        "other": _row_location_as_json(finding.other),
        "sheet": finding.sheet,
        "column": finding.column,
        "field": finding.field,
        "kind": finding.kind,
        "text": finding.text or None,
        "difference": finding.difference,
    }
    return {
        "code": str(finding.code),
        **{key: value for key, value in details.items() if value is not None},
        "what": describe_import_finding(finding),
    }


def _row_location_as_json(place: RowLocation | None) -> Mapping[str, object] | None:
    return {"sheet": place.sheet, "row": place.row} if place is not None else None


def show_projects(lines: Sequence[ProjectLine]) -> None:
    """Print projects with a column for each year."""
    from flask_babel import gettext as _

    from saanphaen.web.core.text.imports.spreadsheets import FIELDS, FIELDS_OF_PLANS
    from saanphaen.web.core.text.years import year_label
    from saanphaen.workflows.core.money import format_baht

    years = sorted({year for line in lines for year in line.money})
    money = [*map(year_label, years), str(FIELDS_OF_PLANS["total"])]
    rows = [
        [row_label(line.at), line.name, line.unit or "", line.area or ""]
        + [format_baht(amount) for amount in (*map(line.money.get, years), line.total)]
        for line in lines
    ]
    headings = [_("Row"), FIELDS["name"], FIELDS["unit"], FIELDS_OF_PLANS["area"], *money]
    print_table("", list(map(str, headings)), rows, right=money)


def show_indicators(lines: Sequence[IndicatorLine]) -> None:
    """Print indicators with a column for each period."""
    from flask_babel import gettext as _

    from saanphaen.web.core.text.imports.spreadsheets import FIELDS_OF_PLANS, numeric_period_label

    def format_figure(figure: ValueCell | None) -> str:
        if figure is None or figure.value is None:
            return ""
        return f"{format_trimmed(figure.value)}{'*' if figure.is_provisional else ''}"

    periods = sorted({period for line in lines for period in line.figures})
    rows = [
        [row_label(line.at), line.measure or "", line.unit or "", line.area or line.place or ""]
        + [format_figure(line.figures.get(period)) for period in periods]
        for line in lines
    ]
    labels = [numeric_period_label(period.text) for period in periods]
    headings = [_("Row"), FIELDS_OF_PLANS["measure"], _("Unit of measure"), FIELDS_OF_PLANS["area"], *labels]
    print_table("", list(map(str, headings)), rows, right=labels)
    if any(figure.is_provisional for line in lines for figure in line.figures.values()):
        print_line(_("* preliminary"))


def row_label(place: RowLocation) -> str:
    """Return a row's number with its sheet."""
    return str(place.row) if place.sheet is None else f"{place.sheet} · {place.row}"
