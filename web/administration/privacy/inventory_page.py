"""The inventory of personal data as the table that `saanphaen privacy inventory` prints."""

from __future__ import annotations

from web.administration.privacy.inventory import INVENTORY
from web.administration.privacy.table_descriptions import Sort, Way


def as_markdown() -> str:
    """Return the inventory as a Markdown table: what is personal, table by table."""
    heads = ("table", "columns about persons", "why", "basis (PDPA)", "seen by", "kept", "when anonymised")
    lines = [f"| {' | '.join(heads)} |", f"|{' --- |' * len(heads)}"]
    for kept in INVENTORY:
        if kept.way is Way.NONE:
            continue
        named = "; ".join(
            f"{sort}: {', '.join(f'`{name}`' for name in names)}"
            for sort in Sort
            if sort is not Sort.PLAIN and (names := kept.of(sort))
        )
        cells = (f"`{kept.table}`", named, kept.why, kept.basis, kept.seen_by, kept.until, str(kept.way))
        lines.append(f"| {' | '.join(cells)} |")
    others = ", ".join(f"`{kept.table}`" for kept in INVENTORY if kept.way is Way.NONE)
    return "\n".join([*lines, "", f"Nothing about persons: {others}."])
