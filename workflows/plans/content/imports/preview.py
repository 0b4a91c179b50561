"""Calculates how a list would change a plan, row by row and cell by cell, without writing anything.

A list is a spreadsheet of projects, activities or indicators. A row of an exported workbook is matched by its ID, and
its stamp is a digest of the exported cells. Other rows are matched by name. A `Doubt` marks a cell that needs review,
and the state `LEFT` means not imported.

The rows of an office's list may affect only its share, which is the part of the plan assigned to it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Final, Protocol, cast

from saanphaen.workflows.imports.pairing import Pair
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.pipeline.doubts import ask_about_causes
from saanphaen.workflows.plans.content.errors import ProjectOutsideShare
from saanphaen.workflows.plans.content.imports.activities import (
    ActivityRowMatcher,
    activity_cells,
    non_activity_rows,
    unallocated_budgets,
)
from saanphaen.workflows.plans.content.imports.edits import ManualEdits, keep_manual_edits
from saanphaen.workflows.plans.content.imports.figure_doubts import (
    doubts_of_exported_row,
    sudden_increases,
)
from saanphaen.workflows.plans.content.imports.indicators import IndicatorRowMatcher, indicator_cells
from saanphaen.workflows.plans.content.imports.lines import (
    REMOVE,
    SKIPPING_DOUBTS,
    TOTAL,
    Doubt,
    Guess,
    ImportOutcomeState,
    ListKind,
    ListRow,
    ParsedList,
    RowOutcome,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.project_pairs import EarlierLists, pair_new_rows
from saanphaen.workflows.plans.content.imports.projects import ProjectRowMatcher, project_cells
from saanphaen.workflows.plans.content.imports.row_stamps import (
    changed_since,
    conflicting_years,
    matches_stamp,
    refresh_unedited_cells,
)
from saanphaen.workflows.plans.content.imports.unlisted_years import CLEAR, ask_about_years, cells_to_clear
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.references.models import TreeNode

NAME_CELLS: Final = {ListKind.PROJECTS: "name", ListKind.INDICATORS: "measure", ListKind.ACTIVITIES: "name"}
"""The cell that holds the name, for each kind of row."""
_KINDS: Final = {
    ListKind.PROJECTS: Kind.PROJECT,
    ListKind.INDICATORS: Kind.INDICATOR,
    ListKind.ACTIVITIES: Kind.ACTIVITY,
}
_CODES_ABOUT_TOTAL: Final = (Code.SUM_MISMATCH, Code.NO_MONEY)
_MAX_CANDIDATES: Final = 30
"""The maximum number of objects with the same name that a row is compared with."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ProposedCell:
    """One cell of a row, with the plan's value and the list's value."""

    field: str
    state: ImportOutcomeState
    old: Value
    new: Value
    doubt: Doubt | None = None
    # for example, the guessed name or the editor's name
    taken_for: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ProposedRow:
    """The proposed result for one row. `uid` is None if the row is skipped."""

    kind: ListKind
    at: RowLocation
    name: str
    uid: str | None
    state: ImportOutcomeState
    cells: Sequence[ProposedCell]
    pair: Pair | None = None  # with a project or indicator that the list lacks
    is_struck: bool = False  # the row asks for removal
    guesses: Sequence[Guess] = ()  # confirmed or not


