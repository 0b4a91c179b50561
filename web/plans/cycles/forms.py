"""The forms for opening and rescheduling planning cycles, in the same schema as task forms.

The key "saanphaen" holds this application's extensions, where "folded" puts a field into a collapsed section. The
schemas contain translated text, so `_locale` is a parameter only to key their caches.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.date_ranges import DUE_DATE_LIMITS, limit_years_from_today
from web.core.forms.page_forms import (
    choice_field,
    choices,
    date_field,
    page_form,
    reason_field,
    schema,
    text_field,
    with_extensions,
)
from web.core.http.preferences import select_locale
from web.core.task_forms import TaskForm
from web.core.task_forms.date_limits import TODAY
from web.core.task_forms.schema import FormSchema
from web.core.text import labels
from web.core.text.translated_names import translated
from workflows.organization.geography import NATION
from workflows.organization.structure.installation_scope import served_unit_code
from workflows.plans.schedule.cycles import CABINET_VERBS, ENDING_BODIES
from workflows.plans.schedule.local_calendar import local_calendar_steps
from workflows.plans.states import CycleKind

ALL_UNITS = "*"
"""The option value for all units. An empty value would mean that nothing was chosen."""
# fiscal years in the Buddhist era
MIN_FISCAL_YEAR = 2500
MAX_FISCAL_YEAR = 2699
MAX_NOTICE_DAYS = 90
ANNOUNCED = "announced"
DRAFTED = "drafted"
"""The two sources of a cycle's criteria."""


def opening_form(read: Reading) -> TaskForm:
    """Return the form for a new cycle's settings. The units are chosen in a separate picker."""
    return page_form(read, _opening_schema(select_locale(), served_unit_code(read.session)))


def withdrawal_form(read: Reading) -> TaskForm:
    """Return the form that undoes a rescheduling."""
    return page_form(read, _withdrawal_schema(select_locale()))


def joining_form(read: Reading) -> TaskForm:
    """Return the form for the due dates of joining units. Its variable `calendar` holds the proposed dates."""
    return page_form(read, _joining_schema(select_locale()))


def build_reschedule_form(read: Reading) -> TaskForm:
    """Return the form that reschedules a step. The lists of steps and units are form variables."""
    return page_form(read, _reschedule_schema(select_locale()))


@cache
def _opening_schema(_locale: str, unit: str) -> FormSchema:
    """Build the form for a new cycle. `unit` is the nation, province or cluster that the installation serves."""
    return schema(
        "cycle-opening",
        {
            "type": "radio",
            "key": "kind",
            "label": _("Cycle type"),
            "values": choices(
                [(kind.value, str(labels.CYCLE_KINDS[kind])) for kind in (CycleKind.NEW_PLAN, CycleKind.REVISION)]
            ),
            "validate": {"required": True},
        },
        year_field("fiscal_year", _("Fiscal year (C.E. or B.E.)")),
        _period_year("plan_from", _("First year of the plan"), unit),
        _period_year("plan_to", _("Last year of the plan"), unit),
        _first_step(unit)
        if unit != NATION
        else {
            "type": "radio",
            "key": "criteria",
            "label": _("Criteria and calendar"),
            "values": choices(
                [
                    (
                        ANNOUNCED,
                        _("Already announced: record them from the circular and start the plans immediately"),
                    ),
                    (DRAFTED, _("Not yet announced: draft them here for the policy committee and cabinet")),
                ]
            ),
        },
        {
            "type": "select",
            "key": "cabinet_verb",
            "label": _("Default cabinet resolution"),
            "description": _("Proposed when cabinet's resolution is recorded; it can be changed there for each plan."),
            "saanphaen": {"folded": "always"},
            "values": choices([(verb.value, str(labels.CABINET_OUTCOMES[verb])) for verb in CABINET_VERBS]),
            "validate": {"required": True},
        },
        {
            "type": "select",
            "key": "ending_body",
            "label": _("Who can end a plan by not approving it"),
            "description": _("All other bodies send back, or pass on with a negative opinion."),
            "saanphaen": {"folded": "always"},
            "values": choices([(body.value, str(labels.BODIES[body])) for body in ENDING_BODIES]),
        },
        {
            "type": "number",
            "key": "notice_days",
            "label": _("Minimum notice for the consultative meeting"),
            "saanphaen": {"folded": "always"},
            "validate": {"required": True, "min": 0, "max": MAX_NOTICE_DAYS},
            "decimalDigits": 0,
            "appearance": {"suffixAdorner": _("days")},
        },
    )


