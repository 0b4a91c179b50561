"""Finds the projects and activities that the rows of a screening list name. Similar names never match."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from typing import Final, NamedTuple

from workflows.action_plans.screening.errors import Problem
from workflows.action_plans.screening.submission import RequestedActivity, RequestedProject
from workflows.lists.tables import plain_heading
from workflows.thai import canonical

_PREFIX: Final = re.compile(
    r"^[-–•'\s]*(?:\(?\d{1,4}(?:\.\d+)+\.?|\(?\d{1,4}[.)])?\s*"
    r"(?:(?:โครงการ|กิจกรรม(?:หลัก|ย่อย)?)(?:\s*ที่\s*[\d.]+)?[\s:]*){0,2}"
)


class Match(NamedTuple):
    """A whole project, one of its activities, or the reason why a row names neither."""

    project: RequestedProject | None = None
    activity: RequestedActivity | None = None
    problem: Problem | None = None

    @property
    def activities(self) -> Sequence[RequestedActivity]:
        """The activities that the row covers."""
        return [self.activity] if self.activity else self.project.activities if self.project else []


class Matcher:
    """Matches rows from top to bottom. An activity belongs to the project that was named last."""

    def __init__(self, projects: Sequence[RequestedProject]) -> None:
        self._by_uid: dict[str, Match] = {}
        self._projects: dict[str, list[Match]] = defaultdict(list)
        self._activities: dict[tuple[str, str], list[Match]] = defaultdict(list)
        self._current: Match | None = None
        for project in projects:
            self._projects[_key(project.name)].append(Match(project))
            for activity in project.activities:
                match = self._by_uid[activity.uid] = Match(project, activity)
                for within in (project.uid, ""):
                    self._activities[within, _key(activity.name or project.name)].append(match)

    def match(self, uid: str, name: str, activity: str, rank: str) -> Match:
        """Return what a row names. One column may hold the names of both projects and activities."""
        if uid in self._by_uid:
            return self._by_uid[uid]
        if name:
            projects = self._projects.get(_key(name), [])
            ranked = [one for one in projects if one.project and str(one.project.rank) == rank.rstrip(".")]
            may_be_activity = not activity and not ranked and not (projects and "โครงการ" in name)
            if may_be_activity and self._current and (found := self._activity(name)).problem is not Problem.UNKNOWN:
                return found
            if may_be_activity and not projects and name.lstrip("0123456789.) ").startswith(("กิจกรรม", "-")):
                return self._activity(name)
            self._current = _only(ranked or projects)
            if not activity:
                return self._current
        return self._activity(activity)

    def _activity(self, name: str) -> Match:
        if self._current and self._current.problem:
            return self._current
        project = self._current.project if self._current else None
        found = _only(self._activities.get((project.uid if project else "", _key(name)), []))
        return found._replace(project=found.project or project)


def _only(matches: Sequence[Match]) -> Match:
    return matches[0] if len(matches) == 1 else Match(problem=Problem.AMBIGUOUS if matches else Problem.UNKNOWN)


def _key(name: str) -> str:
    text = canonical(name)
    # The sign between digits stays: kilometre 1.25 is not kilometre 12.5.
    return plain_heading(re.sub(r"(?<=\d)[./+-](?=\d)", "x", _PREFIX.sub("", text))) or plain_heading(text)
