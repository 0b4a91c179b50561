"""Removes an object with its parts, unless somebody has edited any of them since the page was shown."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from flask import flash
from flask_babel import gettext as _

from saanphaen.web.core.inputs import Action, ByKey, Parameter
from saanphaen.workflows.plans.content import commands

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_PART_REVISION_PREFIX: Final = "below:"
"""This prefix and a part's UID name the field that holds the part's revision (macros/removing.html)."""


class Removal(Action):
    """The revisions of an object and its parts that the page showed."""

    revision = Parameter(int, default=0)
    part_revisions = ByKey(_PART_REVISION_PREFIX)


def remove_if_unchanged(uow: UnitOfWork, plan_key: str, uid: str) -> None:
    """Remove an object at the revisions that the form showed. Raises the errors of `commands.remove`."""
    removal = Removal()
    part_revisions = {part: _revision(text) for part, text in removal.part_revisions.items()}
    commands.remove(uow, plan_key, uid, revision=removal.revision, with_parts=True, part_revisions=part_revisions)


def _revision(text: str) -> int:
    try:
        return int(text)
    except ValueError:
        return 0


def flash_removal_conflict() -> None:
    """Show a message that explains why nothing was removed."""
    # "due" is the warning style.
    flash(_("Nothing was removed: somebody has just written in this part. Read it as it is now, then decide."), "due")
