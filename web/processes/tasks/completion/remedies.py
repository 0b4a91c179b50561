"""Names what blocks a step of a plan, and links to the page on which it is fixed.

A task's page and the form that records the task from paper show the same texts and links. An error about one office's
part of a plan has no fact `plan` and gets no link, because that office may not open the pages of the whole plan.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import cast

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import EngineError
from saanphaen.web.core.navigation import Link
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.text.formatting import long_date, number
from saanphaen.web.core.text.plan_content import GAPS, KINDS
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.page_sections.required_files import can_return_plan
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.plans.content.checks.finding_types import Gap
from saanphaen.workflows.plans.documents.models import PrintState


def describe_blocked_step(error: DomainError, form: BoundForm | None) -> str:
    """Return a message that uses the error's facts, or an empty string if its general message says everything."""
    facts = error.facts
    message = ""
    if error.code == "findings_block" and "plan" in facts:
        message = f"{_describe_findings(error)} {_advise_on_findings(error, form)}"
    elif error.code == "papers_not_ready" and facts.get("state") == PrintState.FAILED:
        message = _(
            "The forms of this edition could not be printed. Print them again, or ask a planner to choose “Continue "
            "without printed forms”."
        )
    elif error.code == "window_open" and "until" in facts:
        message = _(
            "The public can send opinions until %(date)s. Continue after that day, or ask the governor or cluster "
            "head to shorten the comment period.",
            date=long_date(as_day(facts["until"])),
        )
    elif error.code == "calendar_refused" and "undated_steps" in facts:
        step_names = map(translated, cast("Iterable[str]", facts["undated_steps"]))
        message = _("Enter a date for these steps: %(steps)s.", steps=", ".join(step_names))
    elif error.code == "process_blocked" and facts.get("has_failed"):
        message = _("An automatic step of the process failed, so nothing was recorded. Tell the administrator.")
    return str(message)


def remedy_links(errors: Iterable[DomainError | EngineError]) -> list[Link]:
    """Return the links to the pages on which these errors are fixed."""
    links = (_remedy_link(error) for error in errors if isinstance(error, DomainError) and "plan" in error.facts)
    return [link for link in links if link is not None]


def _remedy_link(error: DomainError) -> Link | None:
    facts = error.facts
    cycle, _separator, unit = str(facts["plan"]).partition("/")
    match error.code:
        case "findings_block":
            is_single = facts["count"] == 1
            label = _("Open the finding") if is_single else _("Open the findings")
            url = url_for("findings.index", cycle=cycle, unit=unit, about=facts["uid"] if is_single else None)
        case "funders_unconfirmed":
            label = _("Confirm the funders")
            url = url_for("findings.funders", cycle=cycle, unit=unit)
        case "comments_open":
            label = _("Open the comments")
            url = url_for("writing.comments", cycle=cycle, unit=unit)
        case "papers_not_ready":
            label = _("Open the printed forms")
            url = url_for("documents.show", cycle=cycle, unit=unit, file_id=facts["file_id"])
        case "no_projects":
            label = _("Open the proposals")
            url = url_for("proposals.index", document_id=facts["document_id"])
        case "rules_block":
            label = _("Open the criteria check")
            url = url_for("action_rules.checks", document_id=facts["document_id"], status="blocked")
        case _:
            return None
    return Link(label, url)


def _describe_findings(error: DomainError) -> str:
    """Name the first blocking finding and its object. A finding about the whole plan has no object."""
    facts = error.facts
    finding = str(GAPS[Gap(str(facts["gap"]))])
    if facts["kind"]:
        kind = KINDS[str(facts["kind"])]
        finding = f"{kind} “{facts['name']}”: {finding}" if facts["name"] else f"{kind}: {finding}"
    if facts["count"] == 1:
        return str(_("A finding blocks this step. %(finding)s", finding=finding))
    count = number(cast("int", facts["count"]))
    return str(_("%(count)s findings block this step. The first is: %(finding)s", count=count, finding=finding))


def _advise_on_findings(error: DomainError, form: BoundForm | None) -> str:
    if not error.facts["is_sealed"]:
        return str(_("A planner must fix each finding, or dismiss it with a reason where allowed."))
    if can_return_plan(form):
        return str(_("Return the plan to its writers."))
    return str(_("This edition is frozen, so a planner must correct the plan and submit the next edition."))
