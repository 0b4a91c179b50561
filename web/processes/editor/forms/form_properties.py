"""Edits the properties of a whole form: its name, its submit button's label and the text above that button."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Final

from flask import abort
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork, form_ids
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import EditForm, Form, Text
from saanphaen.web.processes.editor.forms.document import FormDocument, extension_settings

MAX_NAME_LENGTH: Final = 100
_JSON_PROPERTIES: Final = {"submit_label": "submitLabel", "confirm": "confirm"}
_INVALID_IN_FILE_NAME: Final = re.compile(r'[\\/:*?"<>|=%\x00-\x1f]|^\.')


class FormName(Form):
    """The name of a form, which must differ from those that are `taken`."""

    # The prefix of the HTML inputs' names, the same as in task forms.
    name_prefix = "v:"
    taken: Collection[str] = ()

    name = Text(_l("Form name"), limit=MAX_NAME_LENGTH)

    @override
    def check(self, _read: Reading, /) -> None:
        if _INVALID_IN_FILE_NAME.search(self.name):
            self.add_error("name", _("Do not use characters such as / : * ? and =."))
        elif self.name in self.taken:
            self.refuse_name()

    def refuse_name(self) -> None:
        """Add the error that the name is already in use."""
        self.add_error("name", _("Another form has this name already."))


class FormProperties(FormName, EditForm[FormDocument]):
    """The name of a draft's form, its submit button's label and the text above that button."""

    submit_label = Text(_l("Submit button label"), limit=60, required=False, name="submit")
    confirm = Text(_l("Text above the button"), limit=500, required=False)

    def __init__(self, draft_id: int, name: str, document: FormDocument, names: Collection[str] = ()) -> None:
        self.draft_id = draft_id
        self.present_name = name
        self.taken = set(names) - {name}
        super().__init__(document)
        self.change("name", hint=_("Steps that use it are updated automatically."))

    @override
    def values_of(self, document: FormDocument, /) -> Mapping[str, object]:
        extension = extension_settings(document.root)
        return {
            "name": self.present_name,
            **{key: extension.get(json_property) for key, json_property in _JSON_PROPERTIES.items()},
        }

    @override
    def lock(self, uow: UnitOfWork) -> FormDocument:
        """Return the form as it is stored now. No lock is needed, because saving checks the draft's revision."""
        files = uow.drafts.files(self.draft_id)
        return FormDocument(files[form_ids(files).get(self.present_name) or abort(404)])


def write_form_properties(document: FormDocument, values: Mapping[str, object]) -> None:
    """Write the submitted properties into a form."""
    extension = dict(extension_settings(document.root))
    for key, json_property in _JSON_PROPERTIES.items():
        if values.get(key):
            extension[json_property] = str(values[key])
        else:
            extension.pop(json_property, None)
    if extension or "saanphaen" in document.root:
        document.root["saanphaen"] = extension
    document.root["id"] = str(values["name"])
