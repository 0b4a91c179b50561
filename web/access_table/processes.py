"""Who gets which answer where processes are started and their roles are named."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.access_table.terms import ADMINISTRATORS, SIGNED_IN, Answer, Route, managed_lines, page_lines

STARTS_AND_ROLES: Final = (
    Route("GET", "processes.new_matter", _l("Start a new matter"), page_lines(SIGNED_IN)),
    Route("POST", "processes.start", _l("Start this matter"), page_lines(SIGNED_IN, answer=Answer.CHECKED)),
    Route("GET", "processes.roles", _l("Names of roles"), page_lines(ADMINISTRATORS)),
    Route("GET", "processes.role", _l("What uses a role, and its name"), managed_lines()),
    Route("POST", "processes.name_role", _l("Rename the role"), managed_lines()),
)
