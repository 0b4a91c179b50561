"""What the preview of a list shows: each line with what becomes of it, and every doubt at its cell."""

from __future__ import annotations

import hashlib
import re
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final, cast

from flask_babel import gettext as _

from web.core.text.imports.causes import notice_words, notices
from web.core.text.imports.spreadsheets import finding_words, place_words
from web.core.text.plan_content import ON_A_LISTS_TOTAL, cell_title, cell_words, guess_words, unknown_words, value_words
from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.money import format_baht
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.imports.readers.values.areas import full_name
from workflows.plans.content.imports.lines import (
    MONEY,
    NOT_TO_MEND,
    OF_PEOPLE,
    REMOVE,
    TOTAL,
    Doubt,
    ListKind,
    State,
    Value,
)
from workflows.plans.content.imports.preview import Cell, Proposal, ProposedLine, field_of
from workflows.plans.content.imports.projects import project_cells
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.projects.budget_totals import unread_by_project
from workflows.plans.states import is_action_key

ODD: Final = "odd"
"""Doubtful for more than a name that is still to be matched: most lines of a first list have such a name."""
EDITED: Final = "edited"
SHOWN: Final = (
    EDITED,
    State.CONFLICT,
    State.LEFT,
    ODD,
    State.DOUBTFUL,
    State.NEW,
    State.CHANGED,
    State.REMOVED,
    State.UNCHANGED,
)
_MOST_GUESSES: Final = 200
_AREA: Final = re.compile(r"TH-[0-9]{2}|[0-9]{4}|[0-9]{6}")


@dataclass(frozen=True, slots=True)
class ShownCell:
    """One cell in words."""

    title: str
    state: State
    old: str  # empty unless it gives way to another value
    new: str
    doubts: Sequence[str]
    is_unmatched: bool = False  # and nothing else is doubtful about it


@dataclass(frozen=True, slots=True)
class Held:
    """Some projects with their satang."""

    projects: Sequence[Item[Project]]
    satang: int
    unread: int  # amounts that it leaves out


def _held(content: Content, *, but: Collection[str] = ()) -> Held:
    """Return what a plan, or an office's share of it, has; or has beyond some projects."""
    listed, unread = set(but), unread_by_project(content)
    projects = [one for one in content.every(Project) if one.uid not in listed]
    satang = sum(sum(content.money(one.uid).values()) for one in projects)
    return Held(projects, satang, sum(unread[one.uid] for one in projects))


def totals(content: Content, meant: Collection[str] | None, added: int) -> dict[str, Held | None]:
    """Return all projects after an import that adds some, and those that its list lacks.

    A list lacks projects only if it is a new version of the whole, which names at least half of the earlier ones.
    """
    if meant is None:
        return {"total": None, "lacking": None}
    total, others = _held(content), _held(content, but=meant)
    return {"total": total, "lacking": others if 0 < 2 * len(others.projects) <= len(total.projects) - added else None}


