"""Translates the message that tells a user why an action was rejected, and what to do.

A domain error declares its own `user_message`. The engine knows nothing of plans or pages, so this application's
wording for the engine's errors is here.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import gettext

from saanphaen.engine import EngineError
from saanphaen.workflows.core.errors import N_, DomainError

ENGINE_MESSAGES: Final[Mapping[str, str]] = {
    "task_not_active": N_("This task is finished or cancelled already. Check the current status."),
    "task_followed": N_(
        "A completed task can only be withdrawn before anyone acts on its result. Ask the owner of the next step to "
        "send it back."
    ),
    "task_already_claimed": N_("Someone else has claimed this task. Ask them to release or reassign it."),
    "instance_not_active": N_("This work has ended or is paused, so it cannot continue. Check the current status."),
    "draft_changed": N_("Somebody has saved this draft since you opened it. Check the current status."),
    "incident_stops_instance": N_(
        "The case cannot continue, so its incident stays open. Try the step again, or repair or end the case."
    ),
    "version_gets_stuck": N_(
        "Cases get stuck in the previous version, so this case cannot return to it. Migrate it to a corrected version."
    ),
    "draft_overtaken": N_("Nothing is approved yet: merge the draft with the version in force first."),
    "draft_not_editable": N_(
        "The draft's status no longer allows this action. See its page for the available actions."
    ),
    "idempotency_mismatch": N_(
        "This form was already submitted with different values, which are kept. Reload the page to change them."
    ),
    "decided_by_others": N_(
        "Only a step's decision makers can set its result, and only the unit can choose its edition. Ask them to "
        "correct it, or send the plan back to their step."
    ),
    "invalid_variables": N_("An answer cannot be saved as it is. Check very long numbers and unusual characters."),
    "invalid_argument": N_("A required field is empty or has the wrong format. Correct it and submit again."),
    "expression_error": N_(
        "A condition of the process cannot be evaluated with these answers. Check them, or tell the administrator."
    ),
    "deployment_rejected": N_("This process has validation errors. Open its draft and fix them first."),
    "unreadable_xml": N_("This file cannot be read as a diagram. Export it again as BPMN 2.0."),
    "repair_refused": N_(
        "The plan could not continue after this repair, so nothing was changed. Check the preview and choose another "
        "repair."
    ),
}


def user_message(error: DomainError | EngineError | type[DomainError | EngineError]) -> str:
    """Return the translated message of an error or its class, or an empty string if it has none.

    Placeholders stay in the text, and `specific_error_message` fills them from the error's facts.
    """
    # Some domain errors extend an engine error instead of `DomainError`.
    message = getattr(error, "user_message", "") or ENGINE_MESSAGES.get(error.code)
    return str(gettext(message)) if message else ""
