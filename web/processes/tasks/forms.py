"""The form that reassigns a task."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.inputs import Code
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH


class ReassignForm(Form):
    """Gives a task to a colleague. The page draws the search itself, so that its closed dialog looks nobody up."""

    colleague = Code()
    typed_reason = Code(name="reason")  # A search shows it again without validating it.
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2)
