"""The personal data in the table of service accounts."""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

TABLES: Final = (
    table(
        "service_account",
        Treatment.BY_LAW,
        "plain:unit,scopes,processes,job_types,messages secret:token_hash text:name,responsible "
        "person:created_by,revoked_by",
        ("other systems' access", PUBLIC_TASK, "administrators and auditors", "for good, as proof"),
    ),
)
