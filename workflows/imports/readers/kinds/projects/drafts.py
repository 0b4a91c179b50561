"""Combines the spreadsheet rows of one project into a `ProjectLine`.

A project's first row (`head`) can be followed by rows that continue its texts and by rows for its activities (`parts`).
An entry is one classified row, and a finding is a problem that is reported to the user.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import takewhile
from typing import Final

from saanphaen.workflows.core.money import format_whole_baht, to_baht
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.typed_values.funding_sources import ASKED_OF
from saanphaen.workflows.imports.readers.figures import PLACE
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation, quote_figures
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.model import Check
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.budget_parts import budget_parts
from saanphaen.workflows.imports.readers.kinds.projects.budgets import RowMoney, sum_row_money
from saanphaen.workflows.imports.readers.kinds.projects.record_starts import CONTINUED, is_sub_item
from saanphaen.workflows.imports.readers.kinds.projects.records import ActivityLine, ProjectLine
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import ClassifiedRow
from saanphaen.workflows.imports.readers.kinds.projects.totals import RunningSums, Total
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.values.areas import AREA_PREFIX, AreaLookup
from saanphaen.workflows.imports.readers.values.outliers import find_outliers

_MARK_LENGTH: Final = 15  # The word for "activity" can follow a number or a bullet.

Clues = tuple[Clue, ...]
"""The values that adjacent titles, or the name of a sheet, give for one field. The nearest title comes last."""


@dataclass(slots=True)
class ProjectDraft:
    """A project while its rows are being collected."""

    entries: list[ClassifiedRow]
    # the names of the group headings above the project, by level
    groups: Mapping[str, str]
    # the year, office and district that titles give
    context: Mapping[str, Clues]
    texts: dict[str, str] = field(default_factory=dict)
    money: RowMoney = field(default_factory=RowMoney)
    district: str | None = None
    """The area to use if the project names none."""
    sub_items: Sequence[ClassifiedRow] = ()
    """The rows below the project's own lines."""

    @property
    def at(self) -> RowLocation:
        """The position of the project's first row."""
        return self.entries[0].cells.at

    @property
    def years(self) -> list[int]:
        """The years that the project's rows name or tick."""
        return sorted({year for entry in self.entries for year in entry.years})

    def combine(self) -> tuple[list[Check], list[ReaderFinding]]:
        """Join texts and money. If the project has its own amount, its activities only break that amount down."""
        head, *rest = self.entries
        if not rest:
            self.texts = {**self.groups, **head.texts}
            self.money = head.money
            return [], []
        rows_with_money = [entry for entry in rest if entry.money.has_amount]
        first_part = next(
            (index for index, entry in enumerate(rest) if _is_part(entry, head, rows_with_money)), len(rest)
        )
        lines = [head, *rest[:first_part]]
        parts = self.sub_items = rest[first_part:]
        self.texts = {**self.groups, **_join_texts(lines, parts)}
        self.money = sum_row_money(entry.money for entry in lines)
        amounts = _without_breakdowns([entry for entry in parts if entry.money.has_amount or entry.money.unreadable])
        parts_money = sum_row_money(amounts)
        is_marked = bool(parts) and is_sub_item(parts[0], head) and not head.repeats_project
        is_sum = self.money.amount == parts_money.amount and (
            len(amounts) > 1 or any(entry.activity for entry in parts)
        )
        if not self.money.amount or not (is_marked or (is_sum and not head.activity)):
            self.money.add(parts_money)
            return [], []
        if is_sum and not self.money.sum_of_years:
            self.money.years = parts_money.years
        source = CellRef(self.at.sheet, self.at.row)
        name = self.texts.get(headings.NAME, "")
        project_total = Total(source=source, text=name, money=self.money, scale=head.scale, spans=[(0, len(amounts))])
        return RunningSums(amounts, is_partial=True).verify([project_total])

    @property
    def omitted_amounts(self) -> int:
        """The number of unreadable amounts that the project's budget lacks. A row's years replace its total."""
        count = 0
        for money in (entry.money for entry in self.entries if entry.money.unreadable):
            years = sum(name.startswith("money.") for name in money.unreadable)
            if money.sum_of_years or money.total is None:
                count += years or ("total" in money.unreadable and not money.sum_of_years)
        return count

    def to_project_line(self, areas: AreaLookup, findings: list[ReaderFinding]) -> ProjectLine:
        """Return the finished project, and append its problems to `findings`."""
        position = self.at
        texts = self.texts
        if headings.NAME not in texts:
            findings.append(ReaderFinding(code=Code.MISSING, at=position, field=headings.NAME))
        if not self.money.unreadable:
            findings += _money_findings(position, texts.get(headings.NAME, ""), self.money)
        parts = self._parts()
        place = _place_text(texts)
        area_match = areas.in_text(place or texts.get(headings.NAME, ""), may_be_bare=place is not None)
        if self.district and (area_match.area is None or area_match.doubt):
            completed = f"{place or ''} {thai_area_name(self.district)}".strip()
            district_match = areas.in_text(completed)
            if not district_match.doubt or (area_match.area is None and areas.certain_area(completed)):
                place = completed
                area_match = district_match
        if place and area_match.doubt:
            findings.append(ReaderFinding(code=area_match.doubt, at=position, field=PLACE, text=place))
        if self.entries[0].repeats_project and (places := [part.place for part in parts if part.place]):
            place = "\n".join(dict.fromkeys(places))
            area_match = areas.in_text(" ".join(dict.fromkeys(places)))
        return ProjectLine(
            at=position,
            set=texts.get(headings.SET),
            name=texts.get(headings.NAME, ""),
            programme=texts.get(headings.PROGRAMME),
            issue=texts.get(headings.ISSUE),
            indicator=texts.get(headings.INDICATOR),
            unit=texts.get(headings.OFFICE),
            place=place,
            area=area_match.area
            if place
            else _implied_area(texts.get(headings.NAME, ""), texts.get(headings.OFFICE, ""), areas),
            money=self.money.years,
            total=self.money.total,
            source=_source_text(texts),
            more={
                name: texts[name]
                for name in (headings.GUIDELINE, headings.POINT, headings.STRATEGY, *headings.BRIEF_FIELDS)
                if name in texts
            },
            activities=_activity_lines(self.entries),
            parts=budget_parts(parts, self.money),
        )

    def _parts(self) -> list[ActivityLine]:
        """Return the activities in the numbered or marked rows below the project, or else those in their column."""
        head = self.entries[0]
        named = [entry for entry in self.sub_items if entry.name and entry.name != head.name]
        marked = [entry for entry in named if entry.number or "กิจกรรม" in entry.name[:_MARK_LENGTH]]
        if marked:
            outermost = min(map(_depth, marked))
            groups = _with_further_lines(self.sub_items, [entry for entry in marked if _depth(entry) == outermost])
            parts = [_sub_item_line(group) for group in groups]
        else:
            by_row = {entry.cells.at: entry for entry in self.entries}
            parts = [_in_year_of(by_row[line.at], line) for line in _activity_lines(self.entries)]
            parts = parts if parts[1:] else []  # One text only describes the project.
        for name in ("place", "unit"):
            if len({getattr(part, name) for part in parts}) == 1:
                parts = [replace(part, place=None) if name == "place" else replace(part, unit=None) for part in parts]
        return parts


