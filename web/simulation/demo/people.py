"""The invented people of the demo tour, their email addresses and their language."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.text import template_texts
from saanphaen.workflows.notifications.models import Preference
from saanphaen.workflows.notifications.preference_commands import save_language
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.simulation.replay.people import people

PLANNER: Final = "demo-th52-planner"
GOVERNOR: Final = "demo-th52-governor"
LATE_OFFICER: Final = "demo-th58-agency"
REQUEST_APPROVER: Final = "demo-th58-governor"
CLUSTER_PLANNER: Final = "demo-nu1-office"
MINISTRY: Final = "demo-th-nesdc"
ADMINISTRATOR: Final = "demo-th-system-admin"


def toolbar_people() -> dict[str, str]:
    """Return the toolbar's people with their labels. In Thai, the governor's full title does not fit on a phone."""
    return {
        PLANNER: _("Planner"),
        GOVERNOR: _("Gov.") if template_texts.language() == "th" else _("Governor"),
        ADMINISTRATOR: _("Admin 1"),
        "demo-th-second-admin": _("Admin 2"),
    }


def _add_email_addresses(uow: UnitOfWork) -> None:
    """Give the invented people addresses in a reserved domain. Earlier notifications produce no email."""
    missing = select(Person).where(Person.id.in_(people()), Person.email.is_(None), Person.left_at.is_(None))
    for person in uow.session.scalars(missing):
        person.email = f"{person.id.removeprefix('demo-')}@demo.example"


def set_language(uow: UnitOfWork, language: str) -> None:
    """Set the language of all invented people, because one visitor reads the pages and emails of them all."""
    _add_email_addresses(uow)  # only now, so that no email is written before the visitor has chosen a language
    already_set = select(Preference.person_id).where(Preference.language == language)
    to_update = select(Person.id).where(Person.id.in_(people()), Person.id.not_in(already_set))
    for person in uow.session.scalars(to_update).all():
        save_language(uow.session, person, language, now=uow.now)
