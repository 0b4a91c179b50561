"""Labels for the access table, the page that shows which roles can use which routes."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.permissions.access_terms import (
    ANONYMOUS,
    CLUSTER,
    ELSEWHERE,
    EVERYBODY,
    GUESTS,
    IN_OFFICE,
    NATION,
    NO_POSITION,
    PROVINCE,
    SIGNED_IN,
    AccessTarget,
    ExpectedResponse,
)
from saanphaen.web.core.text.escalation import role_display_name
from saanphaen.workflows.organization.roles import ROLES

# the most categories that "group except …" may list
MAX_EXCEPTIONS: Final = 2
RESPONSE_LABELS: Final[dict[ExpectedResponse, LazyString]] = {
    ExpectedResponse.YES: _l("allowed"),
    ExpectedResponse.CHECKED: _l("allowed, but the input is rejected"),
    ExpectedResponse.CONFLICT: _l("conflict: already finished or changed"),
    ExpectedResponse.FORBIDDEN: _l("denied in this position"),
    ExpectedResponse.UNKNOWN: _l("not found"),
    ExpectedResponse.SIGN_IN: _l("asked to sign in"),
}
TARGET_LABELS: Final[dict[AccessTarget, LazyString]] = {
    AccessTarget.NOTHING: _l("the page"),
    AccessTarget.OWN_TASK: _l("a task assigned to you"),
    AccessTarget.OPEN_TASK: _l("an unclaimed task of your office"),
    AccessTarget.COLLEAGUES_TASK: _l("a task that a colleague of the office has"),
    AccessTarget.NEXT_STEP: _l("the next step, with another office, after your own"),
    AccessTarget.FINISHED_TASK: _l("a task you have completed"),
    AccessTarget.OTHER_OFFICES_TASK: _l("a task of another office, of work in which you had no part"),
    AccessTarget.FAR_TASK: _l("a task of the same office in another province"),
    AccessTarget.OWN_PLAN: _l("the plan of your province"),
    AccessTarget.CLUSTERS_PLAN: _l("the plan of your cluster"),
    AccessTarget.NEIGHBOURS_PLAN: _l("the plan of another province of the cluster"),
    AccessTarget.PLAN_IN_REGION: _l("a plan of another cluster of the region"),
    AccessTarget.FAR_PLAN: _l("a plan of another region"),
    AccessTarget.FINISHED_PLAN: _l("a plan of your province that is finished"),
    AccessTarget.FOREIGN_PART: _l("a part of another plan, asked for under your own"),
    AccessTarget.CYCLE: _l("a cycle in which your unit takes part"),
    AccessTarget.FINISHED_CYCLE: _l("an earlier cycle of your province alone"),
    AccessTarget.FAR_CYCLE: _l("a cycle of another region alone"),
    AccessTarget.OWN_RECORD: _l("your own"),
    AccessTarget.FOREIGN_RECORD: _l("somebody else's"),
    AccessTarget.KNOWN: _l("one that exists"),
    AccessTarget.UNKNOWN: _l("one that does not exist"),
    AccessTarget.UNKNOWN_PLAN: _l("of a plan that does not exist"),
}
HEADINGS: Final[dict[str, LazyString]] = {
    "everybody": _l("Open to everybody"),
    "account": _l("Your own account"),
    "tasks": _l("Tasks"),
    "plans": _l("Plans"),
    "cycles": _l("Planning cycles"),
    "budget": _l("Budget"),
    "participation": _l("Participation"),
    "monitoring": _l("Monitoring"),
    "data": _l("Data"),
    "deadlines": _l("Deadlines"),
    "administration": _l("Administration"),
}
_GROUPS: Final[tuple[tuple[frozenset[str], LazyString], ...]] = (
    (EVERYBODY, _l("everybody")),
    (SIGNED_IN, _l("everybody who has signed in")),
    (IN_OFFICE, _l("all roles")),
    (NATION, _l("national bodies")),
    (PROVINCE, _l("the province")),
    (GUESTS, _l("agencies, local governments, civil society and business of the province")),
    (CLUSTER, _l("the cluster")),
)
_OTHER_USER_LABELS: Final[dict[str, LazyString]] = {
    ELSEWHERE: _l("the same roles in other provinces"),
    NO_POSITION: _l("those without a position, or whose acting order has expired"),
    ANONYMOUS: _l("those who have not signed in, and disabled accounts"),
}


def user_category_labels() -> dict[str, str]:
    """Return the label of each user category: the roles, and special cases such as anonymous users."""
    return {code: _category_label(code) for code in (*ROLES, *_OTHER_USER_LABELS)}


def describe_user_categories(categories: Collection[str]) -> str:
    """Describe a set of user categories, using group names with exceptions where possible."""
    remaining = set(categories)
    labels = []
    group_name = next((name for members, name in _GROUPS if members == remaining), None)
    if group_name is not None:
        return str(group_name)
    for members, name in _GROUPS:
        missing = members - remaining
        if not members & remaining or len(missing) > MAX_EXCEPTIONS or len(missing) >= len(members & remaining):
            continue
        labels.append(_group_with_exceptions(str(name), missing))
        remaining -= members
    labels += [_category_label(code) for code in (*ROLES, *_OTHER_USER_LABELS) if code in remaining]
    return ", ".join(labels)


def _group_with_exceptions(name: str, missing: Collection[str]) -> str:
    if not missing:
        return name
    others = ", ".join(_category_label(code) for code in (*ROLES, *_OTHER_USER_LABELS) if code in missing)
    return str(_("%(group)s except %(others)s", group=name, others=others))


def _category_label(code: str) -> str:
    if code in _OTHER_USER_LABELS:
        return str(_OTHER_USER_LABELS[code])
    return role_display_name(code)
