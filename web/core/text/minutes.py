"""Minutes that were recorded here count as missing until they are attached: what pages say beside that."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from workflows.plans.states import FileRole


def minutes_advice(missing: Collection[FileRole]) -> str:
    """Return where to print the minutes, if they are among what is missing."""
    if FileRole.MINUTES not in missing:
        return ""
    page = _("Letters and minutes")
    return str(_("The writers can print recorded minutes on the plan's page “%(page)s” and add them.", page=page))
