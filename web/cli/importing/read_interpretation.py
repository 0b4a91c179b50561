"""Prints how an imported file was read, as text or as JSON.

An interpretation holds the reader's choices (such as what a column means), each row's role (such as data or total),
checks against the totals that the file states, and questions about uncertain choices.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping

from flask_babel import gettext as _

from saanphaen.web.cli.importing.account import account_as_json, account_lines
from saanphaen.web.cli.importing.choice_options import answer_option, proposal_of, question_lines
from saanphaen.web.cli.output import print_line, print_table, to_json_number
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.imports.dates import describe_dates
from saanphaen.web.core.text.imports.doubts import describe_doubt
from saanphaen.web.core.text.imports.figures import describe_difference, describe_figures, describe_reading
from saanphaen.web.core.text.imports.interpretation import choice_label, origin_label, question_text, value_label
from saanphaen.web.core.text.imports.owners import owner_label
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.model import (
    Interpretation,
    InterpretationOutcome,
    InterpretationQuestion,
    RowRole,
)
from saanphaen.workflows.imports.readers.sheets import CellRef, column_to_letters, join_truncated
from saanphaen.workflows.imports.readers.values.figure_dates import agreed_day


def show_interpretation(interpretation: Interpretation, kind: str) -> None:
    """Print the choices with their cells, the comparison with the file's own figures, and the questions."""
    rows = [
        [
            choice_label(choice),
            value_label(choice.aspect, choice.value, kind),
            origin_label(choice, interpretation.questions),
            _cell_label(choice.source or CellRef(choice.sheet)),
            choice.key,
        ]
        for choice in interpretation.choices
        if choice.aspect is not Aspect.SHEET or choice.origin is ChoiceOrigin.USER or choice.value == "skip"
    ]
    print_line("")
    print_table("", [_("Setting"), _("Read as"), _("Source"), _("Cell"), _("Key for --choose")], rows)
    for line in (*account_lines(interpretation.account, kind), *owner_lines(interpretation, kind)):
        print_line(line)
    if interpretation.dates:
        day = agreed_day(interpretation.dates)
        print_line(
            f"{_('Date of the figures')}: {short_date(day) if day else '–'} · {describe_dates(interpretation.dates)}"
        )
    counts = Counter(interpretation.roles.values())
    roles = ", ".join(f"{value_label(Aspect.ROW, role, kind)} {counts[role]:,}" for role in RowRole if counts[role])
    print_line(_("Rows of the file: %(roles)s", roles=roles))
    _show_inferred_rows(interpretation, kind)
    print_line(
        _("Change a setting with --choose KEY=VALUE, rows with --row 10-40=ROLE and a cell with --cell D7=TEXT.")
    )
    print_line(describe_reading(interpretation, kind))
    for check in interpretation.checks:
        if not check.agrees:
            print_line(f"{_cell_label(check.source)}: {describe_difference(check)}")
    for question in interpretation.questions:
        for line in question_lines(question, kind):
            print_line(line)


def owner_lines(interpretation: Interpretation, kind: str) -> list[str]:
    """Return a line for each province or budget unit, with the option that changes its tick."""
    lines = [f"{_('Whose rows are taken')}:"] if interpretation.owners else []
    for owner in interpretation.owners:
        figures = describe_figures(kind, owner.outcome.count, owner.outcome.baht)
        cell = _cell_label(owner.choice.source or CellRef(None))
        tick, change = ("x", "=skip") if owner.is_taken else (" ", "")
        lines.append(f"  [{tick}] {owner_label(owner)} ({cell}): {figures}  --rows-of {owner.choice.subject}{change}")
    return lines


def _show_inferred_rows(interpretation: Interpretation, kind: str) -> None:
    """Print the numbers of the rows that are not records of their own, by sheet and role."""
    groups = {
        value_label(Aspect.ROW, role, kind): [place for place, given in interpretation.roles.items() if given is role]
        for role in RowRole
        if role is not RowRole.DATA
    }
    groups[_("Continued")] = list(interpretation.continued_rows)
    for label, places in groups.items():
        for sheet, numbers in _rows_by_sheet(places).items():
            heading = f"{sheet} · {label}" if sheet else label
            print_line(f"  {heading}: {join_truncated([str(number) for number in numbers])}")


