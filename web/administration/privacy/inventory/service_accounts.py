"""The personal data in the table of service accounts."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import OFFICE, table
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table(
        "service_account",
        Way.BY_LAW,
        "plain:unit,scopes,processes,job_types,messages secret:token_hash text:name,responsible "
        "person:created_by,revoked_by",
        ("other systems' access", OFFICE, "administrators and auditors", "for good, as proof"),
    ),
)
