"""Defines the vocabulary of the access table, and builds the expectations that many routes share.

A "line" of the table gives the response that each kind of user should get for one kind of object.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from flask_babel import LazyString

from workflows.organization.roles import IN_PROVINCES, ROLES, UnitKind


class Answer(StrEnum):
    """The response that a user is expected to get."""

    YES = "yes"  # 200, 204 or a 303 redirect
    CHECKED = "checked"  # 422: access is allowed, but the input is invalid
    CONFLICT = "conflict"  # 409: access is allowed, but somebody else acted first or the work has ended
    FORBIDDEN = "forbidden"  # 403: the user may see the object, but not do this
    UNKNOWN = "unknown"  # 404, the same page as for an object that does not exist
    SIGN_IN = "sign_in"  # a redirect to the sign-in page


class Thing(StrEnum):
    """The object of a request, relative to an office in Lampang. "Far" objects are in another region."""

    NOTHING = "nothing"
    OWN_TASK = "own"
    OPEN_TASK = "open"
    COLLEAGUES_TASK = "colleague"
    NEXT_STEP = "next_step"
    FINISHED_TASK = "finished"
    OTHER_OFFICES_TASK = "other_office"
    FAR_TASK = "far_office"
    OWN_PLAN = "own_plan"
    CLUSTERS_PLAN = "cluster_plan"
    NEIGHBOURS_PLAN = "neighbour_plan"
    PLAN_IN_REGION = "region_plan"
    FAR_PLAN = "far_plan"
    FINISHED_PLAN = "finished_plan"
    FOREIGN_PART = "foreign_here"
    CYCLE = "cycle"
    FINISHED_CYCLE = "finished_cycle"
    FAR_CYCLE = "far_cycle"
    OWN_RECORD = "own_record"
    FOREIGN_RECORD = "foreign_record"
    KNOWN = "known"
    UNKNOWN = "unknown"
    UNKNOWN_PLAN = "unknown_plan"


ANONYMOUS = "anonymous"
NO_POSITION = "no_position"
ELSEWHERE = "elsewhere"
"""The kinds of user other than role codes.

They are: not signed in (or disabled), signed in without a position (or with an expired acting order), and holding a
role in another province, cluster or region.
"""


def _roles(*levels: UnitKind) -> frozenset[str]:
    return frozenset(role.code for role in ROLES.values() if role.level in levels)


NATION: Final = _roles(UnitKind.NATION)
REGION: Final = _roles(UnitKind.REGION)
CLUSTER: Final = _roles(UnitKind.CLUSTER)
PROVINCE: Final = _roles(UnitKind.PROVINCE)
GUESTS: Final = _roles(*IN_PROVINCES)
IN_OFFICE: Final = frozenset(ROLES)
SIGNED_IN: Final = IN_OFFICE | {NO_POSITION, ELSEWHERE}
EVERYBODY: Final = SIGNED_IN | {ANONYMOUS}
ADMINISTRATORS: Final = frozenset({"system_admin"})
AUDITORS: Final = frozenset({"auditor"})
OVERSEERS: Final = ADMINISTRATORS | AUDITORS
"""The roles that may read the system's rules: process versions, repairs, escalation policies and orders."""
CYCLE_DESK: Final = frozenset({"nesdc"})
PLANNERS: Final = frozenset({"province_strategy"})
CLUSTER_PLANNERS: Final = frozenset({"cluster_office"})
READERS: Final = frozenset({"province_strategy", "province_office_head", "governor", "system_admin", "auditor"})
"""The roles that may see who has read a plan's files: its planners and heads, administrators and auditors."""
NOBODY: Final[frozenset[str]] = frozenset()

SEES: Final[Mapping[Thing, frozenset[str]]] = {
    Thing.OWN_PLAN: NATION | REGION | CLUSTER | PROVINCE | GUESTS,
    Thing.FINISHED_PLAN: NATION | REGION | CLUSTER | PROVINCE | GUESTS,
    Thing.CLUSTERS_PLAN: NATION | REGION | CLUSTER | PROVINCE,
    Thing.NEIGHBOURS_PLAN: NATION | REGION | CLUSTER,
    Thing.PLAN_IN_REGION: NATION | REGION,
    Thing.FAR_PLAN: NATION,
    Thing.CYCLE: IN_OFFICE | {ELSEWHERE},
    Thing.FINISHED_CYCLE: IN_OFFICE,
    Thing.FAR_CYCLE: NATION,
}
"""The roles that can see each kind of plan and cycle (workflows/plans/access/visibility.py)."""


@dataclass(frozen=True, slots=True)
class Line:
    """The expected responses for one object. Signed-in users who are not in `answers` get `otherwise`."""

    thing: Thing
    answers: Mapping[Answer, frozenset[str]]
    otherwise: Answer

    def answer(self, standing: str) -> Answer:
        """Return the expected response for a kind of user. By default, anonymous users are sent to sign in."""
        for answer, user_kinds in self.answers.items():
            if standing in user_kinds:
                return answer
        return Answer.SIGN_IN if standing == ANONYMOUS else self.otherwise


@dataclass(frozen=True, slots=True)
class Route:
    """The expectations for one endpoint and method. `trace` describes what a read-only route records."""

    method: str
    endpoint: str
    does: LazyString
    lines: tuple[Line, ...]
    trace: LazyString | None = None
    heading: str = ""


