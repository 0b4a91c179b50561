"""The form for the registry's number of a signed letter."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext


class LetterNumberForm(Form):
    """The number of one letter. `previous` is the number that the page showed."""

    number = Text(_l("Letter number"), limit=80)
    previous = Parameter(str)

    def __init__(self, letter: LetterContext) -> None:
        super().__init__({"number": letter.number}, instance=letter.task.id)
