"""The money of two contents as old, new and difference."""

from __future__ import annotations

from typing import Final, NamedTuple

from flask_babel import gettext as _

from web.core.text.formatting import number
from web.core.text.imports.spreadsheets import year_words
from web.plans.checks.comparison.changes import Opened
from web.plans.editions.object_descriptions import name_of
from workflows.plans.content.diff.comparison import Change, asked_for, has_other_years
from workflows.plans.content.diff.file_comparison import Compared
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.storage.working_copy import Act

_MOST_PROJECTS: Final = 10


class Row(NamedTuple):
    """Satang before and after; None where it was not there."""

    name: str
    before: int | None
    after: int | None
    address: str = ""
    note: str = ""  # what the difference does not show

    @property
    def more(self) -> int:
        """The difference."""
        return (self.after or 0) - (self.before or 0)


def by_project(compared: Compared, new: Opened) -> list[Row]:
    """Return the projects whose money changes most, then all others together; nothing where none does."""
    moving = [one for one in compared.changes if one.satang or _has_other_years(compared, one)]
    rows = [_row(compared, one, new) for one in moving[:_MOST_PROJECTS]]
    others = len({one.uid for side in (compared.old, compared.new) for one in side.every(Project)}) - len(rows)
    if rows and others:
        before = compared.before - sum(one.before or 0 for one in rows)
        after = compared.after - sum(one.after or 0 for one in rows)
        unnamed = len(moving) - len(rows)
        note = _("budget has changed in %(count)s of them", count=number(unnamed)) if unnamed else ""
        rows.append(Row(_("The other projects: %(count)s", count=number(others)), before, after, note=note))
    return rows


def _has_other_years(compared: Compared, change: Change) -> bool:
    is_changed_project = change.act is Act.CHANGED and isinstance(change.item.body, Project)
    return is_changed_project and has_other_years(compared.old, compared.new, change.item.uid)


def _row(compared: Compared, change: Change, new: Opened) -> Row:
    uid, note = change.item.uid, "" if change.satang else _("budget moved between years")
    return Row(name_of(change.item), asked_for(compared.old, uid), asked_for(compared.new, uid), new.address(uid), note)


def by_year(compared: Compared) -> list[Row]:
    """Return each year; nothing where all are the same."""
    old, new = compared.years
    rows = [Row(year_words(year), old.get(year), new.get(year)) for year in sorted({*old, *new})]
    return rows if any(one.more for one in rows) else []
