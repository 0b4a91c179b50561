"""The forms for releasing measures (statistics) as open data.

They ask only for the terms (the settings of a release) that cannot be derived from the measure. A batch holds the
values that were recorded together, for example from one file.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Final

from flask_babel import gettext as _
from sqlalchemy import func, select
from sqlalchemy.orm import object_session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Button, ByKey, Code
from saanphaen.web.core.record_forms import Checkbox, Choice, EditForm, Group, LongText, Text
from saanphaen.web.core.record_forms.field_set import FieldOptions
from saanphaen.workflows.data.measures import MAX_LENGTHS, lock_measure
from saanphaen.workflows.data.models import Batch, Measure
from saanphaen.workflows.data.releases.description import MAX_LINE_LENGTH, MAX_TEXT_LENGTH, OBJECTIVES
from saanphaen.workflows.data.releases.models import Release
from saanphaen.workflows.data.releases.preview import default_terms, was_released
from saanphaen.workflows.data.releases.sources import stated_source, unsourced_batches

_PREFILLED: Final[FieldOptions] = {"folded": True, "stays_folded": True}
_COLUMN_CODE: Final = re.compile(r"[\w.-]+", re.ASCII)


class TermsForm(EditForm[Sequence[Measure]]):
    """The names and terms of some measures. Its keys are `name`, `unit` and the `ReleaseTerms` fields, suffixed."""

    # The HTML inputs are named "v:<field>", as in task forms.
    name_prefix = "v:"
    merges = False  # Concurrent edits are not merged, so saving publishes exactly what the preview showed.

    back = Button()
    preview_hashes = Code(name="seen")  # Only the preview page sends them.
    preview_pages = ByKey("page")

    def suffix_of(self, _measure: Measure, /) -> str:
        """Return the suffix of a measure's field keys."""
        return ""

    @override
    def values_of(self, measures: Sequence[Measure], /) -> Mapping[str, object]:
        values: dict[str, object] = {}
        for measure in measures:
            session = object_session(measure)
            assert session is not None
            measure_values = asdict(default_terms(session, measure)) | {"name": measure.name, "unit": measure.unit}
            values |= {key + self.suffix_of(measure): value for key, value in measure_values.items()}
        return values

    @override
    def state_of(self, measures: Sequence[Measure], /) -> object:
        """Return the latest withdrawal, so that an older preview does not publish withdrawn data again."""
        session = object_session(measures[0]) if measures else None
        if session is None:
            return None
        withdrawals = select(func.max(Release.id)).where(Release.withdrawn)
        return session.scalar(withdrawals.where(Release.measure_id.in_([measure.id for measure in measures])))

    @override
    def lock(self, uow: UnitOfWork) -> Sequence[Measure]:
        measures = [lock_measure(uow.session, measure.id, actor=uow.actor, now=uow.now) for measure in self.record]
        for measure in measures:
            uow.session.refresh(measure)
        return measures

    def add_source_field(self, read: Reading, key: str, batches: frozenset[Batch], options: FieldOptions) -> None:
        """Ask for the publisher of some files, and propose the one that another release gave for them."""
        self.initial[key] = self.initial[key] or stated_source(read.session, batches)
        self.add(key, Text(_("Source of the values that name none"), limit=MAX_LINE_LENGTH, **options))

    def add_measure_fields(self, read: Reading, measure: Measure, options: FieldOptions) -> None:
        """Add a measure's own fields. A column code such as "HH" is left out, so that the owner types a name."""
        suffix = self.suffix_of(measure)
        if _COLUMN_CODE.fullmatch(measure.name) and not (measure.unit and was_released(read.session, measure)):
            self.initial[f"name{suffix}"] = ""
        self.add(f"name{suffix}", Text(_("Name that the public understands"), limit=MAX_LENGTHS["name"], **options))
        self.change(f"name{suffix}", hint=_("The catalogue and the captions in the plan use this name too."))
        if not measure.unit:
            self.add(f"unit{suffix}", Text(_("Unit of measure"), limit=MAX_LENGTHS["unit"], **options))
            hint = _("For example people, million baht or index. Counts of 1 to 4 people are then hidden.")
            self.change(f"unit{suffix}", hint=hint)
        self.add(f"hide_small{suffix}", Checkbox(_("Hide counts of 1 to 4 people"), **options))
        self.add(f"provisional{suffix}", Checkbox(_("Include preliminary figures and estimates"), **options))


