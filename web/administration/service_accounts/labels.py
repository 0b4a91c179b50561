"""The labels of service accounts' fields, scopes and states."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.workflows.organization.models import Unit

FIELDS: Final = {
    "name": _l("Name of the system"),
    "unit": _l("Unit"),
    "responsible": _l("Person responsible for the system"),
    "scopes": _l("What the system may do"),
    "last_day": _l("Last day of access"),
    "processes": _l("Allowed processes"),
    "job_types": _l("Allowed job types"),
    "messages": _l("Allowed messages and signals"),
    "unlimited": _l("No further restriction"),
}
SCOPES: Final = {
    "plans": _l("Read planning data"),
    "submit": _l("Submit drafts for a person to confirm"),
    "read": _l("Read the status of processes"),
    "start": _l("Start the office's own processes"),
    "jobs": _l("Do automated jobs"),
    "messages": _l("Send messages and signals to processes"),
    "tasks": _l("Assign and complete routine tasks"),
    "operate": _l("Cancel and correct the office's own processes"),
    "deploy": _l("Deploy processes, with a national account only"),
}
STATES: Final = {
    "active": _l("Token in use"),
    "no_token": _l("Token not yet created"),
    "suspended": _l("Suspended after a restore"),
    "expired": _l("Expired"),
    "revoked": _l("Account cancelled"),
}


def scope_label(scope: str) -> str:
    """Return a scope's label with the code that developers ask for."""
    return f"{SCOPES[scope]} ({scope})"


def unit_label(read: Reading, code: str) -> str:
    """Return the name and code of an area or office."""
    unit = read.session.get_one(Unit, code)
    return f"{unit.name_en if select_locale() == 'en' and unit.name_en else unit.name_th} ({code})"
