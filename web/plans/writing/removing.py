"""Removes an object with its parts, unless somebody has edited any of them since the page was shown."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from flask import flash, request
from flask_babel import gettext as _

from workflows.plans.content import commands

if TYPE_CHECKING:
    from engine import UnitOfWork

_PART_REVISION_PREFIX: Final = "below:"
"""This prefix and a part's UID name the field that holds the part's revision (macros/removing.html)."""


def remove_if_unchanged(uow: UnitOfWork, plan_key: str, uid: str) -> None:
    """Remove an object at the revisions that the form showed. Raises the errors of `commands.remove`."""
    form = request.form
    part_revisions = {
        name.removeprefix(_PART_REVISION_PREFIX): form.get(name, 0, type=int)
        for name in form
        if name.startswith(_PART_REVISION_PREFIX)
    }
    commands.remove(
        uow, plan_key, uid, revision=form.get("revision", 0, type=int), with_parts=True, part_revisions=part_revisions
    )


def flash_removal_conflict() -> None:
    """Show a message that explains why nothing was removed."""
    # "due" is the warning style.
    flash(_("Nothing was removed: somebody has just written in this part. Read it as it is now, then decide."), "due")
