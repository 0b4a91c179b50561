"""Words the warning that a plan has a draft that is newer than the edition of a task."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.web.core.text import labels
from saanphaen.workflows.plans.handover.newer_drafts import NewerDraft, NewerDraftNotShown


def describe_newer_draft(draft: NewerDraft) -> str:
    """Return the warning for a page that shows the older edition."""
    warning = _(
        "There is a newer draft, edition %(newer)s. It has not been submitted: this step is about edition %(number)s.",
        newer=draft.number,
        number=draft.edition,
    )
    if not draft.supplied_roles:
        return str(warning)
    names = labels.file_roles(draft.supplied_roles, draft.level)
    files_note = _("That draft contains what is missing in this edition: %(names)s.", names=names)
    return f"{warning} {files_note}"


def describe_draft_not_shown(error: NewerDraftNotShown) -> str:
    """Return the message for a submission from a page that did not show the draft."""
    if error.is_choice:
        message = _(
            "The newer draft, edition %(newer)s, was created or changed since this page was opened, and you have "
            "chosen edition %(number)s. Nothing was sent: choose the edition to submit, and send again.",
            newer=error.draft.number,
            number=error.draft.edition,
        )
        return str(message)
    advice = _("It was started after this page was opened. Decide again: on this edition as it is, or send it back.")
    return f"{describe_newer_draft(error.draft)} {advice}"
