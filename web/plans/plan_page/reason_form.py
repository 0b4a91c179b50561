"""The form for a reason that is kept in the history."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.repair_fields import reason_problem
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH


class ReasonForm(Form):
    """A reason in words. It may be left empty unless `is_needed`."""

    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, required=False, one_of=True, height=2)

    def __init__(self, hint: str, *, is_needed: bool = True, instance: str = "") -> None:
        super().__init__(instance=instance)
        self.is_needed = is_needed
        self.change("reason", hint=hint)

    @override
    def check(self, _read: Reading, /) -> None:
        if (self.is_needed or self.reason) and (problem := reason_problem(self.reason)):
            self.add_error("reason", problem)