@dataclass(frozen=True, slots=True, kw_only=True)
class ListImportProposal:
    """The changes that importing a list would make. Objects that the list does not name are unchanged."""

    lines: Sequence[ProposedRow]
    findings: Sequence[ReaderFinding]  # reported by the list reader
    items: Sequence[Item[Body]]  # new and changed objects, parents first
    after: Content
    meant: Collection[str]  # the objects that the rows refer to, whether imported or not
    missing_kinds: Sequence[Kind]  # the kinds of object that rows name and the plan has none of
    removed: Sequence[str] = ()  # the objects to remove, each with its parts
    # the keys of the guessed matches that the user confirmed
    confirmed: Collection[str] = ()
    # the cells of the projects and indicators that a new row can be paired with, by their uids
    gone: Mapping[str, Mapping[str, Value]] = field(default_factory=dict)
    # about the file's province, doubtful figures and the years that the list lacks, answered or not
    figure_questions: Sequence[InterpretationQuestion] = ()
    inserted_before: Mapping[str, str] = field(default_factory=dict)  # the activity that follows a new one, by uid

    @property
    def open_figure_questions(self) -> list[InterpretationQuestion]:
        """The questions about figures that have no answer yet. Nothing is imported while there is one."""
        return [question for question in self.figure_questions if question.choice.origin is not ChoiceOrigin.USER]

    @property
    def has_open_question(self) -> bool:
        """Whether the user must answer something before the list is imported."""
        return bool(self.open_pairs() or self.open_figure_questions)

    def open_pairs(self) -> list[ProposedRow]:
        """Return the rows that may be an object of the plan. Nothing is imported until the user has decided."""
        return [row for row in self.lines if row.pair and row.pair.is_open]

    def guesses(self) -> list[tuple[Guess, list[ProposedRow]]]:
        """Return each guess once with its rows, the most frequent guess first."""
        rows_by_guess: dict[str, tuple[Guess, list[ProposedRow]]] = {}
        for row in self.lines:
            for key, guess in {row_guess.key: row_guess for row_guess in row.guesses}.items():
                rows_by_guess.setdefault(key, (guess, []))[1].append(row)
        return sorted(rows_by_guess.values(), key=lambda pair: -len(pair[1]))

    @property
    def is_whole(self) -> bool:
        """Whether every cell is imported."""
        return not any(cell.state is ImportOutcomeState.LEFT for row in self.lines for cell in row.cells)


class _RowMatcher(Protocol):
    """Matches rows of one kind to objects (`matching_items`) and calculates their changes (`outcome`)."""

    def matching_items(self, row: ListRow) -> Sequence[Item[Any]]: ...

    def outcome(self, row: ListRow, existing: Item[Any] | None) -> RowOutcome: ...


def propose_list_import(
    content: Content,
    parsed_list: ParsedList,
    office_and_area_matcher: OfficeAndAreaMatcher,
    *,
    without: Collection[RowLocation] = (),
    share: OfficeShare | None = None,
    edits: ManualEdits | None = None,
    overriding: Collection[RowLocation] = (),
    strategies: Sequence[TreeNode] | None = None,
    earlier_lists: EarlierLists = tuple,
) -> ListImportProposal:
    """Compare a list with a plan, or with an office's share of it.

    Rows in `without` are skipped, but no other row can match their objects. Manual edits and conflicting cells are
    kept, except in the rows in `overriding`. `strategies` are the national strategies, by default the built-in ones.
    """
    content = share.visible_content(content) if share else content
    if overriding:
        rows = [replace(row, overwrites=True) if row.at in overriding else row for row in parsed_list.lines]
        parsed_list = replace(parsed_list, lines=rows)
    propose_other_rows = partial(
        _propose_projects_and_indicators,
        office_and_area_matcher=office_and_area_matcher,
        without=without,
        share=share,
        edits=edits,
        strategies=strategies,
        earlier_lists=earlier_lists,
    )
    elsewhere = (finding for finding in parsed_list.findings if finding.code is Code.OTHER_PROVINCE)
    doubts = [*elsewhere, *_doubts_of_export(content, parsed_list, share)] if parsed_list.lines else []
    file_questions = ask_about_causes(doubts, parsed_list.answers)
    if all(row.kind is not ListKind.ACTIVITIES for row in parsed_list.lines):
        proposal = propose_other_rows(content, parsed_list)
        return replace(proposal, figure_questions=[*file_questions, *proposal.figure_questions])
    # Activities come first, so that project rows are compared with the new sums. Those of new projects come last.
    propose_activities = partial(
        _propose_activities,
        parsed_list=parsed_list,
        office_and_area_matcher=office_and_area_matcher,
        without=without,
    )
    first_pass = propose_activities(content, None)
    main_pass = propose_other_rows(
        first_pass.after, replace(parsed_list, lines=list(non_activity_rows(parsed_list.lines)))
    )
    # A new project's row puts its whole budget into one activity. The listed activities are deducted from it.
    budgets = {
        activity.uid: activity for activity in main_pass.after.every(Activity) if activity.parent not in content.items
    }
    last_pass = propose_activities(_content_after(main_pass.after, (), budgets), {row.at for row in first_pass.lines})
    remaining_budgets = list(unallocated_budgets(budgets.values(), last_pass.after))
    items = {
        item.uid: item for step in (first_pass, main_pass, last_pass) for item in step.items if item.uid not in budgets
    }
    lines = {row.at: row for row in (*first_pass.lines, *last_pass.lines)}
    lines |= {row.at: _explain_activity_conflicts(row, content) for row in main_pass.lines}
    return replace(
        main_pass,
        lines=[lines[row.at] for row in parsed_list.lines if row.at in lines],
        items=[*items.values(), *remaining_budgets],
        after=_content_after(last_pass.after, remaining_budgets, ()),
        removed=[*first_pass.removed, *main_pass.removed, *last_pass.removed],
        figure_questions=[*file_questions, *main_pass.figure_questions],
        inserted_before={**first_pass.inserted_before, **main_pass.inserted_before},
    )


