"""Builds tables of the old budget, the new budget and the difference, by project, year and funder."""

from __future__ import annotations

from typing import Final, NamedTuple

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import number
from saanphaen.web.core.text.funders import funder_label
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.checks.comparison.changes import OpenedEdition
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.workflows.plans.content.diff.comparison import (
    ObjectChange,
    has_changed_funders,
    has_changed_yearly_amounts,
    requested_satang,
)
from saanphaen.workflows.plans.content.diff.file_comparison import ContentComparison
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction

_MAX_PROJECTS: Final = 10


class BudgetChangeRow(NamedTuple):
    """A budget in satang before and after. An amount is None if that version lacks the entry."""

    name: str
    before: int | None
    after: int | None
    url: str = ""
    note: str = ""  # a change that the difference does not show

    @property
    def difference(self) -> int:
        """The increase in satang, which is negative for a cut."""
        return (self.after or 0) - (self.before or 0)


def by_project(compared: ContentComparison, new: OpenedEdition) -> list[BudgetChangeRow]:
    """Return the projects with the largest budget changes and one row for the rest, if any budget changed."""
    budget_changes = [change for change in compared.changes if change.satang or _describe_move(compared, change)]
    rows = [_row(compared, change, new) for change in budget_changes[:_MAX_PROJECTS]]
    others = len({project.uid for side in (compared.old, compared.new) for project in side.every(Project)}) - len(rows)
    if rows and others:
        before = compared.old_total - sum(row.before or 0 for row in rows)
        after = compared.new_total - sum(row.after or 0 for row in rows)
        unnamed = len(budget_changes) - len(rows)
        note = _("budget has changed in %(count)s of them", count=number(unnamed)) if unnamed else ""
        rows.append(BudgetChangeRow(_("The other projects: %(count)s", count=number(others)), before, after, note=note))
    return rows


def _describe_move(compared: ContentComparison, change: ObjectChange) -> str:
    """Name a move of a project's money that the difference of its totals does not show."""
    if change.act is not ChangeAction.CHANGED or not isinstance(change.item.body, Project):
        return ""
    if has_changed_funders(compared.old, compared.new, change.item.uid):
        return str(_("budget moved between funders"))
    has_other_years = not change.satang and has_changed_yearly_amounts(compared.old, compared.new, change.item.uid)
    return str(_("budget moved between years")) if has_other_years else ""


def _row(compared: ContentComparison, change: ObjectChange, new: OpenedEdition) -> BudgetChangeRow:
    uid = change.item.uid
    return BudgetChangeRow(
        name_of(change.item),
        requested_satang(compared.old, uid),
        requested_satang(compared.new, uid),
        new.object_url(uid),
        _describe_move(compared, change),
    )


def by_funder(compared: ContentComparison) -> list[BudgetChangeRow]:
    """Return one row for each funder, or no rows if only the own budget changed."""
    level = compared.new.frame.level
    return [BudgetChangeRow(funder_label(funder, level), old, new) for funder, old, new in compared.funder_sums]


def by_year(compared: ContentComparison) -> list[BudgetChangeRow]:
    """Return one row for each year, or no rows if no year's budget changed."""
    old, new = compared.years
    rows = [BudgetChangeRow(year_label(year), old.get(year), new.get(year)) for year in sorted({*old, *new})]
    return rows if any(row.difference for row in rows) else []
