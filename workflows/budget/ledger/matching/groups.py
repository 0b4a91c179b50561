"""Groups the lines that are matched together, and proposes the activities of each group.

The national budget does not list the plan's activities. Under a few broad "umbrella" projects, it lists named works,
bundles of small works, and operating costs that several activities pool. A planner matches these lines with activities
(the targets), and starts from the proposals made here.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import chain, combinations, islice
from typing import Final

from saanphaen.workflows.budget.ledger.lines import AssignedLine
from saanphaen.workflows.budget.ledger.matching.division import divide_lines
from saanphaen.workflows.budget.ledger.matching.similarity import ComparableName
from saanphaen.workflows.budget.ledger.matching.suggestions import (
    ActivityMatcher,
    LineKind,
    MatchTarget,
    classify_line,
    price_limit,
)
from saanphaen.workflows.budget.ledger.models import StatementLine

# Words for construction and purchases. They look misspelled because they match text that `folded` has normalised.
_WORKS: Final = re.compile("กอสราง|ปรับปรุง|ขุด|ซอม|ติดตัง|ครุภัณฑ|จัดซิอ|บุรณะ|ถนน|เสริมผิว|ขยายเขต")
# The theme of an umbrella project follows the word "ด้าน" (in the field of).
_THEME_PREFIX: Final = re.compile(r"^.*?ด้าน(?:การ)?")
_THEME_OVERLAP: Final = 0.25
_MAX_COMBINATIONS: Final = 20_000
_MAX_CANDIDATES: Final = 30


@dataclass(eq=False)
class LineGroup:
    """A single line, or the operating costs of one umbrella project."""

    kind: LineKind
    # Whether the lines still have to be matched with activities.
    needs_matching: bool
    members: list[AssignedLine] = field(default_factory=list)
    proposed: Sequence[MatchTarget] = ()
    is_preselected: bool = False
    # Codes for the evidence behind the proposal, such as "amount" or "text".
    reasons: Sequence[str] = ()

    @property
    def lines(self) -> list[StatementLine]:
        """The lines in the statement's order."""
        return [member.line for member in self.members]

    @property
    def amount(self) -> int:
        """The satang of all lines."""
        return sum(line.amount for line in self.lines)

    @property
    def remainder(self) -> int:
        """The satang that belong to no activity yet."""
        return sum(member.remainder for member in self.members)

    @property
    def shares(self) -> Counter[int]:
        """The assigned satang by activity id."""
        shares = Counter[int]()
        for member in self.members:
            shares.update(member.shares)
        return shares

    def propose(self, targets: Sequence[MatchTarget], reasons: Sequence[str], *, preselect: bool = True) -> None:
        """Replace the proposal."""
        self.proposed = targets
        self.reasons = reasons
        self.is_preselected = preselect and bool(targets)


def group_lines(
    lines: Sequence[AssignedLine], targets: Sequence[MatchTarget], reopened_line_id: int | None = None
) -> list[LineGroup]:
    """Return the groups of lines with their proposals, unmatched groups first.

    If `reopened_line_id` names a pooled line, its group is matched again.
    """
    matcher = ActivityMatcher(targets if any(member.remainder for member in lines) else [])
    clear_matches = matcher.unambiguous_matches(lines)
    groups: dict[object, LineGroup] = {}
    for member in lines:
        line = member.line
        kind = LineKind.NAMED if line.id in clear_matches else classify_line(line)
        reports_spending = line.paid is not None or line.committed is not None
        is_pooled = kind is LineKind.POOLED and not reports_spending
        needs_matching = _needs_matching(member, is_pooled=is_pooled)
        key = (ComparableName(line.umbrella).key, needs_matching) if is_pooled else line.id
        group = groups.setdefault(key, LineGroup(kind, needs_matching))
        group.members.append(member)
        group.needs_matching |= is_pooled and line.id == reopened_line_id
        if line.id in clear_matches:
            group.propose([clear_matches[line.id]], matcher.suggest(line)[0].reasons)
    _Proposer(targets, matcher).propose([group for group in groups.values() if group.needs_matching])
    return sorted(groups.values(), key=lambda group: (not group.needs_matching, not group.remainder))


def _needs_matching(member: AssignedLine, *, is_pooled: bool) -> bool:
    """Return whether a line has money that belongs to no activity, and the planner should be asked about it.

    A line that is partly assigned is left as it is. The exception is a pooled line whose shares were carried over from
    another line, because nobody has confirmed them for this one.
    """
    if not member.remainder:
        return False
    has_confirmed_shares = bool(member.version)
    return not member.shares or (is_pooled and not has_confirmed_shares)


def proposed_shares(
    member: AssignedLine, lines: Sequence[AssignedLine], targets: Sequence[MatchTarget]
) -> dict[int, int]:
    """Return a starting point for typing a line's shares: its earlier ones, or its part of the group's proposal.

    A letter holds only a part of its budget line, so the earlier shares say nothing about its own.
    """
    if member.line.meaning and member.previous:
        return member.shares
    if member.shares or member.previous or member.version:
        return dict(member.shares or member.previous)
    group = next(group for group in group_lines(lines, targets) if member in group.members)
    return divide_lines(group.lines, group.proposed)[member.line.id]


