"""The personal data in surveys. No reply refers to a person, so none can be found by name.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import NO_PERSONAL_DATA, PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

TABLES: Final = (
    table("survey", Treatment.NONE, "plain:unit,title,introduction,questionnaire,instance_id", NO_PERSONAL_DATA),
    table("survey_invitee", Treatment.NONE, "plain:unit", NO_PERSONAL_DATA),
    table("survey_reply", Treatment.NONE, "plain:key,district,sector,choices,held", NO_PERSONAL_DATA),
    table(
        "survey_text",
        Treatment.REPLACED,
        "text:text",
        (
            "masked written answers, which may still name people",
            PUBLIC_TASK,
            "the unit's staff and those above it",
            "5 years",
        ),
    ),
)
