"""What is said about a form as a whole: its name, the word of its button, and what is told before it is pressed."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import add_error, page_form, schema, text_field
from web.core.task_forms import BoundForm
from web.processes.editor.forms.document import FormDocument, own_part

Typed = Mapping[str, Sequence[str]]
LONGEST: Final = 100
_PLACES: Final = {"submit": "submitLabel", "confirm": "confirm"}
_NO_FILE_NAME: Final = re.compile(r'[\\/:*?"<>|=%\x00-\x1f]|^\.')


def new_form(read: Reading, taken: Collection[str], typed: Typed | None = None) -> BoundForm:
    """Return the form with which a new form is begun, empty or with what was typed."""
    form = page_form(read, schema("new-form", text_field("name", _("Form name"), longest=LONGEST)))
    return form.open({}) if typed is None else _checked(form.submit({}, typed), taken)


def about_form(
    read: Reading, document: FormDocument, name: str, taken: Collection[str] = (), typed: Typed | None = None
) -> BoundForm:
    """Return the form about a form, with what it says or with what was typed."""
    hint = _("Steps that use it are updated automatically.")
    fields = schema(
        "about-form",
        text_field("name", _("Form name"), hint=hint, longest=LONGEST),
        text_field("submit", _("Submit button label"), longest=60, required=False),
        text_field("confirm", _("Text above the button"), longest=500, required=False),
    )
    own = own_part(document.root)
    known = {"name": name, **{key: own.get(place) for key, place in _PLACES.items()}}
    form = page_form(read, fields)
    return form.open(known) if typed is None else _checked(form.submit(known, typed), set(taken) - {name})


def write_about(document: FormDocument, values: Mapping[str, object]) -> None:
    """Write what was said about a form into it."""
    own = dict(own_part(document.root))
    for key, place in _PLACES.items():
        if values.get(key):
            own[place] = str(values[key])
        else:
            own.pop(place, None)
    if own or "saanphaen" in document.root:
        document.root["saanphaen"] = own
    document.root["id"] = str(values["name"])


def _checked(bound: BoundForm, taken: Collection[str]) -> BoundForm:
    name = str(bound.values.get("name") or "")
    if _NO_FILE_NAME.search(name):
        add_error(bound, "name", _("Do not use characters such as / : * ? and =."))
    elif name in taken:
        add_error(bound, "name", _("Another form has this name already."))
    return bound