PLANS: Final = (
    Thing.OWN_PLAN,
    Thing.CLUSTERS_PLAN,
    Thing.NEIGHBOURS_PLAN,
    Thing.PLAN_IN_REGION,
    Thing.FAR_PLAN,
    Thing.FINISHED_PLAN,
)


def line(thing: Thing, who: Collection[str], otherwise: Answer, *, answer: Answer = Answer.YES) -> Line:
    """Return a line in which the users in `who` get `answer`, and other signed-in users get `otherwise`."""
    return Line(thing, {answer: frozenset(who)}, otherwise)


def page_lines(who: Collection[str], *, answer: Answer = Answer.YES) -> tuple[Line, ...]:
    """Return the line for a page that is not about a specific object."""
    return (line(Thing.NOTHING, who, Answer.FORBIDDEN, answer=answer),)


def managed_lines(*, who: Collection[str] = ADMINISTRATORS, answer: Answer = Answer.YES) -> tuple[Line, ...]:
    """Return the lines for an object that only the users in `who` may open, by default administrators."""
    unknown = Line(Thing.UNKNOWN, {Answer.UNKNOWN: frozenset(who)}, Answer.FORBIDDEN)
    return (line(Thing.KNOWN, who, Answer.FORBIDDEN, answer=answer), unknown)


def task_lines(
    *,
    own: Answer,
    open_: Answer,
    colleague: Answer,
    next_step: Answer,
    finished: Answer,
    repair: Mapping[Thing, Answer] | None = None,
) -> tuple[Line, ...]:
    """Return the lines for an action on a task. `repair` overrides the responses for administrators."""
    answers = {
        Thing.OWN_TASK: own,
        Thing.OPEN_TASK: open_,
        Thing.COLLEAGUES_TASK: colleague,
        Thing.NEXT_STEP: next_step,
        Thing.FINISHED_TASK: finished,
    }
    special = repair or {}
    lines = []
    for target, answer in answers.items():
        if target in special:
            roles_by_answer = {special[target]: ADMINISTRATORS, answer: IN_OFFICE - ADMINISTRATORS}
        else:
            roles_by_answer = {answer: IN_OFFICE}
        lines.append(Line(target, roles_by_answer, Answer.UNKNOWN))
    hidden = (Thing.OTHER_OFFICES_TASK, Thing.FAR_TASK, Thing.UNKNOWN)
    return (*lines, *(line(target, NOBODY, Answer.UNKNOWN) for target in hidden))


def seen_lines(*targets: Thing) -> tuple[Line, ...]:
    """Return the lines for a page that is open to everybody who can see the plan or cycle."""
    return tuple(line(target, SEES.get(target, NOBODY), Answer.UNKNOWN) for target in (*targets, Thing.UNKNOWN))


def audited_lines(*targets: Thing) -> tuple[Line, ...]:
    """Return the lines for a page about a plan that only auditors may read."""
    unknown = line(Thing.UNKNOWN, AUDITORS, Answer.FORBIDDEN, answer=Answer.UNKNOWN)
    return (*(line(target, AUDITORS, Answer.FORBIDDEN) for target in targets), unknown)


def written_lines(may: Mapping[Thing, Collection[str]], *targets: Thing, ends: Answer = Answer.YES) -> tuple[Line, ...]:
    """Return the lines for an action on a plan that only the roles in `may` can do.

    Others who can see the plan get 403. `ends` is the response for a finished plan.
    """
    lines = []
    for target in targets:
        allowed_roles = frozenset(may.get(target, NOBODY))
        viewer_roles = SEES[target]
        answer = ends if target is Thing.FINISHED_PLAN else Answer.YES
        lines.append(
            Line(target, {answer: allowed_roles, Answer.FORBIDDEN: viewer_roles - allowed_roles}, Answer.UNKNOWN)
        )
    return tuple(lines)


def under(heading: str, *routes: Route) -> tuple[Route, ...]:
    """Assign routes to a heading on the access table's page."""
    return tuple(replace(route, heading=heading) for route in routes)


MOVERS: Final = CYCLE_DESK | ADMINISTRATORS
"""The roles that may open cycles and move the due date of any task."""
# For task routes that respond with 409 to every visible task in the table.
NOT_KEPT_LINES: Final = task_lines(
    own=Answer.CONFLICT,
    open_=Answer.CONFLICT,
    colleague=Answer.CONFLICT,
    next_step=Answer.CONFLICT,
    finished=Answer.CONFLICT,
)
PASSED_OVER_LINES: Final = tuple(
    line(target, SIGNED_IN, Answer.UNKNOWN) for target in (Thing.OWN_RECORD, Thing.FOREIGN_RECORD, Thing.UNKNOWN)
)
"""For routes that ignore other users' records and unknown ones, with the same response as for one's own."""
CHECKED_LINES: Final = page_lines(SIGNED_IN, answer=Answer.CHECKED)
WORKING_COPY_LINES: Final = (
    *written_lines({Thing.OWN_PLAN: PROVINCE, Thing.FINISHED_PLAN: PROVINCE, Thing.CLUSTERS_PLAN: CLUSTER}, *PLANS),
    line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
)
"""For a page that shows a plan's working copy, which only the plan's own unit may read."""
