"""Builds the workbook of a project search, and the columns that the export of submitted projects shares with it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from decimal import Decimal
from functools import cache, partial
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.funders import FUNDER_LABELS
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value
from saanphaen.workflows.plans.content.projects.national_totals import Omission
from saanphaen.workflows.plans.content.projects.project_goals import GoalNames, decode_goals
from saanphaen.workflows.plans.content.projects.project_search import AmountLine, ProjectSearch

OMISSION_LABELS: Final[Mapping[Omission, LazyString]] = {
    Omission.COPIED: _l("Counted in the cluster's plan"),
    Omission.OTHER_PLAN: _l("A province lists it as the cluster's money, or the reverse"),
}


class AmountColumns:
    """The columns that describe a project's funders, issues, goals and counted money."""

    def __init__(self, names: GoalNames) -> None:
        self._names = names
        self._labels = {str(code): str(label) for code, label in (*FUNDER_LABELS.items(), *OMISSION_LABELS.items())}
        self._goal_cells = cache(self._describe_goals)
        self.headings = [
            _("Funder"),
            _("Funding source"),
            _("Development issue"),
            *names.titles.values(),
            _("Listed (baht)"),
            _("Counted (baht)"),
            _("Why it is not counted"),
            _("Without a year (baht)"),
        ]

    def cells(self, unit: str, line: AmountLine) -> list[Value]:
        """Return the cells of one line."""
        project, year, funder, sources, listed, counted, omissions = line
        counted_baht = to_fixed_baht(counted) if funder else None
        listed_baht = counted_baht if listed == counted else to_fixed_baht(listed)
        reasons = "\n".join(map(self._labels.__getitem__, omissions)) if omissions else None
        money = (listed_baht, counted_baht, reasons, None) if year else (None, None, reasons, counted_baht)
        goals = self._goal_cells(unit, project.goals)
        return [self._labels.get(funder), "\n".join(sources), project.issues, *goals, *money]

    def merged_cells(self, unit: str, lines: Sequence[AmountLine]) -> list[Value]:
        """Return all lines of a project as one row, with their amounts added and their texts in shared cells."""
        columns = zip(*map(partial(self.cells, unit), lines), strict=True)
        return [_merge(column) for column in columns] or [None] * len(self.headings)

    def _describe_goals(self, unit: str, stored: str) -> list[str]:
        goals = decode_goals(stored)
        return [
            "\n".join(goal_label(goal.node, [self._names.name(goal, unit)]) for goal in goals if goal.tree == tree)
            for tree in self._names.titles
        ]


def goal_label(node: str, names: Iterable[str]) -> str:
    """Return a goal's code with its name. It has several names if a later version of its tree reuses the code."""
    return f"{node} {' / '.join(sorted(set(names) - {''}))}".strip()


def cluster_name(unit: str) -> str:
    """Return the name of a province's cluster, or of the cluster itself."""
    return area_name(cluster) if (cluster := cluster_of(unit)) else ""


def search_sheet(search: ProjectSearch, names: GoalNames) -> ExportSheet:
    """Return a row for each project, year and funder. The rows are read from the database while they are written."""
    columns = AmountColumns(names)
    sources = sorted(
        search.sources.items(), key=lambda pair: (cluster_of(pair[1].document.unit) or "", pair[1].document.unit)
    )

    def rows() -> Iterator[list[Value]]:
        for sha256, source in sources:
            unit = source.document.unit
            plan: list[Value] = [cluster_name(unit), area_name(unit), source.document.title, source.edition]
            for line in search.lines(sha256):
                year = line.year and to_buddhist_year(line.year)
                yield [*plan, line.project.name, line.project.leads, year, *columns.cells(unit, line)]

    headings = [_("Cluster"), _("Province or cluster"), _("Plan"), _("Edition"), _("Project"), _("Office in charge")]
    return ExportSheet("projects", [*headings, _("Fiscal year"), *columns.headings], rows())


def _merge(values: Sequence[Value]) -> Value:
    if amounts := [value for value in values if isinstance(value, Decimal)]:
        return sum(amounts)
    return "\n".join(dict.fromkeys(text for value in values if value for text in str(value).split("\n")))
