"""Translates the message that tells a user why an action was rejected, and what to do.

A domain error declares its own `user_message`. The engine knows nothing of plans or pages, so this application's
wording for the engine's errors is here.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import gettext

from engine import (
    DecidedByOthers,
    DeploymentRejected,
    DraftChanged,
    DraftNotEditable,
    DraftOvertaken,
    EngineError,
    ExpressionError,
    IdempotencyMismatch,
    InstanceNotActive,
    InvalidArgument,
    InvalidVariables,
    RepairRefused,
    TaskAlreadyClaimed,
    TaskFollowed,
    TaskNotActive,
    VersionGetsStuck,
)
from engine.bpmn.rules import UnreadableXml
from workflows.core.errors import DomainError
from workflows.core.translatable import N_

ENGINE_MESSAGES: Final[Mapping[type[EngineError], str]] = {
    TaskNotActive: N_("This task is finished or withdrawn already. Check the current status."),
    TaskFollowed: N_(
        "A task can only be reopened before anyone acts on its result. Ask the owner of the next step to send it back."
    ),
    TaskAlreadyClaimed: N_("Someone else has claimed this task. Ask them to release or reassign it."),
    InstanceNotActive: N_("This work has ended or is paused, so it cannot continue. Check the current status."),
    DraftChanged: N_("Somebody has saved this draft since you opened it. Check the current status."),
    VersionGetsStuck: N_(
        "Cases get stuck in the previous version, so this case cannot return to it. Migrate it to a corrected version."
    ),
    DraftOvertaken: N_("Nothing is approved yet: merge the draft with the version in force first."),
    DraftNotEditable: N_("The draft's status no longer allows this action. See its page for the available actions."),
    IdempotencyMismatch: N_(
        "This form was already submitted with different values, which are kept. Reload the page to change them."
    ),
    DecidedByOthers: N_(
        "Only a step's decision makers can set its result, and only the unit can choose its edition. Ask them to "
        "correct it, or send the plan back to their step."
    ),
    InvalidVariables: N_("An answer cannot be saved as it is. Check very long numbers and unusual characters."),
    InvalidArgument: N_("A required field is empty or has the wrong format. Correct it and submit again."),
    ExpressionError: N_(
        "A condition of the process cannot be evaluated with these answers. Check them, or tell the administrator."
    ),
    DeploymentRejected: N_("This process has validation errors. Open its draft and fix them first."),
    UnreadableXml: N_("This file cannot be read as a diagram. Export it again as BPMN 2.0."),
    RepairRefused: N_(
        "The plan could not continue after this repair, so nothing was changed. Check the preview and choose another "
        "repair."
    ),
}


def user_message(error: DomainError | EngineError | type[DomainError | EngineError]) -> str:
    """Return the translated message of an error or its class, or an empty string if it has none.

    Placeholders stay in the text, and `specific_error_message` fills them from the error's facts.
    """
    error_class = error if isinstance(error, type) else type(error)
    # Some domain errors extend an engine error instead of `DomainError`.
    message: str = getattr(error_class, "user_message", "")
    if not message:
        message = next((ENGINE_MESSAGES[base] for base in error_class.__mro__ if base in ENGINE_MESSAGES), "")
    return str(gettext(message)) if message else ""
