"""The message for each error code, which says what is wrong and what to do.

The general messages and those of the engine are here. A feature keeps its own in its `error_messages.py`, and its area
declares them. `web.load_error_messages` adds them to `ERROR_MESSAGES`.
"""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

_messages: Final[dict[str, LazyString]] = {
    "reason_required": _l("This outcome requires a reason."),
    "note_required": _l("This change requires a reason. Enter one and submit again."),
    "image_refused": _l("This image cannot be used. Save it as a smaller PNG or JPEG file and insert it again."),
    "period_too_long": _l(
        "A period is at most a hundred years long and ends within the calendar. Enter a shorter one."
    ),
    "file_refused": _l(
        "Files must be complete, of an allowed type and size, and free of passwords and macros. Save it as a PDF, or "
        "choose another file."
    ),
    "scanner_unavailable": _l(
        "The virus scanner is not responding, so the file was not accepted. Try again later, or tell the administrator."
    ),
    "store_full": _l("File storage is full, so this file was not accepted. Tell the administrator."),
    "value_refused": _l(
        "An answer has the wrong type for this step. Check dates, numbers and the outcome, or tell the administrator."
    ),
    "task_not_active": _l("This task is finished or withdrawn already. Check the current status."),
    "task_followed": _l(
        "A task can only be reopened before anyone acts on its result. Ask the owner of the next step to send it back."
    ),
    "task_already_claimed": _l("Someone else has claimed this task. Ask them to release or reassign it."),
    "instance_not_active": _l("This work has ended or is paused, so it cannot continue. Check the current status."),
    "draft_changed": _l("Somebody has saved this draft since you opened it. Check the current status."),
    "version_gets_stuck": _l(
        "Cases get stuck in the previous version, so this case cannot return to it. Migrate it to a corrected version."
    ),
    "draft_overtaken": _l("Nothing is approved yet: merge the draft with the version in force first."),
    "draft_not_editable": _l(
        "The draft's status no longer allows this action. See its page for the available actions."
    ),
    "idempotency_mismatch": _l(
        "This form was already submitted with different values, which are kept. Reload the page to change them."
    ),
    "decided_by_others": _l(
        "Only a step's decision makers can set its result, and only the unit can choose its edition. Ask them to "
        "correct it, or send the plan back to their step."
    ),
    "invalid_variables": _l("An answer cannot be saved as it is. Check very long numbers and unusual characters."),
    "invalid_argument": _l("A required field is empty or has the wrong format. Correct it and submit again."),
    "expression_error": _l(
        "A condition of the process cannot be evaluated with these answers. Check them, or tell the administrator."
    ),
    "deployment_rejected": _l("This process has validation errors. Open its draft and fix them first."),
    "unreadable_xml": _l("This file cannot be read as a diagram. Export it again as BPMN 2.0."),
    "repair_refused": _l(
        "The plan could not continue after this repair, so nothing was changed. Check the preview and choose another "
        "repair."
    ),
}

ERROR_MESSAGES: Final[Mapping[str, LazyString]] = MappingProxyType(_messages)
"""The messages by error code. A view that knows more, such as which file or whose term, shows its own message."""


def add_error_messages(messages: Mapping[str, LazyString]) -> None:
    """Add a feature's messages for the whole process, because commands need them without an application.

    Raises:
        ValueError: Another feature already has a message for one of the codes.
    """
    for code, message in messages.items():
        if _messages.setdefault(code, message) is not message:
            raise ValueError(f"Expected one message for the error code {code}, but found two.")