def _doubts_of_export(content: Content, parsed_list: ParsedList, share: OfficeShare | None) -> Iterator[ReaderFinding]:
    """Yield the doubts about an exported workbook. They cover skipped rows too, so that an answer stays valid."""
    rows = [row for row in parsed_list.lines if row.is_exported]
    if rows:
        yield from (finding for finding in parsed_list.findings if finding.code is Code.UNCOMPUTED)
    for row in rows:
        if matches_stamp(row.cells, row.stamp):
            continue
        existing = content.items.get(row.uid or "")
        stored: Mapping[str, Value] = {}
        if existing and existing.body.kind is _KINDS[row.kind] and (share is None or share.has(content, existing.uid)):
            stored = _cells_of(content, existing)
        yield from doubts_of_exported_row(row, stored)


def _cells_of(content: Content, item: Item[Any]) -> dict[str, Value]:
    """Return the row that an export has for a project, an activity or an indicator."""
    if item.body.kind is Kind.INDICATOR:
        return indicator_cells(item)
    return project_cells(content, item) if item.body.kind is Kind.PROJECT else activity_cells(content, item)


def _propose_activities(
    content: Content,
    done: Collection[RowLocation] | None,
    *,
    parsed_list: ParsedList,
    office_and_area_matcher: OfficeAndAreaMatcher,
    without: Collection[RowLocation],
) -> ListImportProposal:
    """Propose the activity rows of existing projects or, once some are `done`, all the others."""
    rows_by_uid = _rows_by_uid(content, parsed_list.lines)
    claimed = set[str]()
    matcher = ActivityRowMatcher(
        content,
        ProjectRowMatcher(content, office_and_area_matcher, parsed_list.confirmed),
        parsed_list.lines,
        [*rows_by_uid.values()],
    )
    lines = []
    items = list[Item[Body]]()
    removed = []
    inserted_before: dict[str, str] = {}
    for source_row in (row for row in parsed_list.lines if row.kind is ListKind.ACTIVITIES and row.at not in without):
        is_for_other_pass = matcher.is_of_new_project(source_row) if done is None else source_row.at in done
        if is_for_other_pass:
            continue
        if source_row.uid and rows_by_uid[source_row.uid] is source_row:
            row, outcome = _outcome_by_uid(source_row, matcher, content)
        else:
            row = replace(source_row, uid=None)
            outcome = _outcome_by_name(row, matcher, claimed, rows_by_uid)
        claimed.add(outcome.uid)
        inserted_before |= outcome.inserted_before
        items += [item for item in outcome.items if item != content.items.get(item.uid)]
        if outcome.removes:
            removed.append(outcome.uid)
        lines.append(_build_proposed_row(row, outcome, (), is_new=outcome.uid not in content.items))
    after = _content_after(content, items, removed)
    return ListImportProposal(
        lines=lines,
        findings=(),
        items=items,
        after=after,
        meant=(),
        missing_kinds=(),
        removed=removed,
        inserted_before=inserted_before,
    )


def _explain_activity_conflicts(row: ProposedRow, before: Content) -> ProposedRow:
    """Name the activity sheet as the cause where it, and not a colleague, has changed a conflicting cell."""
    if row.kind is not ListKind.PROJECTS or row.state is not ImportOutcomeState.CONFLICT:
        return row
    project: Item[Any] = before.items[row.uid or ""]
    old = project_cells(before, project)
    sheet_conflicts = [cell for cell in row.cells if cell.doubt is Doubt.CONFLICT and cell.old != old.get(cell.field)]
    cells = [replace(cell, doubt=Doubt.OTHER_SHEET) if cell in sheet_conflicts else cell for cell in row.cells]
    return replace(row, cells=cells, state=ImportOutcomeState.LEFT) if sheet_conflicts else row


