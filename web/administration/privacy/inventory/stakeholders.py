"""The personal data in the stakeholder register."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import DUTY, NOTHING, table
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table("stakeholder_quota", Way.NONE, "plain:unit,key", NOTHING),
    table(
        "stakeholder_profile",
        Way.REPLACED,
        "plain:unit,added_for,kind,district,aliases name:contact text:phone,email",
        ("contacting stakeholders", DUTY, "the planners and the committee secretary", "while it is in the register"),
    ),
)