def alternative_targets(group: LineGroup, targets: Sequence[MatchTarget]) -> list[MatchTarget]:
    """Return further activities to offer. Those that lack money and suit the kind of line come first."""
    others = [target for target in targets if target not in group.proposed]
    others.sort(key=lambda target: (not target.open, not target.is_planned, not _suits_line_kind(target, group)))
    return others[:_MAX_CANDIDATES]


class _Proposer:
    """Proposes activities for groups, applying the most reliable rule first.

    Later rules skip the activities that an earlier rule has preselected.
    """

    def __init__(self, targets: Sequence[MatchTarget], matcher: ActivityMatcher) -> None:
        self._targets = targets
        self._matcher = matcher
        self._taken: set[MatchTarget] = set()
        self._projects = {target: ComparableName(target.project.name) for target in targets}
        self._issues = {target: ComparableName(target.project.issue_name) for target in targets}

    def propose(self, groups: Sequence[LineGroup]) -> None:
        self._taken = {target for group in groups for target in group.proposed}
        for rule in (self._by_earlier_shares, self._by_name, self._by_amount, self._by_subject):
            for group in groups:
                if not group.proposed:
                    rule(group)
                    self._taken.update(group.proposed if group.is_preselected else ())
        for group in groups:
            if any(member.version and not member.shares for member in group.members):
                group.is_preselected = False  # A planner has cleared the line.

    def _by_earlier_shares(self, group: LineGroup) -> None:
        """Propose the activities that had a share before.

        They are preselected only for pooled costs, because a bundle that was cut may have lost a whole item.
        """
        earlier = {key for member in group.members for key in member.shares or member.previous}
        targets = [target for target in self._targets if target.activity.id in earlier]
        group.propose(targets, ["earlier"], preselect=group.kind is LineKind.POOLED)

    def _by_name(self, group: LineGroup) -> None:
        """Propose the activities of a project with the line's name, or else the best free suggestion."""
        name = ComparableName(group.lines[0].text).key
        if project_targets := [
            target
            for target in self._available_targets()
            if self._projects[target].key == name and not target.is_only_activity
        ]:
            group.propose(
                project_targets, ["text"], preselect=sum(target.open for target in project_targets) == group.amount
            )
        elif group.kind is LineKind.NAMED:
            for suggestion in self._matcher.suggest(group.lines[0]):
                if suggestion.target not in self._taken and not suggestion.target.assigned_satang:
                    group.propose([suggestion.target], suggestion.reasons, preselect=False)
                    return

    def _by_amount(self, group: LineGroup) -> None:
        """Propose a set of activities whose uncovered amounts add up exactly to the group's amount."""
        candidates = self._candidates(group)
        for targets in (self._related(group, candidates), candidates):
            if exact := _exact_sets(group, targets[:_MAX_CANDIDATES]):
                group.propose(exact[0], ["amount"], preselect=len(exact) == 1)
                return

    def _by_subject(self, group: LineGroup) -> None:
        """Propose the activities that share the name or the theme of the group's umbrella project."""
        related = self._related(group, self._candidates(group))
        is_covered = sum(target.open for target in related) >= group.amount
        is_complete = group.kind is LineKind.POOLED or len(related) == group.lines[0].item_count
        group.propose(related, ["subject"], preselect=is_covered and is_complete)

    def _available_targets(self) -> list[MatchTarget]:
        return [target for target in self._targets if target.open and target.is_planned and target not in self._taken]

    def _candidates(self, group: LineGroup) -> list[MatchTarget]:
        if group.kind is LineKind.NAMED:
            return []
        limit = price_limit(group.lines[0])
        return [
            target
            for target in self._available_targets()
            if _suits_line_kind(target, group) and (not limit or target.open < limit)
        ]

    def _related(self, group: LineGroup, targets: Sequence[MatchTarget]) -> list[MatchTarget]:
        """Return the targets whose project has the umbrella project's name, or else shares its theme."""
        umbrella = group.lines[0].umbrella
        name = ComparableName(umbrella).key
        theme = ComparableName(_THEME_PREFIX.sub("", umbrella)).trigrams

        def has_theme(target: MatchTarget) -> bool:
            subject = self._projects[target].trigrams | self._issues[target].trigrams
            return bool(umbrella) and len(theme & subject) >= _THEME_OVERLAP * len(theme)

        return [target for target in targets if self._projects[target].key == name] or list(filter(has_theme, targets))


def _suits_line_kind(target: MatchTarget, group: LineGroup) -> bool:
    """Return whether an activity suits a group. Construction and purchases suit all but pooled costs."""
    is_work = bool(_WORKS.search(target.names[0].key))
    return not target.project.administration and is_work != (group.kind is LineKind.POOLED)


def _exact_sets(group: LineGroup, targets: Sequence[MatchTarget]) -> list[tuple[MatchTarget, ...]]:
    """Return up to two sets of activities whose uncovered amounts add up to the group's."""
    count = group.lines[0].item_count if group.kind is LineKind.BUNDLE else None
    sizes = [count] if count else [len(targets), *range(1, len(targets))]
    sets = islice(chain.from_iterable(combinations(targets, size) for size in sizes), _MAX_COMBINATIONS)
    amounts = {target: target.open for target in targets}
    total = group.amount
    return list(islice((chosen for chosen in sets if sum(amounts[target] for target in chosen) == total), 2))