def _content_after(content: Content, items: Iterable[Item[Body]], removed: Iterable[str]) -> Content:
    removed_uids = {item.uid for uid in removed for item in content.subtree(uid)}
    merged = {**content.items, **{item.uid: item for item in items}}
    return Content(content.frame, (item for uid, item in merged.items() if uid not in removed_uids))


def _propose_projects_and_indicators(
    content: Content,
    parsed_list: ParsedList,
    *,
    office_and_area_matcher: OfficeAndAreaMatcher,
    without: Collection[RowLocation],
    share: OfficeShare | None,
    edits: ManualEdits | None,
    strategies: Sequence[TreeNode] | None,
    earlier_lists: EarlierLists,
) -> ListImportProposal:
    """Match each row with an object of the plan, pair the remaining ones, and collect the changes."""
    matcher = _ListMatcher(
        content, parsed_list, office_and_area_matcher, share=share, edits=edits, strategies=strategies
    )
    outcomes = [matcher.match(row) for row in parsed_list.lines]
    # After every row has claimed its object, pair the new rows with the objects that are left.
    gone, pairs = pair_new_rows(outcomes, content, share, earlier_lists, office_and_area_matcher)
    paired: list[tuple[ListRow, RowOutcome, Pair | None]] = []
    for row, outcome in outcomes:
        pair = pairs.get(outcome.uid)
        paired.append((row, matcher.with_pair(row, outcome, pair) if pair else outcome, pair))
    year_question = ask_about_years(((row, outcome) for row, outcome, _pair in paired), parsed_list.answers)
    clears_years = year_question is not None and year_question.choice.value == CLEAR
    findings_by_row = _by_row(parsed_list.findings)
    increases = (
        finding
        for row, outcome, _pair in paired
        if not row.is_exported
        for finding in sudden_increases(row, outcome.before, row.cells.keys() - _jumps(findings_by_row[row.at]))
    )
    figure_questions = [*ask_about_causes(increases, parsed_list.answers), *filter(None, [year_question])]
    inserted_before: dict[str, str] = {}
    lines: list[ProposedRow] = []
    items: dict[str, Item[Body]] = {}
    removed_parts: list[str] = []
    for listed_row, listed_outcome, pair in paired:
        if listed_row.at in without:
            continue
        row, outcome = listed_row, listed_outcome
        if clears_years:
            row, outcome = matcher.without_unlisted_years(row, outcome)
        items |= {item.uid: item for item in outcome.items if item != content.items.get(item.uid)}
        removed_parts += outcome.removed_parts
        inserted_before |= outcome.inserted_before
        proposed = _build_proposed_row(row, outcome, findings_by_row[row.at], is_new=outcome.uid not in content.items)
        lines.append(replace(proposed, pair=pair) if pair else proposed)
    removed = [outcome.uid for row, outcome in outcomes if outcome.removes and row.at not in without] + removed_parts
    after = _content_after(content, items.values(), removed)
    lacking = [kind for kind in matcher.projects.missing_kinds if any(row.text(kind) for row, _outcome in outcomes)]
    return ListImportProposal(
        lines=lines,
        findings=parsed_list.findings,
        items=list(items.values()),
        after=after,
        meant=matcher.referenced_uids,
        missing_kinds=lacking,
        removed=removed,
        confirmed=parsed_list.confirmed,
        gone=gone,
        figure_questions=figure_questions,
        inserted_before=inserted_before,
    )


def _jumps(findings: Iterable[ReaderFinding]) -> set[str | None]:
    """Return the cells that the reader has already asked about, because they differ from the years beside them."""
    return {finding.field for finding in findings if finding.code is Code.JUMP}