def calendar_field(label: str, within: Mapping[str, object]) -> Mapping[str, object]:
    """Return the list of due dates, whose rows come from the variable `calendar`."""
    # A FEEL check for each row, in which `after` is the name of the step that must come first.
    too_early = {
        "when": "=some other in calendar satisfies other.label = after and other.due > due",
        "say": _("This date must not come before that of “%(step)s”. Change one of the two.", step="{{after}}"),
        "refuse": True,
    }
    due = date_field("due", _("Due date"), within=within)
    return {
        "type": "dynamiclist",
        "path": "calendar",
        "label": label,
        "components": [
            with_extensions(text_field("label", _("Step")), shown=True),
            with_extensions(due, checks=[too_early]),
        ],
        "allowAddRemove": False,
        "saanphaen": {"source": "=calendar", "fixedRows": True, "keep": ["step", "after"], "paste": True},
    }


@cache
def _joining_schema(_locale: str) -> FormSchema:
    within = {"earliest": TODAY, "latest": limit_years_from_today(2)}
    return schema("cycle-joining", calendar_field(_("Dates for these units"), within))


@cache
def _withdrawal_schema(_locale: str) -> FormSchema:
    return schema(
        "cycle-withdrawal",
        choice_field("reissue", _("Reschedule"), valuesKey="reissues"),
        reason_field(_("Reason"), hint=_("It is kept permanently and shown with the date.")),
    )


@cache
def _reschedule_schema(_locale: str) -> FormSchema:
    return schema(
        "cycle-reissue",
        {"type": "select", "key": "step", "label": _("Step"), "valuesKey": "steps", "validate": {"required": True}},
        {
            "type": "select",
            "key": "unit",
            "label": _("Applies to"),
            "valuesKey": "units",
            "validate": {"required": True},
        },
        date_field("due", _("New date"), within=DUE_DATE_LIMITS),
        {
            "type": "textfield",
            "key": "order_ref",
            "label": _("Authorising order or resolution"),
            "description": _("For example: cabinet resolution of 19 August 2025, or the number of a circular."),
            "validate": {"required": True, "maxLength": 300},
        },
        {
            "type": "textarea",
            "key": "reason",
            "label": _("Reason"),
            "description": _("It is kept permanently and shown with the date."),
            "validate": {"required": True, "maxLength": 2000},
        },
    )


def year_field(key: str, label: str) -> Mapping[str, object]:
    """Return a required year, which is typed in either era and stored in the Buddhist Era."""
    limits = {"required": True, "min": MIN_FISCAL_YEAR, "max": MAX_FISCAL_YEAR}
    return {"type": "number", "key": key, "label": label, "validate": limits, "decimalDigits": 0}


def _period_year(key: str, label: str, unit: str) -> Mapping[str, object]:
    if unit == NATION:
        return year_field(key, label)
    return {
        **year_field(key, label),
        "description": _("If this is empty, a revision keeps the years of its plan and a new plan runs for five."),
        "validate": {"min": MIN_FISCAL_YEAR, "max": MAX_FISCAL_YEAR},
        "saanphaen": {"folded": "always"},
    }


def _first_step(unit: str) -> Mapping[str, object]:
    steps = [step for step in local_calendar_steps(unit, CycleKind.NEW_PLAN)[1:] if step.code != "cluster_inputs"]
    return {
        "type": "select",
        "key": "first_step",
        "label": _("Next step, if the work has already started"),
        "description": _(
            "The calendar asks for no dates of earlier steps. Leave this empty to start at the beginning."
        ),
        "values": choices([(step.code, translated(step.name)) for step in steps]),
    }
