"""Describes escalation levels, and provides the display names of roles and diagram lanes.

An escalation level is a rule that reminds people some working days before or after a due date. Its `tells` are the
recipients, its `acts` are further actions, and an action's `deed` is its kind.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import g, has_app_context
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    POSITION,
    ROLE,
    EscalationAction,
    EscalationActionKind,
    EscalationLevel,
    Until,
)
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.organization.positions.role_names import SHIPPED_ROLE_NAMES, RoleNames, role_names
from saanphaen.workflows.organization.translations.sources import translate_diagram
from saanphaen.workflows.processes.lane_roles import current_lane_name, with_current_lane_names

AUDIENCES: Final[dict[str, LazyString]] = {
    Audience.OWNER: _l("the assignee (all candidates if unclaimed)"),
    Audience.GROUP: _l("everyone who can claim the task"),
    Audience.SUPERIOR: _l("the supervising position"),
    Audience.SECOND_SUPERIOR: _l("the next supervising position"),
}
CHANNELS: Final[dict[str, LazyString]] = {
    "email": _l("email"),
    "line": _l("LINE"),
    "push": _l("push message"),
    "webhook": _l("webhook"),
}
UNTIL: Final[dict[str, LazyString]] = {
    Until.DONE: _l("until the task is done"),
    Until.TAKEN: _l("until someone claims the task"),
}


@dataclass(frozen=True, slots=True)
class LevelDescription:
    """An escalation level as text: its timing, its recipients and further details."""

    when: str
    recipients: str
    details: tuple[str, ...]


def describe_levels(levels: Sequence[EscalationLevel]) -> list[LevelDescription]:
    """Describe the levels of an escalation policy, the earliest first."""
    return [
        LevelDescription(
            describe_timing(level.days),
            ", ".join(describe_audience(code) for code in level.tells) or "–",
            tuple(_level_details(level)),
        )
        for level in levels
    ]


def describe_timing(days: int) -> str:
    """Describe when a level applies, relative to the due date."""
    if days < 0:
        return str(ngettext("%(num)d working day before", "%(num)d working days before", -days))
    if days > 0:
        return str(ngettext("%(num)d working day after", "%(num)d working days after", days))
    return str(_("on the due date"))


def describe_audience(code: str) -> str:
    """Describe the recipients that an audience code denotes."""
    if code.startswith(ROLE):
        return role_display_name(code.removeprefix(ROLE))
    if code.startswith(POSITION):
        return code.removeprefix(POSITION)
    return str(AUDIENCES.get(code, code))


def load_role_names(session: Session) -> None:
    """Load the current role names for this request."""
    g.role_names = role_names(session)


def current_role_names() -> RoleNames:
    """Return the role names of this request, or the shipped names if nobody is signed in."""
    names: RoleNames = g.get("role_names", SHIPPED_ROLE_NAMES) if has_app_context() else SHIPPED_ROLE_NAMES
    return names


def lane_display_name(name: str) -> str:
    """Return the translated name of a lane, allowing for a renamed role."""
    return translated(current_lane_name(name, current_role_names()))


def diagram_for_reader(xml: bytes) -> bytes:
    """Return a diagram for the viewer, with the current role names and in the reader's language."""
    current = with_current_lane_names(xml, current_role_names())
    return current if language() == "th" else translate_diagram(current, translated)


def role_display_name(code: str) -> str:
    """Return the name of a role."""
    role = current_role_names().roles.get(code)
    if role is None:
        return code
    return role.name_en if language() == "en" else role.name_th


def describe_escalation_action(action: EscalationAction) -> str:
    """Describe an action that a level performs in addition to notifying people."""
    if action.deed is EscalationActionKind.PRIORITY:
        return str(_("raises the priority to %(value)s", value=action.value))
    if action.deed is EscalationActionKind.RELEASE:
        return str(_("releases the task to its group"))
    if action.deed is EscalationActionKind.OFFER:
        return str(_("lets others claim the task too: %(whom)s", whom=describe_audience(action.value)))
    return str(_("escalates into the process: %(code)s", code=action.value))


def _level_details(level: EscalationLevel) -> list[str]:
    details = []
    if level.every and level.times > 1:
        details.append(
            str(
                ngettext(
                    "again every %(num)d working day, %(times)d times at most",
                    "again every %(num)d working days, %(times)d times at most",
                    level.every,
                    times=level.times,
                )
            )
        )
    if level.until is Until.TAKEN:
        details.append(str(_("stop notifying when someone claims the task")))
    if level.channels:
        details.append(str(_("by %(ways)s", ways=", ".join(str(CHANNELS[channel]) for channel in level.channels))))
    return [*details, *(describe_escalation_action(action) for action in level.acts)]