class _ListMatcher:
    """Works out what the rows of one list do to a plan's projects and indicators. An object goes to one row only."""

    def __init__(
        self,
        content: Content,
        parsed_list: ParsedList,
        names: OfficeAndAreaMatcher,
        *,
        share: OfficeShare | None,
        edits: ManualEdits | None,
        strategies: Sequence[TreeNode] | None,
    ) -> None:
        self._content = content
        self._share = share
        self._edits = edits
        self.projects = ProjectRowMatcher(content, names, parsed_list.confirmed, strategies)
        self._matchers: dict[ListKind, _RowMatcher] = {
            ListKind.PROJECTS: self.projects,
            ListKind.INDICATORS: IndicatorRowMatcher(content, names, parsed_list.confirmed),
        }
        self._former_name_matchers: dict[ListKind, _RowMatcher] = {}
        if edits:
            self._former_name_matchers = {
                ListKind.PROJECTS: ProjectRowMatcher(edits.former_content, names),
                ListKind.INDICATORS: IndicatorRowMatcher(edits.former_content, names),
            }
        self._rows_by_uid = _rows_by_uid(content, parsed_list.lines)
        self._claimed: set[str] = set()
        self.referenced_uids: set[str] = set()

    def match(self, row: ListRow) -> tuple[ListRow, RowOutcome]:
        """Match the next row by its ID, by its name, or by the name that an object had before somebody edited it."""
        owns_its_uid = self._rows_by_uid.get(row.uid) is row
        row = self.projects.reclassify_programme(row if owns_its_uid else replace(row, uid=None))
        matcher = self._matchers[row.kind]
        if row.uid:
            row, outcome = _outcome_by_uid(row, matcher, self._content)
        else:
            outcome = _outcome_by_name(row, matcher, self._claimed, self._rows_by_uid)
        if self._edits and not row.uid and outcome.adds_to(self._content):
            namesakes = (item.uid for item in self._former_name_matchers[row.kind].matching_items(row))
            free_uids = [uid for uid in namesakes if uid not in self._claimed and uid not in self._rows_by_uid]
            outcome = _outcome_by_former_name(row, free_uids, matcher, self._content, self._edits) or outcome
        outcome = self._restricted(row, outcome)
        self._claimed.add(outcome.uid)
        return row, outcome

    def with_pair(self, row: ListRow, outcome_as_new: RowOutcome, pair: Pair) -> RowOutcome:
        """Return the outcome of a new row that may be an object which the list lacks."""
        outcome = _paired_outcome(row, outcome_as_new, pair, self._matchers[row.kind], self._content)
        return self._restricted(row, outcome) if pair.is_same else outcome

    def without_unlisted_years(self, row: ListRow, outcome: RowOutcome) -> tuple[ListRow, RowOutcome]:
        """Return a row and its outcome with empty cells for the years that the list lacks, which clears them."""
        cleared = cells_to_clear(row, outcome)
        if not cleared:
            return row, outcome
        row = replace(row, cells={**row.cells, **dict.fromkeys(cleared)})
        outcome = self._matchers[row.kind].outcome(row, self._content.items[outcome.uid])
        return row, self._restricted(row, outcome, cleared)

    def _restricted(self, row: ListRow, outcome: RowOutcome, cleared: Collection[str] = ()) -> RowOutcome:
        """Keep an outcome from overwriting manual edits, except in `cleared`, and from leaving the office's share."""
        self.referenced_uids.add(outcome.uid)
        existing = self._content.items.get(outcome.uid)
        may_overwrite = row.uid or row.overwrites
        if self._edits and existing is not None and not may_overwrite and outcome.changed:
            recalculate = partial(self._matchers[row.kind].outcome, existing=existing)
            all_editors = self._edits.editors_by_cell(outcome.uid)
            editors = {cell: name for cell, name in all_editors.items() if cell not in cleared}
            outcome = keep_manual_edits(row, outcome, editors, recalculate)
        if self._share:
            return restrict_to_share(outcome, self._share, self._content, name=NAME_CELLS[row.kind])
        return outcome


def _by_row(findings: Iterable[ReaderFinding]) -> defaultdict[RowLocation | None, list[ReaderFinding]]:
    findings_by_row: defaultdict[RowLocation | None, list[ReaderFinding]] = defaultdict(list)
    for finding in findings:
        findings_by_row[finding.at].append(finding)
    return findings_by_row


def cell_of_finding(finding: ReaderFinding, kind: ListKind) -> str:
    """Return the cell that a finding of the reader is about."""
    return finding.field or (TOTAL if finding.code in _CODES_ABOUT_TOTAL else NAME_CELLS[kind])


def _rows_by_uid(content: Content, lines: Sequence[ListRow]) -> dict[str | None, ListRow]:
    """Return the row that owns each ID. Of copied rows, it is the one that kept the name; the others are new."""

    def is_renamed(row: ListRow) -> bool:
        existing = content.items.get(row.uid or "")
        return existing is None or comparable_text(existing.body.name) != comparable_text(
            row.text(NAME_CELLS[row.kind])
        )

    rows_by_uid: dict[str | None, ListRow] = {}
    for row in sorted(lines, key=is_renamed):
        rows_by_uid.setdefault(row.uid, row)
    return rows_by_uid


