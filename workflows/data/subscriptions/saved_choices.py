"""Remembers how to read a subscribed table from one download to the next.

The subscription's owner answers questions in an import preview, such as what a column means. These choices are applied
again to the next version of the table.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field, replace
from typing import Final

from saanphaen.workflows.data.subscriptions.queries import TableStatus
from saanphaen.workflows.imports.layouts import header_layouts
from saanphaen.workflows.imports.models import ImportState
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, split_key
from saanphaen.workflows.imports.readers.kinds.statistics.measures import is_only_status
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX
from saanphaen.workflows.imports.store import ParsedFile, choices_of, options_of

_VERSION_SPECIFIC_CHOICES: Final = frozenset(
    {
        Aspect.RANGE,
        Aspect.ROW,
        Aspect.CELL,
        Aspect.OTHER_TABLE,
        Aspect.SUBTOTALS,
        Aspect.MISMATCH,
        Aspect.DOUBT,
        Aspect.STORED_FIGURES,
        Aspect.PERIOD,
    }
)
"""The choices that are not carried over.

Rows move between versions, and a remembered period would store this year's numbers under last year.
"""


@dataclass(frozen=True, slots=True)
class Answers:
    """How a table was read last time."""

    choices: dict[str, str] = field(default_factory=dict)
    options: dict[str, str] = field(default_factory=dict)
    """The source, measure and unit that the owner has entered."""
    headings: list[str] = field(default_factory=list)
    """The choices apply only while these columns stay in place."""
    default_measure: str = ""
    """The first title, so that renaming a dataset does not start another measure."""
    published_unit: str = ""
    rejected: int = 0
    """The number of unreadable cells that the owner has been shown."""
    retracted: list[str] = field(default_factory=list)
    """The hashes of the cells without a number, for which the catalogue has one, that the owner has been shown."""
    unit_candidates: list[str] = field(default_factory=list)
    """The units that the publisher's ambiguous description allowed."""

    def to_json(self) -> str:
        """Return the text to store."""
        return json.dumps(asdict(self), ensure_ascii=False)


def carries_over(key: str, value: str) -> bool:
    """Return whether a choice applies to the next version of a table.

    The status of a mark or a year can change, but a word in a heading stays either a status or part of a name.
    """
    aspect, subject, _sheet = split_key(key)
    if aspect is Aspect.VALUE_STATUS:
        return is_only_status(subject)
    return aspect not in _VERSION_SPECIFIC_CHOICES and not value.startswith(YEAR_FIELD_PREFIX)


def answers_of(status: TableStatus) -> Answers:
    """Return the stored answers, updated from the table's import. Undoing the import discards them."""
    answers = Answers(**json.loads(status.table.answers))
    stored = status.stored_import
    if stored is None:
        return answers
    if stored.state == ImportState.UNDONE:
        return replace(answers, choices={}, options={})
    choices = {key: value for key, value in choices_of(stored).items() if carries_over(key, value)}
    entered = options_of(stored)
    defaults = {"source": "", "measure": "", "unit": answers.published_unit}
    options = {name: entered[name] for name, default in defaults.items() if entered.get(name, default) != default}
    return replace(answers, choices=choices, options=options)


def headings_of(parsed: ParsedFile) -> list[str]:
    """Identify each column by its letters and the hash of its heading."""
    layouts = header_layouts(parsed.source, parsed.interpretation).values() if parsed.source else ()
    return [f"{letters}:{heading[:16]}" for layout in layouts for letters, heading in layout.headings.items()]
