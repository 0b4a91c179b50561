"""The inventory of personal data, which covers every table and every text column.

Each entry gives the purpose, legal basis, readers and retention period, and how anonymisation treats the data.

A test fails if a text column is in no entry, so that no personal data is stored without a stated reason, and exports
and erasures search every column. List first the `person` column of whoever a row is about or was written by, because
only that person's export has the row's texts. `saanphaen privacy inventory` prints the inventory as a table.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory import (
    catalogue,
    changes,
    committees,
    due_dates,
    engine,
    invitations,
    ledger,
    notifications,
    opinions,
    organization,
    partnerships,
    plans,
    screening,
    service_accounts,
    stakeholders,
    surveys,
    web,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment

INVENTORY: Final = tuple(
    description
    for module in (
        organization,
        web,
        notifications,
        due_dates,
        plans,
        opinions,
        invitations,
        catalogue,
        screening,
        surveys,
        stakeholders,
        committees,
        ledger,
        partnerships,
        service_accounts,
        changes,
        engine,
    )
    for description in module.TABLES
)
"""The descriptions of all tables. Authors of diagrams and forms (`bpm_resource`) must not name people in them."""

BY_TABLE: Final = {description.table: description for description in INVENTORY}
PERSONAL: Final = tuple(description for description in INVENTORY if description.treatment is not Treatment.NONE)
