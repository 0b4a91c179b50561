"""Prepares the preview of a statistics import, which lists the file's measures and values.

A measure is one statistic. The preview also shows example values from each table, with form fields for the choices
(such as area, period and unit) with which the table was read.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.composition import Reading, present_user
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.text.imports.data_imports import COUNT_LABELS, import_notices
from saanphaen.web.imports.sheet import SheetPreview
from saanphaen.web.imports.sheet_fields import ChoiceField
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.data.imports.applying import ImportComparison, compare
from saanphaen.workflows.data.imports.table import DataTable
from saanphaen.workflows.data.observations import ObservationChange
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, split_key
from saanphaen.workflows.imports.readers.values.examples import TableExamples

_FIELD_ORDER: Final = (Aspect.SUBJECT, Aspect.CONTEXT, Aspect.AREA, Aspect.PERIOD, Aspect.UNIT)


@dataclass(slots=True)
class MeasureSummary:
    """The extent of one measure in a file."""

    name: str
    unit: str
    is_new: bool
    areas: set[tuple[str, str]] = field(default_factory=set)
    periods: set[str] = field(default_factory=set)
    sources: set[str] = field(default_factory=set)


@dataclass(frozen=True, slots=True)
class DataImportReview:
    """A file compared with the catalogue, or the reason why the catalogue would refuse it."""

    comparison: ImportComparison | None = None
    refusal: str = ""
    measures: Sequence[MeasureSummary] = ()
    notices: Sequence[str] = ()
    examples: Sequence[TableExamples] = ()

    @property
    def only_adds(self) -> bool:
        """Whether the file only adds values, so that nobody has to review them one by one."""
        return bool(self.comparison and self.comparison.has_changes and not self.comparison.to_review)

    def values(self) -> list[ObservationChange]:
        """Return all values, with those that need attention first."""
        rank = {key: index for index, key in enumerate(COUNT_LABELS)}
        items = self.comparison.changes.items if self.comparison else ()
        return sorted(items, key=lambda change: rank[change.outcome if change.jump_from is None else "jumps"])


def review_import(read: Reading, stored: StoredImport) -> DataImportReview:
    """Compare a preview with its catalogue for the signed-in user."""
    try:
        comparison = compare(
            read.session, stored.scope, stored.name, stored.content, now=read.now, actor=present_user().actor
        )
    except NotAuthorized:
        return DataImportReview(
            refusal=_(
                "This file has measures that your office does not own. Check their names and units, "
                "or send the file to the planning office."
            ),
            examples=DataTable.load(stored.content).examples,
        )
    except DomainError as error:
        return DataImportReview(refusal=specific_error_message(error), examples=DataTable.load(stored.content).examples)
    new = set(comparison.changes.new_measures)
    measures: dict[tuple[str, str], MeasureSummary] = {}
    for series in comparison.table.series:
        key = series.name, series.unit
        summary = measures.setdefault(key, MeasureSummary(*key, is_new=key in new))
        summary.areas.add((series.area, series.place))
        summary.periods.update(cell[0] for cell in series.cells)
        summary.sources.add(series.source)
    return DataImportReview(
        comparison=comparison,
        measures=list(measures.values()),
        notices=import_notices(comparison.table, comparison.changes),
        examples=comparison.table.examples,
    )


def example_fields(sheet: SheetPreview, table: TableExamples, earlier: Sequence[TableExamples]) -> list[ChoiceField]:
    """Return the fields that correct a table. A choice that it shares with an earlier table appears only there."""
    stated = {choice.key for choice in sheet.interpretation.choices}
    earlier_keys = {key for other in earlier for key in other.keys}
    new_keys = (key for key in table.keys if key not in earlier_keys)
    keys = [split_key(key) for key in new_keys if key in stated or split_key(key)[0] is Aspect.AREA]
    fields = (sheet.fields.find(*key) for key in sorted(keys, key=lambda key: _FIELD_ORDER.index(key[0])))
    return [replace(form_field, id=f"{form_field.id}-{len(earlier) + 1}") for form_field in fields]
