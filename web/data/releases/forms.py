"""The few fields of a release that cannot be derived from its measure."""

from __future__ import annotations

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import choice_field, choices, folded, page_form, schema, text_field
from web.task_forms import TaskForm
from workflows.data.models import Measure
from workflows.data.releases.description import LONGEST_LINE, LONGEST_TEXT, OBJECTIVES
from workflows.data.releases.preview import lacks_source


def release_form(read: Reading, measure: Measure) -> TaskForm:
    """Return the form. Its keys are the fields of `Terms`."""
    licences = [
        ("cc-by", _("Free to use, with credit (CC BY)")),
        ("cc-by-sa", _("With credit, under the same licence (CC BY-SA)")),
        ("cc-nc", _("With credit, not for commercial use (CC BY-NC)")),
    ]
    email = text_field("contact_email", _("Public email address"), hint=_("Use the office's address, not a person's."))
    source = text_field("default_source", _("Source of the values that name none"))
    objectives = choices([(one, one) for one in OBJECTIVES])
    fields = (
        text_field("notes", _("Description for the public"), longest=LONGEST_TEXT) | {"type": "textarea"},
        email | {"validate": {"required": True, "maxLength": LONGEST_LINE, "validationType": "email"}},
        *([source] if lacks_source(read.session, measure) else []),
        choice_field("licence", _("Data licence"), values=choices(licences)),
        {"type": "checkbox", "key": "hide_small", "label": _("Hide counts of 1 to 4 people")},
        {"type": "checkbox", "key": "provisional", "label": _("Include provisional figures and estimates")},
        folded(text_field("keywords", _("Keywords"), hint=_("Separate them with commas.")), always=True),
        folded(choice_field("objective", _("Purpose of the data"), values=objectives), always=True),
    )
    return page_form(read, schema("data_release", *fields))