def _outcome_by_name(
    row: ListRow, matcher: _RowMatcher, claimed: set[str], owned_uids: Collection[str | None]
) -> RowOutcome:
    """Match a row by name to the unclaimed object that it changes least, and return the outcome."""
    name = NAME_CELLS[row.kind]
    if not row.text(name):
        return RowOutcome("", doubts={name: (Doubt.NAMELESS, "")})
    if row.text(REMOVE):
        return RowOutcome("", doubts={REMOVE: (Doubt.NO_REMOVAL, "")})
    candidates = [
        item for item in matcher.matching_items(row) if item.uid not in claimed and item.uid not in owned_uids
    ]
    outcomes = []
    for existing in candidates[:_MAX_CANDIDATES]:
        outcomes.append(matcher.outcome(row, existing))
        if not outcomes[-1].changed:
            break
    return min(outcomes, key=lambda outcome: len(outcome.changed)) if outcomes else matcher.outcome(row, None)


def _outcome_by_former_name(
    row: ListRow, uids: Sequence[str], matcher: _RowMatcher, content: Content, edits: ManualEdits
) -> RowOutcome | None:
    """Return the outcome for a row whose object was renamed or removed, or None to add it as new.

    A renamed object is not added again. A removed object is added again only if the row `overwrites`.
    """
    if renamed := next((content.items[uid] for uid in uids if uid in content.items), None):
        return matcher.outcome(row, renamed)
    remover = next((name for uid in uids if (name := edits.remover(uid)) is not None), None)
    return (
        None
        if remover is None or row.overwrites
        else RowOutcome("", doubts={NAME_CELLS[row.kind]: (Doubt.REMOVED, remover)})
    )


def _paired_outcome(row: ListRow, as_new: RowOutcome, pair: Pair, matcher: _RowMatcher, content: Content) -> RowOutcome:
    """Return the outcome of a paired row. It counts as new, with a doubt, until the user has decided."""
    existing = content.items[pair.gone]
    if pair.is_open:
        as_new.doubts[NAME_CELLS[row.kind]] = (Doubt.RENAMED, existing.body.name)
    return matcher.outcome(row, existing) if pair.is_same else as_new


def _outcome_by_uid(row: ListRow, matcher: _RowMatcher, content: Content) -> tuple[ListRow, RowOutcome]:
    """Match an exported row by its ID, and apply only the cells that were changed in the file.

    If the plan has changed one of those cells too, the row is skipped and both values are reported.
    """
    existing: Item[Any] | None = content.items.get(row.uid or "")
    if existing is None and row.requests_removal:
        return row, RowOutcome("")
    if existing is None or existing.body.kind is not _KINDS[row.kind]:
        return row, RowOutcome("", doubts={NAME_CELLS[row.kind]: (Doubt.GONE, "")})
    unchanged_texts = (
        entry
        for entry in existing.body.typed
        if comparable_text(entry.text) == comparable_text(row.written.get(entry.field))
    )
    # do not parse them again
    row = replace(row, cells={**row.cells, **{entry.field: entry.text for entry in unchanged_texts}})
    current_cells = _cells_of(content, existing)
    if matches_stamp(row.cells, row.stamp):
        return row, RowOutcome(existing.uid, current_cells)
    if row.text(REMOVE):
        may_remove = row.overwrites or matches_stamp(current_cells, row.stamp)
        doubt: Doubt | None = None
        if not row.requests_removal:
            doubt = Doubt.NO_REMOVAL
        elif not may_remove:
            doubt = Doubt.CONFLICT
        return row, RowOutcome(
            existing.uid, current_cells, doubts={REMOVE: (doubt, "")} if doubt else {}, removes=not doubt
        )
    years = conflicting_years(row, current_cells)
    row = replace(row, cells={**refresh_unedited_cells(row, current_cells).cells, **years})
    outcome = matcher.outcome(row, existing)
    changed_in_both = outcome.changed & (changed_since(current_cells, row.stamp, row.cells) | years.keys())
    differing = [
        name for name in changed_in_both if comparable_text(row.cells[name]) != comparable_text(current_cells.get(name))
    ]
    if row.cells.get(TOTAL) is None and TOTAL in differing:
        differing.remove(TOTAL)
    if row.overwrites or not differing:
        return row, outcome
    return row, RowOutcome(existing.uid, outcome.before, doubts=dict.fromkeys(sorted(differing), (Doubt.CONFLICT, "")))


