"""The names of the project grid's bulk changes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from flask_babel import lazy_gettext as _l
from flask_babel import ngettext

from saanphaen.web.core.text.years import year_label

CHANGES: Final = {
    "cut": _l("Cut the budget"),
    "raise": _l("Raise the budget"),
    "later": _l("Shift one year later"),
    "earlier": _l("Shift one year earlier"),
    "to_issue": _l("Move to another issue"),
    "to_set": _l("Move to another set"),
    "to_office": _l("Reassign to another office"),
}


def bulk_change_title(label: Mapping[str, Any]) -> str:
    """Return the name of a bulk change in the undo list."""
    percent = f": {label['percent']}%" if label.get("percent") else ""
    year = f" ({year_label(label['year'])})" if label.get("year") else ""
    projects = ngettext("%(num)d project", "%(num)d projects", label["projects"])
    return f"{CHANGES[label['change']]}{percent}{year} · {projects}"
