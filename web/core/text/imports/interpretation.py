"""Describes how an imported file was read. The preview page and the command line share this wording.

The reader makes a "choice" for each aspect of a file, such as the meaning of a column or the unit of money. A choice's
`subject` says which column, row or table it concerns. An uncertain choice becomes a question to the user.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.text.imports.interpretation_labels import (
    ASPECTS,
    COLUMNS,
    COLUMNS_BY_KIND,
    COMMON_VALUES,
    ORIGINS,
    VALUES,
)
from saanphaen.web.core.text.imports.interpretation_questions import NUMBERING_QUESTIONS, QUESTIONS
from saanphaen.web.core.text.imports.spreadsheets import any_area_name, import_field_label
from saanphaen.web.core.text.years import format_years_in, reader_year, year_label
from saanphaen.workflows.imports.readers.interpretation.choices import (
    WHOLE_NAME_PREFIX,
    Aspect,
    ChoiceOrigin,
    InterpretationChoice,
)
from saanphaen.workflows.imports.readers.interpretation.model import CheckKind, InterpretationQuestion
from saanphaen.workflows.imports.readers.pipeline.validation import NONE
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX

_STATED: Final = (
    Aspect.MONEY_UNIT,
    Aspect.AREA,
    Aspect.PERIOD,
    Aspect.CONTEXT,
    Aspect.SUBJECT,
    Aspect.UNIT,
    Aspect.VALUE_STATUS,
)
"""The aspects that a cell can state. The file reader infers all others."""


def choice_label(choice: InterpretationChoice) -> str:
    """Return the label of a choice, such as `Column C`."""
    label = str(ASPECTS[choice.aspect])
    subject = choice.subject
    if choice.aspect in (Aspect.COLUMN, Aspect.ROW, Aspect.CELL):
        return f"{label} {subject}".strip()
    if choice.aspect is Aspect.DOUBT:
        return label
    if choice.aspect in (Aspect.MEASURE_NAME, Aspect.MEASURE_UNIT):
        return f"{label} ({subject})"
    if choice.aspect is Aspect.VALUE_STATUS:
        # The subject is a mark, optionally preceded by the first row of its table and a slash.
        row, mark = subject.split("/", 1) if re.match(r"\d+/.", subject) else ("", subject)
        label = label if mark == "all" else f"{label} ({format_years_in(mark)})"
        subject = row
    if choice.aspect is Aspect.EMPTY_CELLS:
        return f"{label} ({ASPECTS[Aspect.COLUMN]} {subject})"
    if choice.aspect is Aspect.UNIT:
        # The subject is the unit that the file states, optionally preceded by a row number and a slash.
        subject, _slash, stated = subject.partition("/") if re.match(r"\d+/", subject) else ("", "", subject)
        stated = stated.removeprefix(f"{NONE}/")  # The name of a measure without a unit follows.
        label = label if stated in ("", NONE) else f"{label} ({stated})"
    if choice.aspect is Aspect.CONTEXT and "/" in subject:  # The field is followed by the first row of its section.
        field, subject = subject.split("/", 1)
        label = _column_label(field, "")
    if subject.isdecimal():
        return str(_("%(label)s (from row %(row)s)", label=label, row=subject))
    return f"{label} ({_column_label(subject, '')})" if subject else label


def origin_label(choice: InterpretationChoice, questions: Iterable[InterpretationQuestion] = ()) -> str:
    """Return why a choice has its value."""
    if any(question.choice.key == choice.key for question in questions):
        return str(_("proposed, awaiting your answer"))
    if choice.origin is ChoiceOrigin.FILE and choice.aspect not in _STATED:
        return str(_("inferred from the file"))
    return str(ORIGINS[choice.origin])


def value_label(aspect: Aspect, value: str, kind: str) -> str:
    """Return the value of a choice about a kind of list, such as `projects`."""
    if aspect is Aspect.COLUMN:
        return _column_label(value, kind)
    if label := VALUES.get(aspect, {}).get(value) or COMMON_VALUES.get(value):
        return str(label)
    if aspect is Aspect.PERIOD and value[:4].isdecimal():
        return f"{reader_year(int(value[:4]))}{value[4:]}"
    if aspect is Aspect.MONEY_UNIT and value.isdecimal():
        return str(_("%(amount)s baht", amount=f"{int(value):,}"))
    if aspect is Aspect.SUBJECT:
        return value.removeprefix(WHOLE_NAME_PREFIX)
    return any_area_name(value) if aspect is Aspect.AREA else value


def question_text(question: InterpretationQuestion, kind: str) -> str:
    """Return a question, without its options."""
    choice = question.choice
    placeholders = {
        "cell": choice.source.address if choice.source else "",
        "subject": choice.subject,
        "label": choice_label(choice),
        "value": value_label(choice.aspect, choice.value, kind),
        **question.facts,
    }
    if question.reason in {"other_budget_year", "other_progress_year", "period_doubtful", "status_of_years"}:
        placeholders |= {name: format_years_in(str(fact)) for name, fact in question.facts.items()}
    if placeholders.get("check") == CheckKind.RUNNING_NUMBERS and question.reason in NUMBERING_QUESTIONS:
        return str(NUMBERING_QUESTIONS[question.reason]) % placeholders
    if question.reason in QUESTIONS:
        wording = str(QUESTIONS[question.reason])
        if (clues := question.facts.get("clues")) and "%(clues)s" not in wording:
            return f"{wording % placeholders} ({clues})"
        return wording % placeholders
    return str(_("Is “%(value)s” right for “%(label)s”?", **placeholders))


def _column_label(field: str, kind: str) -> str:
    if field.startswith(YEAR_FIELD_PREFIX) and (year := field.removeprefix(YEAR_FIELD_PREFIX)).isdecimal():
        return year_label(int(year))
    if field.endswith("_tick"):
        return str(_("%(field)s (tick box)", field=_column_label(field.removesuffix("_tick"), kind)))
    return str(COLUMNS_BY_KIND.get(kind, {}).get(field) or COLUMNS.get(field) or import_field_label(field))
