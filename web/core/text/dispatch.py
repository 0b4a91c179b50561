"""Says who sends a signed plan when the national bodies do not use this installation."""

from __future__ import annotations

import datetime as dt

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import long_date


def dispatch_instruction(deadline: dt.datetime | None) -> str:
    """Return the instruction, with the submission deadline if there is one."""
    instruction = _(
        "The system sends nothing to the national bodies. Your office sends the signed letter and its enclosures."
    )
    if deadline is None:
        return str(instruction)
    due = _("The submission deadline is %(date)s.", date=long_date(deadline))
    return f"{instruction} {due}"