class Review:
    """A proposal with the reader's findings at their lines."""

    def __init__(self, proposal: Proposal) -> None:
        self.proposal = proposal
        self._odd: defaultdict[Place | None, list[Finding]] = defaultdict(list)
        places = {line.at for line in proposal.lines}
        self._numbers = {line.at: str(number) for number, line in enumerate(proposal.lines)}
        for finding in (one for one in proposal.findings if one.code not in (Code.QUESTION, Code.ASSUMED)):
            self._odd[finding.at if finding.at in places and finding.code is not Code.JOINED else None].append(finding)

    def lines(self, state: str = "") -> list[ProposedLine]:
        """Return the lines that are in a state, or have a cell that is doubtful or left; all for none."""
        if state == EDITED:
            return list(filter(self.is_edited, self.proposal.lines))
        if state == ODD:
            return [line for line in self.proposal.lines if self._odd[line.at] or any(map(_is_odd, line.cells))]
        if state in (State.DOUBTFUL, State.LEFT):
            return [line for line in self.proposal.lines if any(cell.state == state for cell in _to_mend(line))]
        if state == State.UNCHANGED:
            return [line for line in self.proposal.lines if line.state == state and not self.is_edited(line)]
        return [line for line in self.proposal.lines if state in ("", line.state)]

    def is_edited(self, line: ProposedLine) -> bool:
        """Tell whether a line differs from what somebody has done in the plan."""
        return any(cell.doubt in OF_PEOPLE for cell in line.cells)

    def number(self, line: ProposedLine) -> str:
        """Return what a form calls a line."""
        return self._numbers[line.at]

    def ticked(self, numbers: Collection[str], state: str = "") -> set[Place]:
        """Return where those lines of a state stand that a form names."""
        return {line.at for line in self.lines(state) if self.number(line) in numbers or "all" in numbers}

    def counts(self) -> Mapping[str, int]:
        """Return how many lines each state has."""
        return {state: len(self.lines(state)) for state in SHOWN}

    def elsewhere(self) -> str:
        """Return that the list seems to be another province's; nothing where it does not."""
        return next((finding_words(one) for one in self._odd[None] if one.code is Code.OTHER_PROVINCE), "")

    def headline(self) -> str:
        """Return why nothing is imported from a table of other areas; otherwise nothing."""
        if self.proposal.lines or all(one.code is not Code.OTHER_AREAS for one in self._odd[None]):
            return ""
        return str(_("Nothing goes into the plan: this table has only values for the whole country or other areas."))

    def incomplete_years(self) -> str:
        """Return which years are left out because they lack some months."""
        return next((finding_words(one) for one in self._odd[None] if one.code is Code.INCOMPLETE_YEAR), "")

    def other_years(self) -> str:
        """Return which rows an action plan leaves out because they have money only in other years."""
        return next((finding_words(one) for one in self._odd[None] if one.code is Code.OTHER_YEARS), "")

    def total_words(self) -> str:
        """Return the list's total, and say which years it covers."""
        frame, total = self.proposal.after.frame, format_baht(self.satang())
        years = {cell.field for cell in self._of_years() if cell.new}
        if not is_action_key(frame.plan) or years != {f"{MONEY}.{frame.fiscal_year}"}:
            return str(_("The total for all years is %(baht)s baht.", baht=total))
        year = to_buddhist_year(frame.fiscal_year)
        words = _("The total for fiscal year %(year)s only is %(baht)s baht.", year=year, baht=total)
        if self.totals_without_year() or any(one.code is Code.NO_YEAR for one in self.proposal.findings):
            return str(words)
        return " ".join((words, _("It includes any amounts without a year.")))

    def on_total(self) -> list[tuple[str, list[Place]]]:
        """Return by kind what can change the total, each with its rows."""
        lines = [line for line in self.proposal.lines if line.kind is not ListKind.INDICATORS]
        found: list[tuple[str | None, Place]] = [(cell.doubt, line.at) for line in lines for cell in _to_mend(line)]
        gone = {line.at for line in self.proposal.lines if not _to_mend(line) or line.kind is ListKind.INDICATORS}
        found += [(one.code, one.at) for one in self.proposal.findings if lines and one.at and one.at not in gone]
        rows = {kind: sorted({at for its, at in found if its == kind}) for kind in ON_A_LISTS_TOTAL}
        return [(str(ON_A_LISTS_TOTAL[kind]), places) for kind, places in rows.items() if places]

    def causes(self) -> list[str]:
        """Return for each column with unknown names how many lines it makes doubtful, the most first."""
        cells = ((line.kind, cell) for line in self.proposal.lines for cell in _to_mend(line))
        found = Counter((cell.field, kind) for kind, cell in cells if cell.doubt is Doubt.KEPT_AS_TYPED)
        return [unknown_words(field, kind, lines) for (field, kind), lines in found.most_common()]

    def questions(self) -> list[tuple[int, ProposedLine]]:
        """Return the lines that may be a namesake, each with its number in the list; those without an answer first."""
        asked = [(number, line) for number, line in enumerate(self.proposal.lines) if line.namesakes]
        return sorted(asked, key=lambda one: one[1].same_as is not None)

    def guesses(self) -> list[tuple[str, str, str, str, int]]:
        """Return the guesses that are asked about: key, column, as typed, as proposed, and in how many lines."""
        asked = self.proposal.guesses()[:_MOST_GUESSES]
        return [(one.key, *guess_words(one, lines[0].kind), len(lines)) for one, lines in asked]

    def unanswered(self) -> int:
        """Return how many of them are still to be answered."""
        return sum(line.same_as is None for _number, line in self.questions())

    def satang(self) -> int:
        """Return the money that the list names in its years, but for rows that ask for removal."""
        if any(line.kind is ListKind.ACTIVITIES for line in self.proposal.lines):
            return 0  # Edited activities outdate the sums on the project sheet, so only the plan's total is shown.
        return sum(cell.new for cell in self._of_years() if isinstance(cell.new, int))

    def totals_without_year(self) -> list[int]:
        """Return the totals of the rows that have no amount in any year, which `satang` therefore excludes."""
        rows = (line.cells for line in self.proposal.lines if not line.is_struck)
        undated = (row for row in rows if not any(cell.new for cell in row if cell.field.startswith(f"{MONEY}.")))
        totals = (cell.new for row in undated for cell in row if cell.field == TOTAL)
        return [total for total in totals if isinstance(total, int) and total > 0]

    def unread(self) -> int:
        """Count the cells of its years that hold something else than a number."""
        return sum(isinstance(cell.new, str) for cell in self._of_years())

    def meant(self, *, or_asked_about: bool = False) -> list[str] | None:
        """Return the objects that a list of projects is, or may be, about; None for a list of indicators alone."""
        has_projects = any(line.kind is not ListKind.INDICATORS for line in self.proposal.lines)
        asked = (
            one.uid for line in self.proposal.lines if or_asked_about and line.same_as is None for one in line.namesakes
        )
        return sorted({*self.proposal.meant, *asked}) if has_projects else None

    def notices(self) -> list[str]:
        """Return what was found outside of the lines: rows, columns and sheets that were not read, wrong totals."""
        return notices(self._outside_lines())

    def row_notices(self) -> list[str]:
        """Return the same with one notice for each row, for the workbook."""
        return [notice_words([finding]) for finding in self._outside_lines()]

    def _outside_lines(self) -> list[Finding]:
        return [one for one in self._odd[None] if one.code not in (Code.OTHER_PROVINCE, Code.OTHER_YEARS)]

    def cells(self, line: ProposedLine) -> list[ShownCell]:
        """Return the cells of a line."""
        shown = [self._cell(line, cell) for cell in line.cells]
        known = {cell.field for cell in line.cells}
        others = (one for one in self._odd[line.at] if field_of(one, line.kind) not in known)
        return shown + [
            ShownCell(cell_title(field_of(one, line.kind), line.kind), State.DOUBTFUL, "", "", [finding_words(one)])
            for one in others
        ]

    def reasons(self, line: ProposedLine) -> str:
        """Return where a line stood, and all its doubts."""
        return "\n".join([place_words(line.at), *(words for cell in self.cells(line) for words in cell.doubts)])

    def stamp(self) -> str:
        """Return what tells whether the list still does what was shown; new projects, beside the same others."""
        said = [(line.state, [(cell.state, cell.old, cell.taken_for) for cell in line.cells]) for line in self.lines()]
        beside = sorted(one.body.name for one in self.proposal.after.every(Project)) if self.adds_projects() else []
        return hashlib.sha256(ascii((said, self.guesses(), beside)).encode()).hexdigest()

    def new(self) -> set[Place]:
        """Return where the lines stand that add something."""
        return {line.at for line in self.lines(State.NEW)}

    def done(self) -> Mapping[str, int]:
        """Return how many lines are new, changed and as they were."""
        return Counter(str(line.state) for line in self.proposal.lines)

    def adds_projects(self) -> bool:
        """Tell whether a line adds a project."""
        return any(line.kind is ListKind.PROJECTS for line in self.lines(State.NEW))

    def without_set(self) -> int:
        """Count the projects that are not put into the set that they name."""
        return sum(cell.doubt is Doubt.OTHER_SET for line in self.proposal.lines for cell in line.cells)

    def in_part(self) -> int:
        """Count the lines that add or change something, and come back for a cell."""
        return sum(line.state in (State.NEW, State.CHANGED) for line in self.lines(State.LEFT))

    def _of_years(self) -> list[Cell]:
        lines = (line for line in self.proposal.lines if not line.is_struck)
        return [cell for line in lines for cell in line.cells if cell.field.startswith(f"{MONEY}.")]

    def _cell(self, line: ProposedLine, cell: Cell) -> ShownCell:
        doubts = [cell_words(cell, line.kind)] if cell.doubt else []
        found = [finding_words(one) for one in self._odd[line.at] if field_of(one, line.kind) == cell.field]
        if _is_money(cell) and any(one.doubt is Doubt.EDITED for one in filter(_is_money, line.cells)):
            found = [
                _("Based on the list's figures, excluding changes in the plan: %(finding)s", finding=one)
                for one in found
            ]
        doubts += found
        follows = cell.new is None or cell.state is State.UNCHANGED
        if cell.field == TOTAL and follows and line.state is State.CHANGED and line.uid:
            after = self.proposal.after
            total = project_cells(after, cast("Item[Project]", after.items[line.uid]))[TOTAL]
            cell = cell if total == cell.old else replace(cell, new=total, state=State.CHANGED)
        old, new = cell_text(cell.field, cell.old), cell_text(cell.field, cell.new)
        if line.state is State.CONFLICT and cell.doubt is None and cell.new and old != new:  # it waits with its line
            return ShownCell(cell_title(cell.field, line.kind), State.LEFT, old if cell.old else "", new, doubts)
        if cell.doubt in (Doubt.EDITED, Doubt.OTHER_YEAR) or (
            cell.doubt is Doubt.CONFLICT and cell.field != REMOVE
        ):  # what stays, as the total counts it
            return ShownCell(cell_title(cell.field, line.kind), State.DOUBTFUL, "", old, doubts)
        if cell.state is State.UNCHANGED:  # an empty text says nothing
            return ShownCell(cell_title(cell.field, line.kind), cell.state, "", old if cell.old else new, doubts)
        plain = cell.doubt is Doubt.KEPT_AS_TYPED and len(doubts) == 1
        gives_way = bool(cell.old) and old != new and cell.state is not State.LEFT
        return ShownCell(cell_title(cell.field, line.kind), cell.state, old if gives_way else "", new, doubts, plain)


def cell_text(field: str, value: Value) -> str:
    """Return the value of a cell, with an area's name in place of its code."""
    words = value_words(value)
    return full_name(words) if field == "place" and _AREA.fullmatch(words) else words


def _to_mend(line: ProposedLine) -> list[Cell]:
    """Return the cells that its sender could mend; none of a project that somebody has removed."""
    is_removed = any(cell.doubt is Doubt.REMOVED for cell in line.cells)
    return [] if is_removed else [cell for cell in line.cells if cell.doubt not in NOT_TO_MEND]


def _is_money(cell: Cell) -> bool:
    return cell.field.partition(".")[0] in (MONEY, TOTAL)


def _is_odd(cell: Cell) -> bool:
    return cell.doubt not in (None, Doubt.KEPT_AS_TYPED, Doubt.CONFLICT, *NOT_TO_MEND)
