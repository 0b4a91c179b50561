"""Defines the vocabulary of the access table.

The access table states who may use each route. Tests check the application against it, and a page shows it. A "line" of
the table gives the response that each kind of user should get for one kind of object.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from flask_babel import LazyString

from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES, UnitKind


class ExpectedResponse(StrEnum):
    """The response that a user is expected to get."""

    YES = "yes"  # 200, 204 or a 303 redirect
    CHECKED = "checked"  # 422: access is allowed, but the input is invalid
    CONFLICT = "conflict"  # 409: access is allowed, but somebody else acted first or the work has ended
    FORBIDDEN = "forbidden"  # 403: the user may see the object, but not do this
    UNKNOWN = "unknown"  # 404, the same page as for an object that does not exist
    SIGN_IN = "sign_in"  # a redirect to the sign-in page


class AccessTarget(StrEnum):
    """The object of a request, as seen from Lampang, the sample province. "Far" objects are in another region."""

    # The route is not about a specific object.
    NOTHING = "nothing"
    OWN_TASK = "own"
    OPEN_TASK = "open"
    COLLEAGUES_TASK = "colleague"
    # The task that follows the user's own, at another office.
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
    # A part of another plan, requested under the URL of the user's own plan.
    FOREIGN_PART = "foreign_here"
    CYCLE = "cycle"
    FINISHED_CYCLE = "finished_cycle"
    FAR_CYCLE = "far_cycle"
    OWN_RECORD = "own_record"
    FOREIGN_RECORD = "foreign_record"
    # Any other object that exists, and one that does not.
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


# The codes of the roles at each level of government. A cluster is a group of provinces.
NATION: Final = _roles(UnitKind.NATION)
REGION: Final = _roles(UnitKind.REGION)
CLUSTER: Final = _roles(UnitKind.CLUSTER)
PROVINCE: Final = _roles(UnitKind.PROVINCE)
# The roles of units within a province that give it data and opinions.
GUESTS: Final = _roles(*IN_PROVINCES)
# Everybody who holds any role.
IN_OFFICE: Final = frozenset(ROLES)
SIGNED_IN: Final = IN_OFFICE | {NO_POSITION, ELSEWHERE}
EVERYBODY: Final = SIGNED_IN | {ANONYMOUS}
ADMINISTRATORS: Final = frozenset({"system_admin"})
AUDITORS: Final = frozenset({"auditor"})
BUDGET_BUREAU: Final = frozenset({"budget_bureau"})
OVERSEERS: Final = ADMINISTRATORS | AUDITORS
"""The roles that may read the system's rules: process versions, repairs, escalation policies and orders."""
# NESDC, the national planning agency, runs the planning cycles.
CYCLE_DESK: Final = frozenset({"nesdc"})
PLANNERS: Final = frozenset({"province_strategy"})
CLUSTER_PLANNERS: Final = frozenset({"cluster_office"})
DEADLINE_MANAGERS: Final = CYCLE_DESK | ADMINISTRATORS
"""The roles that may open cycles and move the due date of any task."""
NOBODY: Final[frozenset[str]] = frozenset()

VISIBLE_TO: Final[Mapping[AccessTarget, frozenset[str]]] = {
    AccessTarget.OWN_PLAN: NATION | REGION | CLUSTER | PROVINCE | GUESTS,
    AccessTarget.FINISHED_PLAN: NATION | REGION | CLUSTER | PROVINCE | GUESTS,
    AccessTarget.CLUSTERS_PLAN: NATION | REGION | CLUSTER | PROVINCE,
    AccessTarget.NEIGHBOURS_PLAN: NATION | REGION | CLUSTER,
    AccessTarget.PLAN_IN_REGION: NATION | REGION,
    AccessTarget.FAR_PLAN: NATION,
    AccessTarget.CYCLE: IN_OFFICE | {ELSEWHERE},
    AccessTarget.FINISHED_CYCLE: IN_OFFICE,
    AccessTarget.FAR_CYCLE: NATION,
}
"""The roles that can see each kind of plan and cycle (workflows/plans/access/visibility.py)."""


@dataclass(frozen=True, slots=True)
class AccessLine:
    """The expected responses for one object. Signed-in users who are not in `answers` get `otherwise`."""

    target: AccessTarget
    answers: Mapping[ExpectedResponse, frozenset[str]]
    otherwise: ExpectedResponse

    def answer(self, user_kind: str) -> ExpectedResponse:
        """Return the expected response for a kind of user. By default, anonymous users are sent to sign in."""
        for answer, user_kinds in self.answers.items():
            if user_kind in user_kinds:
                return answer
        return ExpectedResponse.SIGN_IN if user_kind == ANONYMOUS else self.otherwise


@dataclass(frozen=True, slots=True)
class Route:
    """The expectations for one endpoint and method. `trace` describes what a read-only route records."""

    method: str
    endpoint: str
    description: LazyString
    lines: tuple[AccessLine, ...]
    trace: LazyString | None = None
    heading: str = ""
