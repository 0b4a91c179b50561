"""The wording that the preview and the public pages share."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.monitoring.reports.labels import MILESTONES
from saanphaen.workflows.budget.monitoring.releases.snapshot import OUTSIDE, SHARED, ReleasedProject
from saanphaen.workflows.core.places.area_names import thai_area_name

_GROUPS: Final = {
    SHARED: _l("Several districts, or district not stated"),
    OUTSIDE: _l("Administration and money outside projects"),
}


def district_name(code: str) -> str:
    """Return the name of a district, or of the money that belongs to none."""
    return str(_GROUPS.get(code) or thai_area_name(code))


def progress(project: ReleasedProject) -> str:
    """Return a description of a running project's progress."""
    if not project.status.is_running:
        return ""
    if project.percent is not None:
        return str(_("%(share)s of the work done", share=f"{project.percent}%"))
    return str(MILESTONES[project.milestone]) if project.milestone else ""
