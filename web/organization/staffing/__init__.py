"""The pages for appointments, acting orders and absences."""

from __future__ import annotations

from web.organization.staffing import absences as away  # noqa: F401  # they register their pages and commands
from web.organization.staffing import command_texts, offices, requests, vacancies  # noqa: F401
from web.organization.staffing.staff_import import views as imports  # noqa: F401  # they register their pages and commands
from web.organization.staffing.staff_members import new_member, search, successor  # noqa: F401  # they register their pages and commands
from web.organization.staffing.staff_members import views as people  # noqa: F401
from web.organization.staffing.views import blueprint

__all__ = ["blueprint"]