def _with_further_lines(entries: Sequence[ClassifiedRow], starts: Sequence[ClassifiedRow]) -> list[list[ClassifiedRow]]:
    """Return each of some rows together with the rows below it, up to the next of them."""
    start_rows = {entry.cells.at for entry in starts}
    groups: list[list[ClassifiedRow]] = []
    for entry in entries:
        if entry.cells.at in start_rows:
            groups.append([entry])
        elif groups:
            groups[-1].append(entry)
    return groups


def _sub_item_line(rows: Sequence[ClassifiedRow]) -> ActivityLine:
    """Return an activity from its row and those below it, which continue its name or break its amount down."""
    first, *rest = rows
    wrapped = takewhile(lambda entry: not (entry.number or entry.money.has_amount or _depth(entry)[0]), rest)
    money = first.money
    if not money.has_amount:
        money = sum_row_money(_without_breakdowns([entry for entry in rest if entry.money.has_amount]))
    name = " ".join(entry.name for entry in (first, *wrapped) if entry.name)
    line = ActivityLine(
        at=first.cells.at,
        name=name.removeprefix(first.number or "").lstrip(".) ") or name,
        place=_place_text(first.texts),
        money=money.years,
        total=money.total,
        unit=first.texts.get(headings.OFFICE),
    )
    return _in_year_of(first, line)


def _in_year_of(entry: ClassifiedRow, line: ActivityLine) -> ActivityLine:
    """Give an amount without a year the only year that its row names."""
    is_undated = not any(line.money.values()) and len(entry.years) == 1
    return replace(line, money={entry.years[0]: line.total}) if is_undated else line


def _activity_lines(entries: Sequence[ClassifiedRow]) -> list[ActivityLine]:
    """Return the entries of the column of activities. A row without an amount continues the name above it."""
    groups: list[list[ClassifiedRow]] = []
    for entry in (entry for entry in entries if entry.activity):
        if entry.money.has_amount or not groups:
            groups.append([])
        groups[-1].append(entry)
    return [
        ActivityLine(
            at=first.cells.at,
            name=" ".join(dict.fromkeys(entry.activity for entry in (first, *rest))),
            place=_place_text(first.texts),
            money=first.money.years,
            total=first.money.total,
            unit=first.texts.get(headings.OFFICE),
        )
        for first, *rest in groups
    ]


