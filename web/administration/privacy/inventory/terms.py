"""The words in which the inventory is written: legal bases, readers, times, and one entry."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.table_descriptions import Kept, Sort, Way

OFFICE: Final = "public task, s. 24 (4)"
DUTY: Final = "legal duty, s. 24 (6)"
SAFETY: Final = "legitimate interest, s. 24 (5): safety of the system"
PLAN: Final = "who sees the plan"
ADMINISTRATORS: Final = "administrators"
NOBODY: Final = "nobody"
ARCHIVED: Final = "as long as the plan, an official record"


def table(name: str, way: Way, columns: str, facts: tuple[str, str, str, str]) -> Kept:
    """Describe a table: its columns as `sort:one,another`; why it is kept, on which basis, who sees it, how long."""
    sorts = {}
    for part in columns.split():
        sort, _sign, names = part.partition(":")
        sorts.update(dict.fromkeys(names.split(","), Sort(sort)))
    return Kept(name, *facts, way, sorts)


ENGINE_STATE: Final = ("running the process", OFFICE, ADMINISTRATORS, ARCHIVED)
NOTHING: Final = ("no data of persons", "–", "–", "–")
RECORD: Final = ("official record of what was decided", DUTY, PLAN, ARCHIVED)
