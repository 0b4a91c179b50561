"""The inventory of personal data as the table that `saanphaen privacy inventory` prints."""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory import INVENTORY
from saanphaen.web.administration.privacy.inventory.terms import SAFETY
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, Treatment
from saanphaen.web.core.http.address_log import RETENTION_DAYS

_ADDRESS_LOG: Final = (
    "the files in `address-log/`, if SAANPHAEN_ADDRESS_LOG is `staff` or `everybody`",
    "person: `account`; trace: `address`",
    "tracing attacks and misuse",
    SAFETY,
    "the server's operator",
    f"{RETENTION_DAYS} days",
    "unchanged until they expire",
)


def as_markdown() -> str:
    """Return the inventory as a Markdown table with one row for each table that has personal data."""
    headings = ("table", "columns about persons", "why", "basis (PDPA)", "seen by", "kept", "when anonymised")
    lines = [f"| {' | '.join(headings)} |", f"|{' --- |' * len(headings)}"]
    for entry in INVENTORY:
        if entry.treatment is Treatment.NONE:
            continue
        personal_columns = "; ".join(
            f"{kind}: {', '.join(f'`{name}`' for name in names)}"
            for kind in ColumnKind
            if kind is not ColumnKind.PLAIN and (names := entry.columns_of_kind(kind))
        )
        cells = (
            f"`{entry.table}`",
            personal_columns,
            entry.purpose,
            entry.basis,
            entry.seen_by,
            entry.retention,
            str(entry.treatment),
        )
        lines.append(f"| {' | '.join(cells)} |")
    lines.append(f"| {' | '.join(_ADDRESS_LOG)} |")
    others = ", ".join(f"`{entry.table}`" for entry in INVENTORY if entry.treatment is Treatment.NONE)
    return "\n".join([*lines, "", f"Nothing about persons: {others}."])
