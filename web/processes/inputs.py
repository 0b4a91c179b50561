"""The inputs that several pages about processes share."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.repair_fields import reason_problem
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH


class ShowAllQuery(Query):
    """Whether a list also shows its closed entries."""

    show_all = Parameter(lambda text: text == "1", default=False, name="all")


class StepQuery(Query):
    """A diagram of a draft, and one of its steps."""

    file = Code()
    step = Code()


class RevisionAction(Action):
    """The revision of the draft or instance that the user saw."""

    revision = Parameter(int, default=0)


class ReasonForm(Form):
    """Asks for a reason in words, which is kept in a case's history."""

    # `check` requires it, with a message that says why.
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2, required=False, one_of=True)

    @override
    def check(self, _read: Reading, /) -> None:
        if problem := reason_problem(self.reason):
            self.add_error("reason", problem)
