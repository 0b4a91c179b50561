"""The page on which a planner chooses, by their results, which projects of the previous plan to continue.

A one-off work, such as a building, does not recur, so it needs no money once it is finished or under contract.
"""

from __future__ import annotations

from dataclasses import dataclass

from flask import flash, redirect, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.confirmations import confirm_count
from saanphaen.web.core.inputs import Many
from saanphaen.web.core.record_forms import Checklist, Form
from saanphaen.workflows.budget.evaluation.carried_results import (
    is_contracted_one_off,
    is_finished_one_off,
    previous_results,
)
from saanphaen.workflows.budget.evaluation.figures import OUTCOMES, ProjectResult
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.plans.content.new_plan.copying import (
    can_carry_over,
    carry_projects,
    previous_content,
    projects_to_carry,
)
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.models import Document


@dataclass(frozen=True, slots=True)
class CarryCandidate:
    """A project of the previous plan that the draft does not have."""

    uid: str
    name: str
    satang: int
    years: list[int]  # The years (B.E.) in which the new plan would request the money.
    result: ProjectResult | None
    is_contracted: bool  # Whether a running contract completes this one-off work before the new period.

    @property
    def is_done(self) -> bool:
        """Whether the project is a finished one-off work."""
        return self.result is not None and is_finished_one_off(self.result)

    @property
    def is_funded(self) -> bool:
        """Whether the project is already funded, so that a new plan would request its money twice."""
        return self.is_done or self.is_contracted


class CarryForm(Form):
    """Copies the selected projects. An empty plan also gets the rest of the previous plan's content."""

    uid = Checklist[str](_l("Projects"), required=False)
    ticked_uids = Many(str, name="uid")

    def __init__(self, read: Reading, document: Document) -> None:
        super().__init__()
        session = read.session
        draft = get_working_content(session, document)
        self.offers: list[CarryCandidate] = []
        # Whether the draft is still empty.
        self.begins_plan = False
        # False for a yearly revision, which covers the same five years as the previous plan.
        self.is_new_period = False
        if not can_carry_over(session, document):
            self.change("uid", required=True)
            return
        source = previous_content(read, document)
        results = previous_results(session, document, day_of(read.now))
        self.begins_plan = not draft.items
        self.is_new_period = draft.frame.first_year != source.frame.first_year
        names = {project.uid: project.body.name for project in source.every(Project)}
        shift = draft.frame.first_year - source.frame.first_year
        first_year = to_buddhist_year(draft.frame.first_year)
        missing = projects_to_carry(source, draft)
        for uid, name in names.items():
            if uid in missing:
                money = source.money(uid)
                years = [to_buddhist_year(year + shift) for year, satang in money.items() if satang]
                result = results.get(uid)
                is_contracted = self.is_new_period and result is not None and is_contracted_one_off(result, first_year)
                self.offers.append(CarryCandidate(uid, name, sum(money.values()), years, result, is_contracted))
        self.change("uid", choices=names, required=not self.begins_plan)

    def ticked(self) -> set[str]:
        """Return the uids of the projects that the user selected, or the default selection for an empty plan."""
        if request.method == "POST" or not self.begins_plan:
            return set(self.ticked_uids)
        return {offer.uid for offer in self.offers if not (offer.is_funded and self.is_new_period)}

    def offers_by_group(self) -> dict[str, list[CarryCandidate]]:
        """Return the candidate projects by heading, each group sorted by result."""
        offers = sorted(self.offers, key=lambda offer: OUTCOMES.index(offer.result.outcome) if offer.result else 0)
        return {
            _("Finished one-off works"): [offer for offer in offers if offer.is_done],
            _("One-off works that are already funded and under contract"): [
                offer for offer in offers if offer.is_contracted and not offer.is_done
            ],
            _("Projects that can continue"): [offer for offer in offers if not offer.is_funded],
        }


def choose_projects(plan_key: str) -> ResponseReturnValue:
    """Show the choice to a writer of the plan, or copy the chosen projects."""
    with reading() as read:
        document = get_writable_plan(read, plan_key, actor=current_user.actor)
        form = CarryForm(read, document)
    if saved := form.submit(lambda uow: carry_projects(uow, plan_key, form.uid)):
        message = _("Projects copied from the previous plan: %(count)s.", count=saved.result)
        if form.begins_plan:  # The chapters and goals are copied even without a project.
            flash(message, "done")
        else:
            confirm_count(saved.result, len(set(form.uid)), message)
        endpoint = "writing.index" if form.begins_plan else "projects.index"
        return redirect(url_for(endpoint, **(request.view_args or {})), 303)
    return form.render("evaluation/carried_projects.html", document=document)
