"""Labels for the access table's responses, objects, headings and groups of roles."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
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
    Answer,
    Thing,
)
from web.core.text.escalation import role_words
from workflows.organization.roles import ROLES

MOST_MISSING: Final = 2
ANSWERS: Final[dict[Answer, LazyString]] = {
    Answer.YES: _l("allowed"),
    Answer.CHECKED: _l("allowed, but the input is rejected"),
    Answer.CONFLICT: _l("conflict: already finished or changed"),
    Answer.FORBIDDEN: _l("denied in this position"),
    Answer.UNKNOWN: _l("not found"),
    Answer.SIGN_IN: _l("asked to sign in"),
}
THINGS: Final[dict[Thing, LazyString]] = {
    Thing.NOTHING: _l("the page"),
    Thing.OWN_TASK: _l("a task assigned to you"),
    Thing.OPEN_TASK: _l("an unclaimed task of your office"),
    Thing.COLLEAGUES_TASK: _l("a task that a colleague of the office has"),
    Thing.NEXT_STEP: _l("the next step, with another office, after your own"),
    Thing.FINISHED_TASK: _l("a task you have completed"),
    Thing.OTHER_OFFICES_TASK: _l("a task of another office, of work in which you had no part"),
    Thing.FAR_TASK: _l("a task of the same office in another province"),
    Thing.OWN_PLAN: _l("the plan of your province"),
    Thing.CLUSTERS_PLAN: _l("the plan of your cluster"),
    Thing.NEIGHBOURS_PLAN: _l("the plan of another province of the cluster"),
    Thing.PLAN_IN_REGION: _l("a plan of another cluster of the region"),
    Thing.FAR_PLAN: _l("a plan of another region"),
    Thing.FINISHED_PLAN: _l("a plan of your province that is finished"),
    Thing.FOREIGN_PART: _l("a part of another plan, asked for under your own"),
    Thing.CYCLE: _l("a cycle in which your unit takes part"),
    Thing.FINISHED_CYCLE: _l("an earlier cycle of your province alone"),
    Thing.FAR_CYCLE: _l("a cycle of another region alone"),
    Thing.OWN_RECORD: _l("your own"),
    Thing.FOREIGN_RECORD: _l("somebody else's"),
    Thing.KNOWN: _l("one that exists"),
    Thing.UNKNOWN: _l("one that does not exist"),
    Thing.UNKNOWN_PLAN: _l("of a plan that does not exist"),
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
_BESIDE: Final[dict[str, LazyString]] = {
    ELSEWHERE: _l("the same roles in other provinces"),
    NO_POSITION: _l("those without a position, or whose acting order has expired"),
    ANONYMOUS: _l("those who have not signed in, and disabled accounts"),
}


def standings() -> dict[str, str]:
    """Return the label of each user category: the roles, and special cases such as anonymous users."""
    return {code: _name(code) for code in (*ROLES, *_BESIDE)}


def who_words(standings: Collection[str]) -> str:
    """Describe a set of user categories, using group names with exceptions where possible."""
    remaining = set(standings)
    labels = []
    group_name = next((name for members, name in _GROUPS if members == remaining), None)
    if group_name is not None:
        return str(group_name)
    for members, name in _GROUPS:
        missing = members - remaining
        if not members & remaining or len(missing) > MOST_MISSING or len(missing) >= len(members & remaining):
            continue
        labels.append(_except(str(name), missing))
        remaining -= members
    labels += [_name(code) for code in (*ROLES, *_BESIDE) if code in remaining]
    return ", ".join(labels)


def _except(name: str, missing: Collection[str]) -> str:
    if not missing:
        return name
    others = ", ".join(_name(code) for code in (*ROLES, *_BESIDE) if code in missing)
    return str(_("%(group)s except %(others)s", group=name, others=others))


def _name(code: str) -> str:
    if code in _BESIDE:
        return str(_BESIDE[code])
    return role_words(code)
