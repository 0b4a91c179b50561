"""Adds a notice to the forms whose texts partners read, and checks those texts for names and numbers.

Partners are outside organisations that are consulted on a plan. They must not see personal data.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms.personal_data_check import FOR_PARTNERS, personal_data_check_settings
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.plans.access.partner_masking import names_on_record
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP, HOLD_MEETING_STEP, SENDING_STEPS

_NOTE: Final = (("comment",), _l("Partners, reviewers and auditors will read your note on this edition."))
_PARTNER_VISIBLE_FIELDS: Final = {
    GIVE_OPINION_STEP: (
        ("on_what", "text"),
        _l(
            "The plan's unit, reviewers and auditors will read your opinions with the name of your office. Other "
            "partners read the text and your sector; if few from your sector are invited, they may be able to "
            "identify you."
        ),
    ),
    HOLD_MEETING_STEP: (
        ("on_what", "text", "summary"),
        _l(
            "Partners, reviewers and auditors will read the summary and the opinions. Partners will not see who "
            "attended or spoke."
        ),
    ),
    (HOLD_MEETING_STEP[0], "answer"): (
        ("reason",),
        _l("Partners, reviewers and auditors will read your answers and reasons."),
    ),
    **{(step.process_id, step.element_id): _NOTE for step in SENDING_STEPS if step.element_id != "draft"},
}
"""For each process and step, the keys of the fields that partners read and the notice to show."""


def register(panels: Panels) -> None:
    """Register the notice and the check for personal data."""
    panels.contribute(_readers_notice_panel, order=40, details=[])
    for step in _PARTNER_VISIBLE_FIELDS:
        panels.add_live_variables(*step, _name_check_variables)


def _readers_notice_panel(_read: Reading, task: Task) -> Contribution | None:
    fields_and_notice = _PARTNER_VISIBLE_FIELDS.get((task.process_id, task.element_id))
    return Contribution("plans/slots/readers.html", {"notice": fields_and_notice[1]}) if fields_and_notice else None


def _name_check_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the names to check for. A partner's form gets only their own, as a warning would reveal others."""
    step = (task.process_id, task.element_id)
    if step == GIVE_OPINION_STEP:
        office = text(mapping(task.variables.get("participant")), "name")
        return {
            FOR_PARTNERS: personal_data_check_settings(_PARTNER_VISIBLE_FIELDS[step][0], [current_user.name], office)
        }
    document = find_document(read.session, task.business_key or "")
    names = names_on_record(read.session, document.id) if document is not None else []
    return {FOR_PARTNERS: personal_data_check_settings(_PARTNER_VISIBLE_FIELDS[step][0], names)}