def _build_proposed_row(
    row: ListRow, outcome: RowOutcome, findings: Sequence[ReaderFinding], *, is_new: bool
) -> ProposedRow:
    name = NAME_CELLS[row.kind]
    flagged_fields = {cell_of_finding(finding, row.kind) for finding in findings if finding.code is not Code.JOINED}
    is_skipped = not outcome.items and bool(outcome.doubts)
    cells = []
    for cell in dict.fromkeys((*row.cells, *outcome.doubts)):
        old = outcome.before.get(cell)
        new = row.cells.get(cell)
        doubt, doubt_detail = outcome.doubts.get(cell, (None, ""))
        if doubt in SKIPPING_DOUBTS or (is_skipped and is_new):
            state = ImportOutcomeState.LEFT
        elif doubt is not None or cell in flagged_fields:
            state = ImportOutcomeState.DOUBTFUL
        elif cell in outcome.changed:
            state = ImportOutcomeState.CHANGED if comparable_text(old) else ImportOutcomeState.NEW
        else:
            state = ImportOutcomeState.UNCHANGED
        if comparable_text(old) or comparable_text(new) or doubt or cell in flagged_fields:
            cells.append(ProposedCell(field=cell, state=state, old=old, new=new, doubt=doubt, taken_for=doubt_detail))
    return ProposedRow(
        kind=row.kind,
        at=row.at,
        name=row.text(name),
        uid=outcome.uid or None,
        state=_row_state(outcome, cells, is_new=is_new, is_skipped=is_skipped),
        cells=cells,
        guesses=outcome.guesses,
        is_struck=row.requests_removal,
    )


def _row_state(
    outcome: RowOutcome, cells: Sequence[ProposedCell], *, is_new: bool, is_skipped: bool
) -> ImportOutcomeState:
    if outcome.removes:
        return ImportOutcomeState.REMOVED
    if any(cell.doubt is Doubt.CONFLICT for cell in cells):
        return ImportOutcomeState.CONFLICT
    if is_skipped:
        return ImportOutcomeState.LEFT
    if is_new and outcome.items:
        return ImportOutcomeState.NEW
    return ImportOutcomeState.CHANGED if outcome.changed else ImportOutcomeState.UNCHANGED


def restrict_to_share(outcome: RowOutcome, share: OfficeShare, content: Content, *, name: str) -> RowOutcome:
    """Limit a row's outcome to an office's share.

    A row outside the share is skipped with a doubt on its cell `name`, and reveals nothing about the plan.
    """
    existing = content.items.get(outcome.uid)
    refused = RowOutcome("", doubts={name: (Doubt.NOT_YOURS, "")})
    if existing is not None and (
        not share.has(content, existing.uid) or (outcome.removes and existing.uid in share.parts)
    ):
        return refused
    project = cast(
        "Item[Project] | None", next((item for item in outcome.items if isinstance(item.body, Project)), None)
    )
    if project is None:
        if existing is not None or not outcome.items:
            return outcome
        if share.default_parent is None:
            return refused
        return replace(outcome, items=[replace(item, parent=share.default_parent.uid) for item in outcome.items])
    return _restrict_project(outcome, project, share, content) or refused


def _restrict_project(
    outcome: RowOutcome, project: Item[Project], share: OfficeShare, content: Content
) -> RowOutcome | None:
    """Limit the outcome of a project's row, or return None if the project would stand outside the office's parts."""
    existing = content.items.get(outcome.uid)
    if "set" in outcome.changed and project.parent not in share.subtree_uids:
        project = replace(project, parent=existing.parent if existing else None)
        outcome.items = [item for item in outcome.items if not isinstance(item.body, ProjectSet)]
        outcome.changed.remove("set")
        outcome.doubts["set"] = (Doubt.OTHER_SET, "")
    if share.belongs_to_other_office(project):
        return RowOutcome("", doubts={"unit": (Doubt.NOT_YOURS, "")})
    try:
        if existing:
            share.kept_in_share(project, content.parts(project.uid, Activity))
        else:
            share.as_new_project(project)
    except ProjectOutsideShare:
        return None
    outcome.items = [project if item.uid == project.uid else item for item in outcome.items]
    return outcome
