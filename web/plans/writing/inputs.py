"""The inputs that several pages for writing a plan share."""

from __future__ import annotations

from saanphaen.web.core.inputs import Action, Code
from saanphaen.workflows.core.database.ids import MAX_ID


class ReturnTarget(Action):
    """The part, or else the list and its page, from which a form was sent."""

    part_uid = Code(name="page")
    list_name = Code(name="list")
    list_page = Code(name="at")


def record_id(text: str) -> int:
    """Return an ID that is limited to the database's integer range."""
    return min(max(int(text), 0), MAX_ID)
