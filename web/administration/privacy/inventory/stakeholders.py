"""The personal data in the register of stakeholders, the organisations that a province consults.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import LEGAL_DUTY, NO_PERSONAL_DATA, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

TABLES: Final = (
    table("stakeholder_quota", Treatment.NONE, "plain:unit,key", NO_PERSONAL_DATA),
    table(
        "stakeholder_profile",
        Treatment.REPLACED,
        "plain:unit,added_for,kind,district,aliases name:contact text:phone,email",
        (
            "contacting stakeholders",
            LEGAL_DUTY,
            "the planners and the committee secretary",
            "while it is in the register",
        ),
    ),
)
