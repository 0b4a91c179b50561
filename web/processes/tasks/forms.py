"""The form that reassigns a task."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.inputs import Code
from web.core.record_forms import Form, LongText

MAX_REASON_LENGTH: Final = 1_000


class ReassignForm(Form):
    """Gives a task to a colleague. The page draws the search itself, so that its closed dialog looks nobody up."""

    colleague = Code()
    typed_reason = Code(name="reason")  # A search shows it again without validating it.
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2)
