"""The forms that name a new part, project or set, and that rename a set."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.inputs import Code, Parameter
from saanphaen.web.core.record_forms import Form, Hidden, Text

_MAX_NAME_LENGTH: Final = 10_000


class NameForm(Form):
    """The name of an object. Only the browser requires it, because a draft may have objects without names."""

    name = Text(
        _l("Name"),
        limit=_MAX_NAME_LENGTH,
        required=False,
        one_of=True,
        attributes={"required": "required"},
    )


class NewObjectForm(NameForm):
    """A new object of a kind, below a parent or in a set."""

    kind = Hidden(str)
    parent = Hidden(str)
    project_set = Hidden(str, name="set")

    def __init__(self, instance: str = "new", label: str = "") -> None:
        super().__init__(instance=instance)
        if label:
            self.change("name", label=label)


class SetForm(NameForm):
    """Renames or removes a set of projects at the revision that the page showed."""

    uid = Code()
    revision = Parameter(int, default=0)
    act = Code()

    def __init__(self, name: str = "") -> None:
        super().__init__({"name": name}, instance="set")
        self.change("name", label=_l("Name of the set"))
