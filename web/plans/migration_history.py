"""Migrations to another process version, as entries of a plan's history."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import takewhile
from typing import Final

from flask_babel import gettext as _

from engine import HistoryEntry
from web.plans.history import Happening
from web.text import labels
from workflows.plans.values import text

MIGRATED: Final = "instance_migrated"
UNDONE: Final = "migration_undone"
CANCELLED: Final = "task_cancelled"


def migrations(lines: Sequence[HistoryEntry], names: Mapping[str, str]) -> list[Happening]:
    """Return each migration and undo with its reason, the latest first. `names` holds step names by task ID."""
    return [
        Happening(
            at=line.at,
            icon="diagram-3",
            text=str(labels.HISTORY_KINDS[line.kind]),
            actor=line.actor,
            capacity=line.capacity,
            comment=text(line.details, "reason"),
            remarks=[
                _("From version %(old)s to version %(new)s", old=line.details["from"], new=line.details["to"]),
                *(_("Cancelled task: %(step)s", step=names[task]) for task in _cancelled(lines, at) if task in names),
            ],
            weighty=True,
        )
        for at, line in enumerate(lines)
        if line.kind in (MIGRATED, UNDONE)
    ][::-1]


def _cancelled(lines: Sequence[HistoryEntry], at: int) -> list[str]:
    """Return the IDs of cancelled tasks. The engine records them right after a migration, or right before an undo."""
    line = lines[at]
    adjacent = lines[at + 1 :] if line.kind == MIGRATED else lines[:at][::-1]
    own = (CANCELLED, line.at, text(line.details, "reason"))
    found = takewhile(lambda one: (one.kind, one.at, text(one.details, "reason")) == own, adjacent)
    return [text(one.details, "task") for one in found]
