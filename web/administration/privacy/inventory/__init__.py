"""What is kept of persons: every table, every column of text, why, on which basis, who sees it, how long, how it goes.

A column of text that stands in no entry fails a test, so that nothing personal is kept without somebody having said
why. `saanphaen privacy inventory` prints it as a table.
"""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory import (
    catalogue,
    changes,
    committees,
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
from web.administration.privacy.inventory import due_dates as clocks
from web.administration.privacy.table_descriptions import Way

INVENTORY: Final = tuple(
    kept
    for part in (
        organization,
        web,
        notifications,
        clocks,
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
    for kept in part.TABLES
)
"""Every table of the product; diagrams and forms (`bpm_resource`) may not name persons, which is the author's duty."""

BY_TABLE: Final = {kept.table: kept for kept in INVENTORY}
PERSONAL: Final = tuple(kept for kept in INVENTORY if kept.way is not Way.NONE)
