"""The pages for appointments, acting orders and absences."""

from __future__ import annotations

from saanphaen.web.organization.staffing import (  # noqa: F401
    absences,  # they register their pages and commands
    command_texts,
    offices,
    requests,
    vacancies,
)
from saanphaen.web.organization.staffing.staff_import import views as staff_import_views  # noqa: F401
from saanphaen.web.organization.staffing.staff_members import new_member, search, successor  # noqa: F401  # they register their pages and commands
from saanphaen.web.organization.staffing.staff_members import views as staff_members_views  # noqa: F401
from saanphaen.web.organization.staffing.views import blueprint

__all__ = ["blueprint"]
