"""Calculates how a list would change a plan, row by row and cell by cell, without writing anything.

The rows of an office's list may affect only that office's own share of the plan.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import islice
from typing import Any, Final, Protocol, cast

from workflows.imports.readers.findings import Code, Finding, Place
from workflows.plans.content.imports.activities import ActivityLines, activity_cells, other_lines, remainders
from workflows.plans.content.imports.edits import Edits, sparing
from workflows.plans.content.imports.indicators import IndicatorLines, indicator_cells
from workflows.plans.content.imports.lines import (
    NOT_TAKEN,
    REMOVE,
    TOTAL,
    Doubt,
    Guess,
    Line,
    Listed,
    ListKind,
    Outcome,
    State,
    Value,
    compared,
)
from workflows.plans.content.imports.projects import ProjectLines, place_name, project_cells
from workflows.plans.content.imports.row_stamps import caught_up, changed_since, conflicting_years, is_as_stamped
from workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from workflows.plans.content.objects.name_matching import Surroundings
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.ownership.office_shares import Share

NAMES: Final = {ListKind.PROJECTS: "name", ListKind.INDICATORS: "measure", ListKind.ACTIVITIES: "name"}
"""The cell that holds the name, for each kind of row."""
_KINDS: Final = {
    ListKind.PROJECTS: Kind.PROJECT,
    ListKind.INDICATORS: Kind.INDICATOR,
    ListKind.ACTIVITIES: Kind.ACTIVITY,
}
_OF_THE_TOTAL: Final = (Code.SUM_MISMATCH, Code.NO_MONEY)
_MOST_COMPARED: Final = 30
"""The maximum number of objects with the same name that a row is compared with."""
_MOST_OFFERED: Final = 5


@dataclass(frozen=True, slots=True, kw_only=True)
class Cell:
    """One cell of a row, with the plan's value and the list's value."""

    field: str
    state: State
    old: Value
    new: Value
    doubt: Doubt | None = None
    taken_for: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ProposedLine:
    """The proposed result for one row. `uid` is None if the row is skipped."""

    kind: ListKind
    at: Place
    name: str
    uid: str | None
    state: State
    cells: Sequence[Cell]
    namesakes: Sequence[Item[Project]] = ()  # possible matches that no other row has claimed
    is_renamed: bool = False  # the first namesake has the row's place and office, and a similar name or budget
    is_struck: bool = False  # the row asks for removal
    same_as: str | None = None  # the namesake that the user chose; empty if they rejected all
    guesses: Sequence[Guess] = ()  # confirmed or not


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """The changes that importing a list would make. Objects that the list does not name are unchanged."""

    lines: Sequence[ProposedLine]
    findings: Sequence[Finding]  # reported by the list reader
    items: Sequence[Item[Body]]  # new and changed objects, parents first
    after: Content
    meant: Collection[str]  # the objects that the rows refer to, whether imported or not
    lacking: Sequence[Kind]  # the kinds of object that rows name and the plan has none of
    removed: Sequence[str] = ()  # the objects to remove, each with its parts
    confirmed: Collection[str] = ()

    def guesses(self) -> list[tuple[Guess, list[ProposedLine]]]:
        """Return each guess once with its rows, the most frequent guess first."""
        rows_by_guess: dict[str, tuple[Guess, list[ProposedLine]]] = {}
        for line in self.lines:
            for key, guess in {row_guess.key: row_guess for row_guess in line.guesses}.items():
                rows_by_guess.setdefault(key, (guess, []))[1].append(line)
        return sorted(rows_by_guess.values(), key=lambda pair: -len(pair[1]))

    @property
    def is_whole(self) -> bool:
        """Whether every cell is imported."""
        return not any(cell.state is State.LEFT for line in self.lines for cell in line.cells)


class _Lines(Protocol):
    """Matches rows of one kind to objects (`meant`) and calculates their changes (`outcome`)."""

    def meant(self, line: Line) -> Sequence[Item[Any]]: ...

    def outcome(self, line: Line, known: Item[Any] | None) -> Outcome: ...


def propose(
    content: Content,
    listed: Listed,
    around: Surroundings,
    *,
    without: Collection[Place] = (),
    share: Share | None = None,
    edits: Edits | None = None,
    overriding: Collection[Place] = (),
) -> Proposal:
    """Compare a list with a plan, or with an office's share of it.

    Rows in `without` are skipped, but no other row can match their objects. Manual edits and conflicting cells are
    kept, except in the rows in `overriding`.
    """
    content = share.to_choose_from(content) if share else content
    propose_other_rows = partial(
        _projects_and_indicators, around=around, without=without, share=share, edits=edits, overriding=overriding
    )
    if all(line.kind is not ListKind.ACTIVITIES for line in listed.lines):
        return propose_other_rows(content, listed)
    # Activities come first, so that project rows are compared with the new sums. Those of new projects come last.
    propose_activities = partial(_activities, listed=listed, around=around, without=without, overriding=overriding)
    first = propose_activities(content, None)
    main = propose_other_rows(first.after, replace(listed, lines=list(other_lines(listed.lines))))
    budgets = {
        activity.uid: activity for activity in main.after.every(Activity) if activity.parent not in content.items
    }
    last = propose_activities(_after(main.after, (), budgets), {line.at for line in first.lines})
    remaining_budgets = list(remainders(budgets.values(), last.after))
    items = {item.uid: item for step in (first, main, last) for item in step.items if item.uid not in budgets}
    lines = {line.at: line for line in (*first.lines, *last.lines)}
    lines |= {line.at: _against_activities(line, content) for line in main.lines}
    return replace(
        main,
        lines=[lines[line.at] for line in listed.lines if line.at in lines],
        items=[*items.values(), *remaining_budgets],
        after=_after(last.after, remaining_budgets, ()),
        removed=[*first.removed, *main.removed, *last.removed],
    )


def _activities(
    content: Content,
    done: Collection[Place] | None,
    *,
    listed: Listed,
    around: Surroundings,
    without: Collection[Place],
    overriding: Collection[Place],
) -> Proposal:
    """Propose the activity rows of existing projects or, once some are `done`, all the others."""
    owners = _owners(content, listed.lines)
    claimed = set[str]()
    matcher = ActivityLines(content, ProjectLines(content, around, listed.confirmed), listed.lines, [*owners.values()])
    lines = []
    items = list[Item[Body]]()
    removed = []
    for source_line in (row for row in listed.lines if row.kind is ListKind.ACTIVITIES and row.at not in without):
        is_for_other_pass = matcher.is_of_new_project(source_line) if done is None else source_line.at in done
        if is_for_other_pass:
            continue
        if source_line.uid and owners[source_line.uid] is source_line:
            line, outcome = _by_uid(source_line, matcher, content, overrides=source_line.at in overriding)
        else:
            line = replace(source_line, uid=None)
            outcome = _by_name(line, matcher, claimed, owners)
        claimed.add(outcome.uid)
        items += [item for item in outcome.items if item != content.items.get(item.uid)]
        if outcome.removes:
            removed.append(outcome.uid)
        lines.append(_proposed(line, outcome, (), is_new=outcome.uid not in content.items))
    after = _after(content, items, removed)
    return Proposal(lines=lines, findings=(), items=items, after=after, meant=(), lacking=(), removed=removed)


def _against_activities(line: ProposedLine, before: Content) -> ProposedLine:
    """Name the activity sheet as the cause where it, and not a colleague, has changed a conflicting cell."""
    if line.kind is not ListKind.PROJECTS or line.state is not State.CONFLICT:
        return line
    project: Item[Any] = before.items[line.uid or ""]
    old = project_cells(before, project)
    sheet_conflicts = [cell for cell in line.cells if cell.doubt is Doubt.CONFLICT and cell.old != old.get(cell.field)]
    cells = [replace(cell, doubt=Doubt.OTHER_SHEET) if cell in sheet_conflicts else cell for cell in line.cells]
    return replace(line, cells=cells, state=State.LEFT) if sheet_conflicts else line


def _after(content: Content, items: Iterable[Item[Body]], removed: Iterable[str]) -> Content:
    removed_uids = {item.uid for uid in removed for item in content.within(uid)}
    merged = {**content.items, **{item.uid: item for item in items}}
    return Content(content.frame, (item for uid, item in merged.items() if uid not in removed_uids))


def _projects_and_indicators(
    content: Content,
    listed: Listed,
    *,
    around: Surroundings,
    without: Collection[Place],
    share: Share | None,
    edits: Edits | None,
    overriding: Collection[Place],
) -> Proposal:
    projects = ProjectLines(content, around, listed.confirmed)
    former: dict[ListKind, _Lines] = (
        {
            ListKind.PROJECTS: ProjectLines(edits.former, around),
            ListKind.INDICATORS: IndicatorLines(edits.former, around),
        }
        if edits
        else {}
    )
    matchers: dict[ListKind, _Lines] = {
        ListKind.PROJECTS: projects,
        ListKind.INDICATORS: IndicatorLines(content, around, listed.confirmed),
    }
    findings_by_row: defaultdict[Place | None, list[Finding]] = defaultdict(list)
    for finding in listed.findings:
        findings_by_row[finding.at].append(finding)
    owners = _owners(content, listed.lines)
    claimed: set[str] = set()
    referenced_uids: set[str] = set()
    lines: list[ProposedLine] = []
    items: dict[str, Item[Body]] = {}
    outcomes: list[tuple[Line, Outcome]] = []

    def restrict_outcome(line: Line, outcome: Outcome) -> Outcome:
        referenced_uids.add(outcome.uid)
        if edits and not line.uid and outcome.changed and outcome.uid in content.items:
            shifted = edits.shifted_years(line, outcome)
            if line.at not in overriding:
                recalculate = partial(matchers[line.kind].outcome, known=content.items[outcome.uid])
                outcome = sparing(line, outcome, edits.of(outcome.uid), recalculate)
            outcome.doubts |= dict.fromkeys(shifted, (Doubt.OTHER_YEAR, ""))
        return fenced(outcome, share, content, name=NAMES[line.kind]) if share else outcome

    for source_line in listed.lines:
        line = source_line if owners.get(source_line.uid) is source_line else replace(source_line, uid=None)
        line = projects.sorted(line)
        matcher = matchers[line.kind]
        if line.uid:
            line, outcome = _by_uid(line, matcher, content, overrides=line.at in overriding)
        else:
            outcome = _by_name(line, matcher, claimed, owners)
        if edits and not line.uid and _adds(outcome, content):
            former_uids = [
                item.uid for item in former[line.kind].meant(line) if item.uid not in claimed and item.uid not in owners
            ]
            outcome = _as_it_was(line, former_uids, matcher, content, edits, overrides=line.at in overriding) or outcome
        outcome = restrict_outcome(line, outcome)
        claimed.add(outcome.uid)
        outcomes.append((line, outcome))
    # After every row has claimed its object, offer the unclaimed projects as matches for new rows.
    for line, first_outcome in outcomes:
        is_new = line.kind is ListKind.PROJECTS and _adds(first_outcome, content)
        candidates = (
            [item for item in projects.namesakes(line) if item.uid not in claimed][:_MOST_COMPARED] if is_new else []
        )
        renamed = list(islice(projects.renamed(line, claimed), _MOST_OFFERED)) if is_new else []
        candidates = [*renamed, *(item for item in candidates if item not in renamed)]
        outcome, same_as = _among(candidates, line, first_outcome, projects, is_renamed=bool(renamed))
        outcome = restrict_outcome(line, outcome) if same_as else outcome
        claimed.add(outcome.uid)
        if line.at in without:
            continue
        items |= {item.uid: item for item in outcome.items if item != content.items.get(item.uid)}
        proposed = _proposed(line, outcome, findings_by_row[line.at], is_new=outcome.uid not in content.items)
        lines.append(
            replace(proposed, namesakes=candidates, is_renamed=bool(renamed), same_as=same_as)
            if candidates
            else proposed
        )
    removed = [outcome.uid for line, outcome in outcomes if outcome.removes and line.at not in without]
    after = _after(content, items.values(), removed)
    lacking = [kind for kind in projects.lacking if any(line.text(kind) for line, _outcome in outcomes)]
    return Proposal(
        lines=lines,
        findings=listed.findings,
        items=list(items.values()),
        after=after,
        meant=referenced_uids,
        lacking=lacking,
        removed=removed,
        confirmed=listed.confirmed,
    )


def field_of(finding: Finding, kind: ListKind) -> str:
    """Return the cell that a finding of the reader is about."""
    return finding.field or (TOTAL if finding.code in _OF_THE_TOTAL else NAMES[kind])


def _owners(content: Content, lines: Sequence[Line]) -> dict[str | None, Line]:
    """Return the row that owns each ID. Of copied rows, it is the one that kept the name; the others are new."""

    def is_renamed(line: Line) -> bool:
        known = content.items.get(line.uid or "")
        return known is None or compared(known.body.name) != compared(line.text(NAMES[line.kind]))

    owners: dict[str | None, Line] = {}
    for line in sorted(lines, key=is_renamed):
        owners.setdefault(line.uid, line)
    return owners


def _by_name(line: Line, matcher: _Lines, claimed: set[str], owned_uids: Collection[str | None]) -> Outcome:
    """Match a row by name to the unclaimed object that it changes least, and return the outcome."""
    name = NAMES[line.kind]
    if not line.text(name):
        return Outcome("", doubts={name: (Doubt.NAMELESS, "")})
    if line.text(REMOVE):
        return Outcome("", doubts={REMOVE: (Doubt.NO_REMOVAL, "")})
    candidates = [item for item in matcher.meant(line) if item.uid not in claimed and item.uid not in owned_uids]
    outcomes = []
    for known in candidates[:_MOST_COMPARED]:
        outcomes.append(matcher.outcome(line, known))
        if not outcomes[-1].changed:
            break
    return min(outcomes, key=lambda outcome: len(outcome.changed)) if outcomes else matcher.outcome(line, None)


def _adds(outcome: Outcome, content: Content) -> bool:
    return bool(outcome.items) and outcome.uid not in content.items


def _as_it_was(
    line: Line, uids: Sequence[str], matcher: _Lines, content: Content, edits: Edits, *, overrides: bool
) -> Outcome | None:
    """Return the outcome for a row whose object was renamed or removed, or None to add it as new.

    A renamed object is not added again. A removed object is added again only if `overrides` is set.
    """
    if renamed := next((content.items[uid] for uid in uids if uid in content.items), None):
        return matcher.outcome(line, renamed)
    remover = next((name for uid in uids if (name := edits.remover(uid)) is not None), None)
    return None if remover is None or overrides else Outcome("", doubts={NAMES[line.kind]: (Doubt.REMOVED, remover)})


def _among(
    namesakes: Sequence[Item[Project]], line: Line, as_new: Outcome, projects: ProjectLines, *, is_renamed: bool
) -> tuple[Outcome, str | None]:
    """Return the outcome of a row that seems new, and the namesake that the user matched it to.

    A row with namesakes is doubtful until the user has decided.
    """
    match = next((project for project in namesakes if project.uid == line.same_as), None)
    if match is not None:
        return projects.outcome(line, match), match.uid
    if namesakes and line.same_as != "":
        first = namesakes[0].body
        elsewhere = " ".join(map(place_name, first.places))
        as_new.doubts["name"] = (Doubt.RENAMED, first.name) if is_renamed else (Doubt.NAMESAKE, elsewhere)
        return as_new, None
    return as_new, ""


def _by_uid(line: Line, matcher: _Lines, content: Content, *, overrides: bool) -> tuple[Line, Outcome]:
    """Match an exported row by its ID, and apply only the cells that were changed in the file.

    If the plan has changed one of those cells too, the row is skipped and both values are reported.
    """
    known: Item[Any] | None = content.items.get(line.uid or "")
    if known is None and line.is_struck:
        return line, Outcome("")
    if known is None or known.body.kind is not _KINDS[line.kind]:
        return line, Outcome("", doubts={NAMES[line.kind]: (Doubt.GONE, "")})
    unchanged_texts = (
        entry for entry in known.body.typed if compared(entry.text) == compared(line.written.get(entry.field))
    )
    # do not parse them again
    line = replace(line, cells={**line.cells, **{entry.field: entry.text for entry in unchanged_texts}})
    cells_of = project_cells if line.kind is ListKind.PROJECTS else activity_cells
    present = indicator_cells(known) if line.kind is ListKind.INDICATORS else cells_of(content, known)
    if is_as_stamped(line.cells, line.stamp):
        return line, Outcome(known.uid, present)
    if line.text(REMOVE):
        is_seen = overrides or is_as_stamped(present, line.stamp)
        doubt: Doubt | None = None
        if not line.is_struck:
            doubt = Doubt.NO_REMOVAL
        elif not is_seen:
            doubt = Doubt.CONFLICT
        return line, Outcome(known.uid, present, doubts={REMOVE: (doubt, "")} if doubt else {}, removes=not doubt)
    years = conflicting_years(line, present)
    line = replace(line, cells={**caught_up(line, present).cells, **years})
    outcome = matcher.outcome(line, known)
    changed_in_both = outcome.changed & (changed_since(present, line.stamp, line.cells) | years.keys())
    differing = [name for name in changed_in_both if compared(line.cells[name]) != compared(present.get(name))]
    if line.cells.get(TOTAL) is None and TOTAL in differing:
        differing.remove(TOTAL)
    if overrides or not differing:
        return line, outcome
    return line, Outcome(known.uid, outcome.before, doubts=dict.fromkeys(sorted(differing), (Doubt.CONFLICT, "")))


def _proposed(line: Line, outcome: Outcome, findings: Sequence[Finding], *, is_new: bool) -> ProposedLine:
    name = NAMES[line.kind]
    flagged_fields = {field_of(finding, line.kind) for finding in findings if finding.code is not Code.JOINED}
    is_skipped = not outcome.items and bool(outcome.doubts)
    cells = []
    for field in dict.fromkeys((*line.cells, *outcome.doubts)):
        old = outcome.before.get(field)
        new = line.cells.get(field)
        doubt, taken_for = outcome.doubts.get(field, (None, ""))
        if doubt in NOT_TAKEN or (is_skipped and is_new):
            state = State.LEFT
        elif doubt is not None or field in flagged_fields:
            state = State.DOUBTFUL
        elif field in outcome.changed:
            state = State.CHANGED if compared(old) else State.NEW
        else:
            state = State.UNCHANGED
        if compared(old) or compared(new) or doubt or field in flagged_fields:
            cells.append(Cell(field=field, state=state, old=old, new=new, doubt=doubt, taken_for=taken_for))
    return ProposedLine(
        kind=line.kind,
        at=line.at,
        name=line.text(name),
        uid=outcome.uid or None,
        state=_row_state(outcome, cells, is_new=is_new, is_skipped=is_skipped),
        cells=cells,
        guesses=outcome.guesses,
        is_struck=line.is_struck,
    )


def _row_state(outcome: Outcome, cells: Sequence[Cell], *, is_new: bool, is_skipped: bool) -> State:
    if outcome.removes:
        return State.REMOVED
    if any(cell.doubt is Doubt.CONFLICT for cell in cells):
        return State.CONFLICT
    if is_skipped:
        return State.LEFT
    if is_new and outcome.items:
        return State.NEW
    return State.CHANGED if outcome.changed else State.UNCHANGED


def fenced(outcome: Outcome, share: Share, content: Content, *, name: str) -> Outcome:
    """Limit a row's outcome to an office's share.

    A row outside the share is skipped with a doubt on its cell `name`, and reveals nothing about the plan.
    """
    known = content.items.get(outcome.uid)
    refused = Outcome("", doubts={name: (Doubt.NOT_YOURS, "")})
    if known is not None and (not share.has(content, known.uid) or (outcome.removes and known.uid in share.parts)):
        return refused
    project = cast(
        "Item[Project] | None", next((item for item in outcome.items if isinstance(item.body, Project)), None)
    )
    if project is None:
        if known is not None or not outcome.items:
            return outcome
        if share.home is None:
            return refused
        return replace(outcome, items=[replace(item, parent=share.home.uid) for item in outcome.items])
    if "set" in outcome.changed and project.parent not in share.within:
        project = replace(project, parent=known.parent if known else None)
        outcome.items = [item for item in outcome.items if not isinstance(item.body, ProjectSet)]
        outcome.changed.remove("set")
        outcome.doubts["set"] = (Doubt.OTHER_SET, "")
    if share.is_of_another(project):
        return Outcome("", doubts={"unit": (Doubt.NOT_YOURS, "")})
    outcome.items = [project if item.uid == project.uid else item for item in outcome.items]
    return outcome
