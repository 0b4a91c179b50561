"""The forms that answer the rules' questions and override their results."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.datastructures import MultiDict

from saanphaen.web.core.inputs import Button, Input, Many
from saanphaen.web.core.record_forms import Form, Hidden, LongText
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.content.objects.rule_facts import FLAGS, Facts, Works


class SentFacts(Input[Facts]):
    """The inputs of the `fact_fields` macro. An unknown kind of work counts as unanswered."""

    @override
    def read(self, sent: MultiDict[str, str]) -> Facts:
        works = next((kind for kind in Works if kind == sent.get("works")), None)
        return Facts(works=works, **{name: bool(sent.get(name)) for name in FLAGS})


class AnswersForm(Form):
    """Gives the ticked projects the same answers."""

    projects = Many(str)
    facts = SentFacts()

    @property
    @override
    def html_id(self) -> str:
        return "works" if self.projects else "all"


class OverrideForm(Form):
    """Overrides a blocking result for the amount that the page showed, or withdraws the override."""

    project = Hidden(str)
    result = Hidden(str)
    amount = Hidden(int)
    withdraw = Button()
    reason = LongText(
        _l("Reason and basis for the override"),
        hint=_l("It is printed with your name. It lapses if the relevant answers change or the amount rises."),
        limit=MAX_REASON_LENGTH,
        height=2,
    )