def _is_part(entry: ClassifiedRow, head: ClassifiedRow, rows_with_money: Sequence[ClassifiedRow]) -> bool:
    """Return whether a row is an activity, rather than a continuation that may carry the project's only amount."""
    if is_sub_item(entry, head):
        return not (entry.is_wrapped and entry.name.startswith("-"))  # A name can wrap within "from - to".
    is_described = bool(entry.name or entry.activity) and not entry.years
    return is_described and entry.money.has_amount and (head.money.has_amount or len(rows_with_money) > 1)


def _without_breakdowns(parts: Sequence[ClassifiedRow]) -> list[RowMoney]:
    """Return the money of activities, without the sub-activities of one that has its own amount."""
    amounts: list[RowMoney] = []
    parent: ClassifiedRow | None = None
    for part in parts:
        if parent is None or (_depth(part) <= _depth(parent) and not part.is_breakdown):
            parent = part
            amounts.append(part.money)
    return amounts


def _depth(part: ClassifiedRow) -> tuple[bool, bool, int]:
    """Return a key that is greater for a more deeply nested activity."""
    # A bullet or "budget", the words "sub-activity", and each dot in the number all indicate nesting.
    return part.name.startswith(("-", "•", "งบ")), "กิจกรรมย่อย" in part.name, (part.number or "").count(".")


def _join_texts(lines: Sequence[ClassifiedRow], parts: Sequence[ClassifiedRow]) -> dict[str, str]:
    """Return the texts of a project. Its activities only supply the fields that it lacks."""
    pieces = {name: [text] for name, text in lines[0].texts.items()}
    for entry in lines[1:]:
        for name, text in entry.own_texts.items():
            field_pieces = pieces.setdefault(name, [])
            if not text.endswith(CONTINUED) and text not in (*field_pieces[:1], *field_pieces[-1:]):
                field_pieces.append(text)
    is_unbroken = True  # The project's other columns can continue beside a list of activities.
    for entry in parts:
        is_unbroken = is_unbroken and entry.is_wrapped
        for name, text in entry.own_texts.items():
            field_pieces = pieces.setdefault(name, [text])
            if (name in headings.BRIEF_FIELDS or (is_unbroken and name != headings.NAME)) and text not in (
                *field_pieces[:1],
                *field_pieces[-1:],
            ):
                field_pieces.append(text)
    return {
        name: ("\n" if name in headings.BRIEF_FIELDS else " ").join(texts) for name, texts in pieces.items() if texts
    }


def _money_findings(at: RowLocation, name: str, money: RowMoney) -> Iterator[ReaderFinding]:
    if not money.sum_of_years:
        if money.total:
            yield ReaderFinding(code=Code.NO_YEAR, at=at, text=format_whole_baht(money.total))
        if money.years or not money.total:
            yield ReaderFinding(code=Code.NO_MONEY, at=at)
    elif money.amount != money.sum_of_years:
        yield ReaderFinding(
            code=Code.SUM_MISMATCH,
            at=at,
            difference=money.amount - money.sum_of_years,
            computed=money.sum_of_years,
            quote=_quote(name, money),
        )
    for year in find_outliers(dict(sorted(money.years.items()))):
        yield ReaderFinding(
            code=Code.JUMP,
            at=at,
            field=f"money.{year}",
            text=format_whole_baht(money.years[year] or 0),
            quote=_quote(name, money),
        )


def _quote(name: str, money: RowMoney) -> str:
    return quote_figures(name, (to_baht(amount) for _year, amount in sorted(money.years.items())))


def _source_text(texts: Mapping[str, str]) -> str | None:
    """Return the source of the money. A body that is asked to pay takes precedence."""
    funder = texts.get(headings.ASKED_FUNDER, "")
    is_named = any(map(str.isalpha, funder)) and funder.strip(" -") != "ไม่มี"
    return f"{ASKED_OF} {funder}" if is_named else texts.get(headings.SOURCE)


def _place_text(texts: Mapping[str, str]) -> str | None:
    """Join the place columns into one text, adding prefixes such as the word for district where they are missing."""
    parts = [
        text if AREA_PREFIX.search(text) or (field == headings.VILLAGE and not text[0].isdigit()) else f"{prefix}{text}"
        for field, prefix in headings.PARTS_OF_PLACE.items()
        if (text := texts.get(field))
    ]
    return " ".join(parts) or None


def _implied_area(name: str, office: str, areas: AreaLookup) -> str | None:
    """Return the area that a project's name states, or else the district of the local government that runs it."""
    area = areas.certain_area(name, may_be_bare=False)
    if area not in {None, areas.unit_code} or any(level[2] for level in AREA_PREFIX.finditer(name)):
        return area
    return areas.district_of_local_government(expand_abbreviations(office)) or area
