"""The form for proposing a version, which asks for a description, an effective date and a version tag."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping
from functools import cache
from typing import TypedDict

from flask_babel import gettext as _

from engine import Draft, DraftState
from web.core.composition import Reading, evaluate
from web.core.forms.confirm_questions import PageForm
from web.core.forms.date_ranges import limit_years_from_today
from web.core.http.preferences import select_locale
from web.core.task_forms import BoundForm, parse_form
from web.core.task_forms.date_limits import TODAY
from web.core.task_forms.schema import FormSchema
from web.core.text.formatting import bangkok_date
from workflows.core.calendar import BANGKOK


class ProposalDetails(TypedDict):
    """The details of a proposal, as keyword arguments for the engine."""

    note: str
    effective_at: dt.datetime | None
    version_tag: str | None
    # The legal change that allows the proposal, if one is needed.
    grounds: str


def proposal_form(
    read: Reading,
    form_data: Mapping[str, list[str]] | None = None,
    *,
    ask_legal_grounds: bool = False,
    draft: Draft | None = None,
) -> BoundForm:
    """Return the submitted form, or a new one filled from the draft's last proposal.

    With `ask_legal_grounds`, the form also asks for the legal change that allows the proposal.
    """
    form = PageForm(
        _schema(select_locale(), grounds=ask_legal_grounds), evaluate=evaluate, today=bangkok_date(read.now)
    )
    return form.open(_last_proposal(read, draft) if draft else {}) if form_data is None else form.submit({}, form_data)


def _last_proposal(read: Reading, draft: Draft) -> dict[str, object]:
    if draft.proposed_by is None or draft.state is not DraftState.EDITING:
        return {}
    starts = draft.effective_at
    return {
        "note": draft.note,
        "effective": bangkok_date(starts).isoformat() if starts and starts > read.now else None,
        "version_tag": draft.version_tag,
        "grounds": read.proposals.grounds(draft.id),
    }


def proposal_details(form: BoundForm) -> ProposalDetails:
    """Return the details from a valid proposal form."""
    return {
        "note": str(form.values["note"]),
        "effective_at": _beginning_of(form.values.get("effective")),
        "version_tag": str(form.values.get("version_tag") or "") or None,
        "grounds": str(form.values.get("grounds") or ""),
    }


def _beginning_of(day: object) -> dt.datetime | None:
    """Return the time at which a day begins in Thailand, or None if no day was chosen."""
    if not day:
        return None
    date = day if isinstance(day, dt.date) else dt.date.fromisoformat(str(day))
    return dt.datetime.combine(date, dt.time.min, BANGKOK)


@cache
def _schema(_locale: str, *, grounds: bool) -> FormSchema:
    """Build the form's schema. `_locale` is only a cache key, because the labels are translated."""
    grounds_field = {
        "type": "textarea",
        "key": "grounds",
        "label": _("Legal change that allows this"),
        "description": _("Cite the law or order, its section and its effective date. The approver confirms it."),
        "validate": {"required": True, "maxLength": 1000},
    }
    components = [
        *([grounds_field] if grounds else []),
        {
            "type": "textarea",
            "key": "note",
            "label": _("What changes, and why"),
            "description": _("The approver reads this first. It is kept with the version permanently."),
            "validate": {"required": True, "maxLength": 1000},
        },
        {
            "type": "datetime",
            "subtype": "date",
            "key": "effective",
            "dateLabel": _("Effective date (leave empty to take effect on approval)"),
            # The limit is ten years ahead, and a date more than a year ahead needs confirmation.
            "saanphaen": {
                "earliest": TODAY,
                "latest": [limit_years_from_today(10), limit_years_from_today(1, ask=True)],
            },
        },
        {
            "type": "textfield",
            "key": "version_tag",
            "label": _("Name of the version"),
            "description": _("For example 2571-1. Other diagrams can use this name to call this specific version."),
            "validate": {"maxLength": 60},
        },
    ]
    return parse_form(json.dumps({"type": "default", "id": "proposal", "components": components}, ensure_ascii=False))
