"""Describes the later work that prevents an import from being undone, and what to do about it."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.imports.undo import ImportInUse, Use

_USES: Final = {
    Use.EDITED: _l("Changed since the import: %(names)s. Undo that edit or withdraw the later import first."),
    Use.REMOVED: _l("Removed since the import: %(names)s. Undo the deletion first."),
    Use.LISTED: _l("A later import also lists: %(names)s. Withdraw that import first."),
    Use.LINKED: _l("Other items of a plan refer or belong to: %(names)s. Unlink or move them first."),
    Use.ASSIGNED: _l("Assigned to an office: %(names)s. The plan's drafters must withdraw the assignment first."),
    Use.COMMENTED: _l("Open comments on: %(names)s. Resolve them first."),
    Use.OFFERED: _l("Already proposed: %(names)s. Withdraw the proposal or its answer first."),
    Use.CITED: _l("An answer to opinions refers to: %(names)s. Change that answer first."),
    Use.SEALED: _l("Edition %(names)s contains the import and is frozen. Correct the items in the next edition."),
    Use.SIGNED_IN: _l("Already using an account: %(names)s. Correct the appointments individually."),
    Use.ACTED: _l("Already acted in the new position: %(names)s. Correct the appointments individually."),
    Use.HAS_TASKS: _l("Open tasks are with: %(names)s. Reassign them first."),
    Use.APPOINTED: _l("Later appointment, acting order or absence of: %(names)s. Cancel it first."),
    Use.TAKES_PART: _l("Already invited or in use: %(names)s. Remove the wrong organisations individually."),
    Use.GROUPED: _l("Opinions in a group: %(names)s. Remove them from the group first."),
    Use.ANSWERED: _l("Opinions with an answer: %(names)s. Withhold the wrong opinions individually."),
    Use.PUBLISHED: _l("Opinions released to the public: %(names)s. Withhold the wrong opinions individually."),
    Use.DEADLINE_PASSED: _l("Overdue without these holidays: %(names)s. Cancel the wrong holidays individually."),
    Use.ESCALATED: _l("Reminders were already sent for: %(names)s. Cancel the wrong holidays individually."),
}


def dependency_sentences(error: ImportInUse) -> list[str]:
    """Return one sentence with its remedy for each kind of dependent work."""
    names: dict[Use, list[str]] = {}
    for use, name in error.dependencies:
        # A sealed (read-only) edition of a plan is named by its number, which needs no quotes.
        names.setdefault(use, []).append(name if use is Use.SEALED else f"“{name}”")
    sentences = [str(_USES[use]) % {"names": ", ".join(dependent_names)} for use, dependent_names in names.items()]
    if unlisted_count := error.count - len(error.dependencies):
        sentences.append(_("Items not listed here: %(count)s.", count=f"{unlisted_count:,}"))
    return sentences
