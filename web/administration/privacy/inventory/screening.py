"""The personal data in screening results, ministries' answers and objections."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import OFFICE, table
from web.administration.privacy.table_descriptions import Way

_RESULTS: Final = ("what became of a budget request, and why", OFFICE, "whoever sees the plan", "for good, as proof")
_OBJECTIONS: Final = (
    "the governor's review of an agency's annual plan",
    OFFICE,
    "the plan's unit; the agency; administrators; auditors",
    "for good, as proof",
)
TABLES: Final = (
    table("action_screening", Way.BY_LAW, "plain:activity,outcome,capacity text:reason,source person:actor", _RESULTS),
    table("action_ministry_answer", Way.BY_LAW, "plain:project,answer text:reason,letter", _RESULTS),
    table("action_agency_plan", Way.BY_LAW, "plain:office text:reference", _OBJECTIONS),
    table("action_objection", Way.BY_LAW, "plain:instance_id,outcome text:reason,letter,reply", _OBJECTIONS),
)
