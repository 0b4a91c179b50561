"""The few fields of a release that cannot be derived from its measure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import choice_field, choices, folded, page_form, schema, text_field
from web.core.task_forms import TaskForm
from workflows.data.measures import MAX_LENGTHS
from workflows.data.models import Measure
from workflows.data.releases.description import LONGEST_LINE, LONGEST_TEXT, OBJECTIVES
from workflows.data.releases.preview import default_terms, lacks_source, was_released

_COLUMN_CODE: Final = re.compile(r"[\w.-]+", re.ASCII)


def initial_values(read: Reading, measure: Measure) -> dict[str, object]:
    """Return what the form starts with. A column code such as "HH" is left out, so that the owner types a name."""
    is_code = _COLUMN_CODE.fullmatch(measure.name) and not (measure.unit and was_released(read.session, measure))
    return asdict(default_terms(read.session, measure)) | {"name": "" if is_code else measure.name}


def release_form(read: Reading, measure: Measure) -> TaskForm:
    """Return the form. Its keys are `name`, `unit` and the fields of `Terms`."""
    objectives = choices([(one, one) for one in OBJECTIVES])
    fields = (
        *_measure_fields(read, measure),
        text_field("notes", _("Description for the public"), longest=LONGEST_TEXT) | {"type": "textarea"},
        _email(),
        _licence(),
        folded(text_field("keywords", _("Keywords"), hint=_("Separate them with commas.")), always=True),
        folded(choice_field("objective", _("Purpose of the data"), values=objectives), always=True),
    )
    return page_form(read, schema("data_release", *fields))


def bulk_form(read: Reading, measures: Sequence[Measure]) -> TaskForm:
    """Return the form for several measures. The keys of a measure's own fields end in its id."""
    fields = []
    if not all(default_terms(read.session, one).contact_email for one in measures):
        fields.append(_email())
    if not all(was_released(read.session, one) for one in measures):
        fields.append(_licence(_("Measures that were released before keep their licence.")))
    for one in measures:
        use = {"type": "checkbox", "key": f"use_{one.id}", "label": _("Release this measure")}
        if_used = {"conditional": {"hide": f"=use_{one.id} != true"}}
        own = [{**field, **if_used, "key": f"{field['key']}_{one.id}"} for field in _measure_fields(read, one)]
        # The quotation marks keep a name that starts with "=" from being an expression.
        fields.append({"type": "group", "label": f"“{one.name}”".replace("{{", "{ {"), "components": [use, *own]})
    return page_form(read, schema("data_releases", *fields))


def _measure_fields(read: Reading, measure: Measure) -> Iterator[dict[str, object]]:
    hint = _("The catalogue and the captions in the plan use this name too.")
    yield text_field("name", _("Name that the public understands"), hint=hint, longest=MAX_LENGTHS["name"])
    if not measure.unit:
        hint = _("For example people, million baht or index. Counts of 1 to 4 people are then hidden.")
        yield text_field("unit", _("Unit of measure"), hint=hint, longest=MAX_LENGTHS["unit"])
    if lacks_source(read.session, measure):
        yield text_field("default_source", _("Source of the values that name none"))
    yield {"type": "checkbox", "key": "hide_small", "label": _("Hide counts of 1 to 4 people")}
    yield {"type": "checkbox", "key": "provisional", "label": _("Include provisional figures and estimates")}


def _email() -> dict[str, object]:
    email = text_field("contact_email", _("Public email address"), hint=_("Use the office's address, not a person's."))
    return email | {"validate": {"required": True, "maxLength": LONGEST_LINE, "validationType": "email"}}


def _licence(hint: str = "") -> dict[str, object]:
    licences = [
        ("cc-by", _("Free to use, with credit (CC BY)")),
        ("cc-by-sa", _("With credit, under the same licence (CC BY-SA)")),
        ("cc-nc", _("With credit, not for commercial use (CC BY-NC)")),
    ]
    return choice_field("licence", _("Data licence"), hint=hint, values=choices(licences))
