"""The personal data in surveys. No reply refers to a person, so none can be found by name."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import NOTHING, OFFICE, table
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table("survey", Way.NONE, "plain:unit,title,introduction,questionnaire", NOTHING),
    table("survey_invitee", Way.NONE, "plain:unit", NOTHING),
    table("survey_reply", Way.NONE, "plain:key,district,sector,choices,held", NOTHING),
    table(
        "survey_text",
        Way.REPLACED,
        "text:text",
        (
            "masked written answers, which may still name people",
            OFFICE,
            "the unit's staff and those above it",
            "5 years",
        ),
    ),
)
