"""Parts given to offices: the form that gives one, and the way from the office's task to its part."""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _

from engine import Task
from web.core.composition import Reading
from web.core.page_forms import choice_field, choices, date_field, page_form, schema, text_field, years_away
from web.core.panels import Panel
from web.task_forms import TaskForm
from web.task_forms.date_limits import TODAY
from workflows.content.assigned import Assigned
from workflows.content.assigning import offices_to_ask
from workflows.organization.doers import PART_OF_A_PLAN
from workflows.plans.documents import find_document
from workflows.plans.values import text

_DUE: Final = {"earliest": TODAY, "latest": years_away(2)}


def assignment_form(read: Reading, unit: str) -> TaskForm:
    """Return the form that asks which office writes a part, and until when."""
    offices = choices(list(offices_to_ask(read.session, unit, read.now).items()))
    note = text_field("note", _("What the office is asked for"), longest=2000, required=False)
    asked = (
        choice_field("position", _("Office that writes it"), values=offices),
        date_field("due", _("To be written by"), within=_DUE),
        {**note, "type": "textarea"},
    )
    return page_form(read, schema("assignment", *asked))


def said_on_handing_in(read: Reading, given: Assigned | None) -> str:
    """Return what an office has written to the plan's writers with its part."""
    return (text(read.instances.get(given.run).variables, "comment") or "") if given and not given.task else ""


def part_panel(read: Reading, task: Task) -> Panel | None:
    """What an office is asked to write, and the way there."""
    plan, uid = text(task.variables, "plan"), text(task.variables, "part")
    if task.process_id != PART_OF_A_PLAN or not plan or not uid or find_document(read.session, plan) is None:
        return None
    cycle, unit = plan.split("/")
    context = {"address": url_for("writing.part", cycle=cycle, unit=unit, uid=uid)}
    context["request"] = text(task.variables, "request") or ""
    return Panel("part", _("The part that your office writes"), "writing/_panel_part.html", context, first=True)
