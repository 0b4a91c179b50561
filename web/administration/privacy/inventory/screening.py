"""The personal data in screening results, ministries' answers and objections.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_RESULTS: Final = (
    "what became of a budget request, and why",
    PUBLIC_TASK,
    "whoever sees the plan",
    "for good, as proof",
)
_OBJECTIONS: Final = (
    "the governor's review of an agency's annual plan",
    PUBLIC_TASK,
    "the plan's unit; the agency; administrators; auditors",
    "for good, as proof",
)
TABLES: Final = (
    table(
        "action_screening",
        Treatment.BY_LAW,
        "plain:activity,outcome,capacity text:reason,source person:actor",
        _RESULTS,
    ),
    table("action_ministry_answer", Treatment.BY_LAW, "plain:project,answer text:reason,letter", _RESULTS),
    table("action_agency_plan", Treatment.BY_LAW, "plain:office text:reference", _OBJECTIONS),
    table("action_objection", Treatment.BY_LAW, "plain:instance_id,outcome text:reason,letter,reply", _OBJECTIONS),
)
