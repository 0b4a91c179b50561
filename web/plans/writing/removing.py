"""Taking an object out with its parts, unless somebody has written in any of them since the page was shown."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from flask import flash, request
from flask_babel import gettext as _

from workflows.plans.content import commands

if TYPE_CHECKING:
    from engine import UnitOfWork

_BELOW: Final = "below:"
"""With its uid, the field that has the revision of a part (macros/removing.html)."""


def remove_as_seen(uow: UnitOfWork, plan_key: str, uid: str) -> None:
    """Remove what the form has shown; raises as `commands.remove` does."""
    form = request.form
    below = {name.removeprefix(_BELOW): form.get(name, 0, type=int) for name in form if name.startswith(_BELOW)}
    commands.remove(uow, plan_key, uid, revision=form.get("revision", 0, type=int), with_parts=True, below=below)


def say_it_stays() -> None:
    """Tell why nothing was removed."""
    flash(_("Nothing was removed: somebody has just written in this part. Read it as it is now, then decide."), "due")
