"""Works out what a list would do to a plan, line by line and cell by cell, without writing anything.

The lines of an office's list may affect only that office's own share of the plan.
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
"""The cell by which a line is called."""
_KINDS: Final = {
    ListKind.PROJECTS: Kind.PROJECT,
    ListKind.INDICATORS: Kind.INDICATOR,
    ListKind.ACTIVITIES: Kind.ACTIVITY,
}
_OF_THE_TOTAL: Final = (Code.SUM_MISMATCH, Code.NO_MONEY)
_MOST_COMPARED: Final = 30
"""Objects of one name in one place."""
_MOST_OFFERED: Final = 5


@dataclass(frozen=True, slots=True, kw_only=True)
class Cell:
    """One cell of a line: what the plan has, and what the list says."""

    field: str
    state: State
    old: Value
    new: Value
    doubt: Doubt | None = None
    taken_for: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ProposedLine:
    """What becomes of one line; `uid` is None where it is left."""

    kind: ListKind
    at: Place
    name: str
    uid: str | None
    state: State
    cells: Sequence[Cell]
    namesakes: Sequence[Item[Project]] = ()  # that it may be, and no other line is
    is_renamed: bool = False  # the first has its place and office, and a like name or like money
    is_struck: bool = False  # its row asks for removal
    same_as: str | None = None  # which of them it was said to be; empty: none
    guesses: Sequence[Guess] = ()  # confirmed or not


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """What becomes of a list. Whatever it does not name stays as it is."""

    lines: Sequence[ProposedLine]
    findings: Sequence[Finding]  # of the reader
    items: Sequence[Item[Body]]  # those that are new or another, parents first
    after: Content
    meant: Collection[str]  # the objects that its lines are about, taken or not
    lacking: Sequence[Kind]  # what its lines name, and the plan has none of
    removed: Sequence[str] = ()  # the objects that go, each with its parts
    confirmed: Collection[str] = ()

    def guesses(self) -> list[tuple[Guess, list[ProposedLine]]]:
        """Return each guess once, with its lines; those of the most lines first."""
        found: dict[str, tuple[Guess, list[ProposedLine]]] = {}
        for line in self.lines:
            for key, guess in {one.key: one for one in line.guesses}.items():
                found.setdefault(key, (guess, []))[1].append(line)
        return sorted(found.values(), key=lambda one: -len(one[1]))

    @property
    def is_whole(self) -> bool:
        """Whether every cell is taken."""
        return not any(cell.state is State.LEFT for line in self.lines for cell in line.cells)


class _Lines(Protocol):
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
    """Lay a list beside a plan, or an office's share of it; lines that are held back still claim what they mean.

    What `edits` knows that people have changed stays, and so does a conflict, but in lines that are `overriding`.
    """
    content = share.to_choose_from(content) if share else content
    rest = partial(
        _projects_and_indicators, around=around, without=without, share=share, edits=edits, overriding=overriding
    )
    if all(line.kind is not ListKind.ACTIVITIES for line in listed.lines):
        return rest(content, listed)
    # Activities come first, so that project rows are compared with the new sums. Those of new projects come last.
    activities = partial(_activities, listed=listed, around=around, without=without, overriding=overriding)
    first = activities(content, None)
    main = rest(first.after, replace(listed, lines=list(other_lines(listed.lines))))
    budgets = {one.uid: one for one in main.after.every(Activity) if one.parent not in content.items}
    last = activities(_after(main.after, (), budgets), {line.at for line in first.lines})
    left = list(remainders(budgets.values(), last.after))
    items = {one.uid: one for step in (first, main, last) for one in step.items if one.uid not in budgets}
    lines = {one.at: one for one in (*first.lines, *last.lines)}
    lines |= {one.at: _against_activities(one, content) for one in main.lines}
    return replace(
        main, lines=[lines[one.at] for one in listed.lines if one.at in lines], items=[*items.values(), *left],
        after=_after(last.after, left, ()), removed=[*first.removed, *main.removed, *last.removed],
    )  # fmt: skip


def _activities(
    content: Content, done: Collection[Place] | None, *, listed: Listed, around: Surroundings,
    without: Collection[Place], overriding: Collection[Place],
) -> Proposal:  # fmt: skip
    """Propose the activity rows of existing projects or, once some are `done`, all the others."""
    owners, claimed = _owners(content, listed.lines), set[str]()
    rows = ActivityLines(content, ProjectLines(content, around, listed.confirmed), listed.lines, [*owners.values()])
    lines, items, removed = [], list[Item[Body]](), []
    for given in (one for one in listed.lines if one.kind is ListKind.ACTIVITIES and one.at not in without):
        if rows.is_of_new_project(given) if done is None else given.at in done:
            continue
        if given.uid and owners[given.uid] is given:
            line, outcome = _by_uid(given, rows, content, overrides=given.at in overriding)
        else:
            line = replace(given, uid=None)
            outcome = _by_name(line, rows, claimed, owners)
        claimed.add(outcome.uid)
        items += [one for one in outcome.items if one != content.items.get(one.uid)]
        removed += [outcome.uid] if outcome.removes else []
        lines.append(_proposed(line, outcome, (), is_new=outcome.uid not in content.items))
    after = _after(content, items, removed)
    return Proposal(lines=lines, findings=(), items=items, after=after, meant=(), lacking=(), removed=removed)


def _against_activities(line: ProposedLine, before: Content) -> ProposedLine:
    """Name the activity sheet as the cause where it, and not a colleague, has changed a conflicting cell."""
    if line.kind is not ListKind.PROJECTS or line.state is not State.CONFLICT:
        return line
    project: Item[Any] = before.items[line.uid or ""]
    old = project_cells(before, project)
    own = [one for one in line.cells if one.doubt is Doubt.CONFLICT and one.old != old.get(one.field)]
    cells = [replace(one, doubt=Doubt.OTHER_SHEET) if one in own else one for one in line.cells]
    return replace(line, cells=cells, state=State.LEFT) if own else line


def _after(content: Content, items: Iterable[Item[Body]], removed: Iterable[str]) -> Content:
    going = {one.uid for uid in removed for one in content.within(uid)}
    merged = {**content.items, **{one.uid: one for one in items}}
    return Content(content.frame, (one for uid, one in merged.items() if uid not in going))


def _projects_and_indicators(
    content: Content, listed: Listed, *, around: Surroundings, without: Collection[Place], share: Share | None,
    edits: Edits | None, overriding: Collection[Place],
) -> Proposal:  # fmt: skip
    projects = ProjectLines(content, around, listed.confirmed)
    former: dict[ListKind, _Lines] = (
        {
            ListKind.PROJECTS: ProjectLines(edits.former, around),
            ListKind.INDICATORS: IndicatorLines(edits.former, around),
        }
        if edits
        else {}
    )
    kinds: dict[ListKind, _Lines] = {
        ListKind.PROJECTS: projects,
        ListKind.INDICATORS: IndicatorLines(content, around, listed.confirmed),
    }
    odd: defaultdict[Place | None, list[Finding]] = defaultdict(list)
    for finding in listed.findings:
        odd[finding.at].append(finding)
    owners = _owners(content, listed.lines)
    claimed: set[str] = set()
    meant: set[str] = set()
    lines: list[ProposedLine] = []
    items: dict[str, Item[Body]] = {}
    laid: list[tuple[Line, Outcome]] = []

    def allowed(line: Line, outcome: Outcome) -> Outcome:
        meant.add(outcome.uid)
        if edits and not line.uid and outcome.changed and outcome.uid in content.items:
            shifted = edits.shifted_years(line, outcome)
            if line.at not in overriding:
                anew = partial(kinds[line.kind].outcome, known=content.items[outcome.uid])
                outcome = sparing(line, outcome, edits.of(outcome.uid), anew)
            outcome.doubts |= dict.fromkeys(shifted, (Doubt.OTHER_YEAR, ""))
        return fenced(outcome, share, content, name=NAMES[line.kind]) if share else outcome

    for given in listed.lines:
        line = given if owners.get(given.uid) is given else replace(given, uid=None)
        line, of_kind = projects.sorted(line), kinds[line.kind]
        if line.uid:
            line, outcome = _by_uid(line, of_kind, content, overrides=line.at in overriding)
        else:
            outcome = _by_name(line, of_kind, claimed, owners)
        if edits and not line.uid and _adds(outcome, content):
            was = [one.uid for one in former[line.kind].meant(line) if one.uid not in claimed and one.uid not in owners]
            outcome = _as_it_was(line, was, of_kind, content, edits, overrides=line.at in overriding) or outcome
        outcome = allowed(line, outcome)
        claimed.add(outcome.uid)
        laid.append((line, outcome))
    for line, first in laid:
        is_new = line.kind is ListKind.PROJECTS and _adds(first, content)
        free = [one for one in projects.namesakes(line) if one.uid not in claimed][:_MOST_COMPARED] if is_new else []
        renamed = list(islice(projects.renamed(line, claimed), _MOST_OFFERED)) if is_new else []
        free = [*renamed, *(one for one in free if one not in renamed)]
        outcome, same_as = _among(free, line, first, projects, is_renamed=bool(renamed))
        outcome = allowed(line, outcome) if same_as else outcome
        claimed.add(outcome.uid)
        if line.at in without:
            continue
        items |= {item.uid: item for item in outcome.items if item != content.items.get(item.uid)}
        proposed = _proposed(line, outcome, odd[line.at], is_new=outcome.uid not in content.items)
        lines.append(replace(proposed, namesakes=free, is_renamed=bool(renamed), same_as=same_as) if free else proposed)
    removed = [outcome.uid for line, outcome in laid if outcome.removes and line.at not in without]
    after = _after(content, items.values(), removed)
    lacking = [kind for kind in projects.lacking if any(line.text(kind) for line, _outcome in laid)]
    return Proposal(
        lines=lines, findings=listed.findings, items=list(items.values()), after=after, meant=meant, lacking=lacking,
        removed=removed, confirmed=listed.confirmed,
    )  # fmt: skip


def field_of(finding: Finding, kind: ListKind) -> str:
    """Return the cell that a finding of the reader is about."""
    return finding.field or (TOTAL if finding.code in _OF_THE_TOTAL else NAMES[kind])


def _owners(content: Content, lines: Sequence[Line]) -> dict[str | None, Line]:
    """Return the line of each uid: where a row was copied, the one that kept the name; the others are new."""

    def is_renamed(line: Line) -> bool:
        known = content.items.get(line.uid or "")
        return known is None or compared(known.body.name) != compared(line.text(NAMES[line.kind]))

    owners: dict[str | None, Line] = {}
    for line in sorted(lines, key=is_renamed):
        owners.setdefault(line.uid, line)
    return owners


def _by_name(line: Line, lines: _Lines, claimed: set[str], named: Collection[str | None]) -> Outcome:
    """Of several that a line may be, it is the one that it changes least; each is meant by one line only."""
    name = NAMES[line.kind]
    if not line.text(name):
        return Outcome("", doubts={name: (Doubt.NAMELESS, "")})
    if line.text(REMOVE):
        return Outcome("", doubts={REMOVE: (Doubt.NO_REMOVAL, "")})
    free = [one for one in lines.meant(line) if one.uid not in claimed and one.uid not in named]
    outcomes = []
    for known in free[:_MOST_COMPARED]:
        outcomes.append(lines.outcome(line, known))
        if not outcomes[-1].changed:
            break
    return min(outcomes, key=lambda one: len(one.changed)) if outcomes else lines.outcome(line, None)


def _adds(outcome: Outcome, content: Content) -> bool:
    return bool(outcome.items) and outcome.uid not in content.items


def _as_it_was(
    line: Line, uids: Sequence[str], lines: _Lines, content: Content, edits: Edits, *, overrides: bool
) -> Outcome | None:
    """An item that somebody has renamed is not added again, nor unasked one that somebody has removed."""
    if kept := next((content.items[uid] for uid in uids if uid in content.items), None):
        return lines.outcome(line, kept)
    by = next((name for uid in uids if (name := edits.remover(uid)) is not None), None)
    return None if by is None or overrides else Outcome("", doubts={NAMES[line.kind]: (Doubt.REMOVED, by)})


def _among(
    namesakes: Sequence[Item[Project]], line: Line, as_new: Outcome, projects: ProjectLines, *, is_renamed: bool
) -> tuple[Outcome, str | None]:
    """Return what a line does that seems to be new, and which namesake it was said to be; until then it is doubtful."""
    same = next((one for one in namesakes if one.uid == line.same_as), None)
    if same is not None:
        return projects.outcome(line, same), same.uid
    if namesakes and line.same_as != "":
        first = namesakes[0].body
        elsewhere = " ".join(map(place_name, first.places))
        as_new.doubts["name"] = (Doubt.RENAMED, first.name) if is_renamed else (Doubt.NAMESAKE, elsewhere)
        return as_new, None
    return as_new, ""


def _by_uid(line: Line, lines: _Lines, content: Content, *, overrides: bool) -> tuple[Line, Outcome]:
    """Only what was changed in the file counts; a line with a cell that was changed here too is left, with both."""
    known: Item[Any] | None = content.items.get(line.uid or "")
    if known is None and line.is_struck:
        return line, Outcome("")
    if known is None or known.body.kind is not _KINDS[line.kind]:
        return line, Outcome("", doubts={NAMES[line.kind]: (Doubt.GONE, "")})
    kept = (one for one in known.body.typed if compared(one.text) == compared(line.written.get(one.field)))
    line = replace(line, cells={**line.cells, **{one.field: one.text for one in kept}})  # it is not read anew
    cells_of = project_cells if line.kind is ListKind.PROJECTS else activity_cells
    present = indicator_cells(known) if line.kind is ListKind.INDICATORS else cells_of(content, known)
    if is_as_stamped(line.cells, line.stamp):
        return line, Outcome(known.uid, present)
    if line.text(REMOVE):
        is_seen = overrides or is_as_stamped(present, line.stamp)
        doubt = Doubt.NO_REMOVAL if not line.is_struck else None if is_seen else Doubt.CONFLICT
        return line, Outcome(known.uid, present, doubts={REMOVE: (doubt, "")} if doubt else {}, removes=not doubt)
    years = conflicting_years(line, present)
    line = replace(line, cells={**caught_up(line, present).cells, **years})
    outcome = lines.outcome(line, known)
    both = outcome.changed & (changed_since(present, line.stamp, line.cells) | years.keys())
    differing = [name for name in both if compared(line.cells[name]) != compared(present.get(name))]
    if line.cells.get(TOTAL) is None and TOTAL in differing:
        differing.remove(TOTAL)
    if overrides or not differing:
        return line, outcome
    return line, Outcome(known.uid, outcome.before, doubts=dict.fromkeys(sorted(differing), (Doubt.CONFLICT, "")))


def _proposed(line: Line, outcome: Outcome, findings: Sequence[Finding], *, is_new: bool) -> ProposedLine:
    name = NAMES[line.kind]
    odd = {field_of(one, line.kind) for one in findings if one.code is not Code.JOINED}
    is_left = not outcome.items and bool(outcome.doubts)
    cells = []
    for field in dict.fromkeys((*line.cells, *outcome.doubts)):
        old, new = outcome.before.get(field), line.cells.get(field)
        doubt, taken_for = outcome.doubts.get(field, (None, ""))
        if doubt in NOT_TAKEN or (is_left and is_new):
            state = State.LEFT
        elif doubt is not None or field in odd:
            state = State.DOUBTFUL
        elif field in outcome.changed:
            state = State.CHANGED if compared(old) else State.NEW
        else:
            state = State.UNCHANGED
        if compared(old) or compared(new) or doubt or field in odd:
            cells.append(Cell(field=field, state=state, old=old, new=new, doubt=doubt, taken_for=taken_for))
    adds = is_new and bool(outcome.items)
    whole = State.LEFT if is_left else State.NEW if adds else State.CHANGED if outcome.changed else State.UNCHANGED
    if outcome.removes or any(cell.doubt is Doubt.CONFLICT for cell in cells):
        whole = State.REMOVED if outcome.removes else State.CONFLICT
    return ProposedLine(
        kind=line.kind, at=line.at, name=line.text(name), uid=outcome.uid or None, state=whole, cells=cells,
        guesses=outcome.guesses, is_struck=line.is_struck,
    )  # fmt: skip


def fenced(outcome: Outcome, share: Share, content: Content, *, name: str) -> Outcome:
    """Return what a line may do; one about anything else is left at its cell `name`, and tells nothing of the plan."""
    known = content.items.get(outcome.uid)
    refused = Outcome("", doubts={name: (Doubt.NOT_YOURS, "")})
    if known is not None and (not share.has(content, known.uid) or (outcome.removes and known.uid in share.parts)):
        return refused
    project = cast("Item[Project] | None", next((one for one in outcome.items if isinstance(one.body, Project)), None))
    if project is None:
        if known is not None or not outcome.items:
            return outcome
        if share.home is None:
            return refused
        return replace(outcome, items=[replace(one, parent=share.home.uid) for one in outcome.items])
    if "set" in outcome.changed and project.parent not in share.within:
        project = replace(project, parent=known.parent if known else None)
        outcome.items = [one for one in outcome.items if not isinstance(one.body, ProjectSet)]
        outcome.changed.remove("set")
        outcome.doubts["set"] = (Doubt.OTHER_SET, "")
    if share.is_of_another(project):
        return Outcome("", doubts={"unit": (Doubt.NOT_YOURS, "")})
    outcome.items = [project if one.uid == project.uid else one for one in outcome.items]
    return outcome