class ReleaseForm(TermsForm):
    """Releases one measure."""

    def __init__(self, read: Reading, measure: Measure) -> None:
        super().__init__([measure])
        self.add_measure_fields(read, measure, {})
        if batches := unsourced_batches(read.session, [measure.id]).get(measure.id):
            self.add_source_field(read, "default_source", batches, {})
        self.add("notes", LongText(_("Description for the public"), limit=MAX_TEXT_LENGTH))
        self.add("contact_email", _email_field())
        self.add("licence", _licence_field())
        self.add("keywords", Text(_("Keywords"), limit=MAX_LINE_LENGTH, **_PREFILLED))
        self.change("keywords", hint=_("Separate them with commas."))
        self.add("objective", Choice(_("Purpose of the data"), {name: name for name in OBJECTIVES}, **_PREFILLED))


class BulkReleaseForm(TermsForm):
    """Releases the measures that the user ticks. The keys of each measure's fields end in its id."""

    def __init__(self, read: Reading, measures: Sequence[Measure]) -> None:
        super().__init__(measures, {"licence": "cc-by"} | {f"use_{measure.id}": True for measure in measures})
        # The shared email and licence inputs are not fields of any one stored measure.
        if not all(self.initial[f"contact_email_{measure.id}"] for measure in measures):
            self.add("contact_email", _email_field(stored=False))
        if not all(was_released(read.session, measure) for measure in measures):
            hint = _("Measures that were released before keep their licence.")
            self.add("licence", _licence_field(hint, stored=False))
        self._source_keys: dict[int, str] = {}
        self._add_source_fields(read)
        for measure in measures:
            # Form labels can hold expressions. The quotes and the split braces keep a name from being evaluated.
            group = Group(f"“{measure.name}”".replace("{{", "{ {"))
            self.add(f"use_{measure.id}", Checkbox(_("Release this measure"), stored=False, group=group))
            self.add_measure_fields(read, measure, {"group": group, "hide": f"=use_{measure.id} != true"})

    def _add_source_fields(self, read: Reading) -> None:
        """Add one field for the measures of each file. Measures that were given different sources stay apart."""
        batches = unsourced_batches(read.session, [measure.id for measure in self.record])
        groups: dict[object, list[Measure]] = {}
        for measure in self.record:
            if measure.id in batches:
                shared = (batches[measure.id], self.initial[f"default_source_{measure.id}"])
                groups.setdefault(shared, []).append(measure)
        for measures in groups.values():
            key = f"default_source_{measures[0].id}"
            names = ", ".join(f"“{measure.name}”" for measure in measures).replace("{{", "{ {")
            unticked = " and ".join(f"use_{measure.id} != true" for measure in measures)
            self.add_source_field(read, key, batches[measures[0].id], {"hint": names, "hide": f"={unticked}"})
            self._source_keys |= {measure.id: key for measure in measures}

    def source_of(self, measure: Measure) -> str:
        """Return the source that was entered for a measure's file, if it needed one."""
        return str(self.values.get(self._source_keys.get(measure.id, ""), ""))

    @override
    def suffix_of(self, measure: Measure, /) -> str:
        return f"_{measure.id}"

    @override
    def prepare(self, uow: UnitOfWork) -> None:
        """Compare only the ticked measures with what is stored, because the others are not saved."""
        unticked = tuple(f"_{measure.id}" for measure in self.record if not self.values[f"use_{measure.id}"])
        self.values = {
            key: value for key, value in self.values.items() if key.startswith("use_") or not key.endswith(unticked)
        }
        super().prepare(uow)


def _email_field(*, stored: bool = True) -> Text:
    hint = _("Use the office's address, not a person's.")
    return Text(_("Public email address"), limit=MAX_LINE_LENGTH, kind="email", hint=hint, stored=stored)


def _licence_field(hint: str = "", *, stored: bool = True) -> Choice[str]:
    licences = {
        "cc-by": _("Free to use, with credit (CC BY)"),
        "cc-by-sa": _("With credit, under the same licence (CC BY-SA)"),
        "cc-nc": _("With credit, not for commercial use (CC BY-NC)"),
    }
    return Choice(_("Data licence"), licences, hint=hint, stored=stored)
