"""A unit's staff and those above it read its participation records. Its planners and committee secretary keep them."""

from __future__ import annotations

from typing import Final

from web.budget.ledger import access as budget
from web.core.access_terms import PROVINCE, Answer, Line, Thing
from workflows.stakeholders.permissions import WRITER_ROLES

READERS: Final = budget.READERS
READ_LINES: Final = budget.READ_LINES
WRITERS: Final = WRITER_ROLES & PROVINCE


def write_lines(answer: Answer = Answer.YES) -> tuple[Line, ...]:
    """Return the answers to a request that only the province's planners and committee secretary may make."""
    return (Line(Thing.KNOWN, {answer: WRITERS, Answer.FORBIDDEN: READERS - WRITERS}, Answer.UNKNOWN), READ_LINES[1])
