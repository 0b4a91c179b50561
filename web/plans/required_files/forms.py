"""The form with which administrators change what a submission step demands."""

from __future__ import annotations

from http import HTTPStatus

from flask_babel import gettext as _
from typing_extensions import override

from saanphaen.web.core.inputs import Button, ByKey
from saanphaen.web.plans.plan_page.reason_form import ReasonForm
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.editions.required_files import RuleChanged


class RulesForm(ReasonForm):
    """The reason for a change. The page draws the choice for each rule."""

    entries = ByKey("")
    everywhere = Button()

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, RuleChanged):
            self._status = HTTPStatus.CONFLICT
            self.problems.append(_("Somebody has changed some of this in the meantime. Review it again, then save."))
        else:
            super().show_refusal(error)
