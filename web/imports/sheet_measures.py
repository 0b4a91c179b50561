"""The fields with which a user confirms the name and the unit of each measure in an imported file."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from saanphaen.web.imports.sheet_fields import ChoiceField, ChoiceFields
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect


@dataclass(frozen=True, slots=True)
class MeasureFields:
    """The two fields of one measure."""

    name: ChoiceField
    unit: ChoiceField
    is_new: bool

    @property
    def has_error(self) -> bool:
        """Whether an entry was refused."""
        return bool(self.name.error or self.unit.error)


def measure_fields(fields: ChoiceFields, new_names: Collection[str]) -> list[MeasureFields]:
    """Return the fields of all measures: first those with errors, and then the new ones."""
    measures = (
        MeasureFields(
            fields.field_for(choice), fields.find(Aspect.MEASURE_UNIT, choice.subject, None), choice.value in new_names
        )
        for choice in fields.interpretation.choices
        if choice.aspect is Aspect.MEASURE_NAME
    )
    return sorted(measures, key=lambda measure: (not measure.has_error, not measure.is_new))