def _rows_by_sheet(places: Iterable[RowLocation]) -> dict[str | None, list[int]]:
    rows: dict[str | None, list[int]] = {}
    for place in places:
        rows.setdefault(place.sheet, []).append(place.row)
    return {sheet: sorted(numbers) for sheet, numbers in rows.items()}


def interpretation_as_json(interpretation: Interpretation, kind: str) -> Mapping[str, object]:
    """Return the `interpretation` field."""
    rows: dict[str | None, dict[str, list[int]]] = {}
    for place, role in sorted(interpretation.roles.items(), key=lambda place_and_role: place_and_role[0].row):
        rows.setdefault(place.sheet, {row_role: [] for row_role in RowRole})[role].append(place.row)
    return {
        **_outcome_as_json(interpretation.outcome),
        "tables": [
            {
                "sheet": table_layout.sheet,
                "range": f"{column_to_letters(table_layout.range.first_column)}{table_layout.range.first_row}:"
                f"{column_to_letters(table_layout.range.last_column)}{table_layout.range.last_row}",
                "header_rows": list(table_layout.header_rows),
                "columns": {column_to_letters(column): choice.value for column, choice in table_layout.columns.items()},
            }
            for table_layout in interpretation.tables
        ],
        "choices": [
            {
                "key": choice.key,
                "value": choice.value,
                "options": list(choice.options),
                "origin": choice.origin,
                "source": _source_as_json(choice.source),
            }
            for choice in interpretation.choices
        ],
        "owners": [
            {
                "key": owner.choice.key,
                "name": owner.name,
                "taken": owner.is_taken,
                "source": _source_as_json(owner.choice.source),
                **_outcome_as_json(owner.outcome),
            }
            for owner in interpretation.owners
        ],
        "roles": [{"sheet": sheet, **roles} for sheet, roles in rows.items()],
        "continued": [
            {"sheet": sheet, "rows": numbers}
            for sheet, numbers in _rows_by_sheet(interpretation.continued_rows).items()
        ],
        "checks": [
            {
                "kind": check.kind,
                "source": _source_as_json(check.source),
                "stated": to_json_number(check.stated),
                "read": to_json_number(check.read),
                "agrees": check.agrees,
                "partial": check.is_partial,
            }
            for check in interpretation.checks
        ],
        "dates": [
            {"day": date.day.isoformat(), "source": _source_as_json(date.source), "text": date.text}
            for date in interpretation.dates
        ],
        **account_and_questions_as_json(interpretation, kind),
    }


def account_and_questions_as_json(interpretation: Interpretation, kind: str) -> Mapping[str, object]:
    """Return the part of `interpretation` that the commands that store print too."""
    return {
        "account": account_as_json(interpretation.account),
        "questions": [question_as_json(question, kind) for question in interpretation.questions],
    }


def question_as_json(question: InterpretationQuestion, kind: str) -> Mapping[str, object]:
    """Return what a script needs to answer a question."""
    choice = question.choice
    return {
        "key": choice.key,
        "proposal": proposal_of(question),
        "options": list(choice.options),
        "outcomes": {value: _outcome_as_json(outcome) for value, outcome in question.outcomes.items()},
        "answers": {value: answer_option(choice, value) for value in (choice.value, *choice.options) if value},
        "source": _source_as_json(choice.source),
        "what": question_text(question, kind),
        "doubts": [describe_doubt(finding) for finding in question.findings],
    }


def _outcome_as_json(outcome: InterpretationOutcome) -> Mapping[str, object]:
    return {"count": outcome.count, "baht": None if outcome.baht is None else to_json_number(outcome.baht)}


def _source_as_json(cell: CellRef | None) -> Mapping[str, object] | None:
    return {"sheet": cell.sheet, "cell": cell.address or None} if cell else None


def _cell_label(cell: CellRef) -> str:
    return " · ".join(filter(None, (cell.sheet, cell.address)))
