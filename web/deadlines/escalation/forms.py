"""The forms of ladders: rungs as rows, and for which process, step or role a ladder is."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import choice_field, choices, page_form, reason_field, schema, text_field
from web.core.http.preferences import select_locale
from web.core.task_forms import TaskForm
from web.core.task_forms.schema import FormSchema
from web.core.text.escalation import AUDIENCES, CHANNELS, UNTIL, present_names, role_words
from workflows.deadlines.due_dates.errors import LadderRefused
from workflows.deadlines.due_dates.escalation_policy import FURTHEST, MOST_TIMES, POSITION, ROLE, Act, Deed, Rung, Until
from workflows.notifications.kinds import Audience

TOLD_ROLES: Final = ("province_office_head", "governor", "cluster_office", "cluster_head", "nesdc", "policy_committee")
"""Roles that stand in the list of a rung; any other position is typed."""


def ladder_form(read: Reading, *, new: bool) -> TaskForm:
    """Return the form of a ladder."""
    return page_form(read, _ladder(select_locale(), new=new))


def use_form(read: Reading) -> TaskForm:
    """Return the form that says for whom a ladder is; ladders and steps are variables of the form."""
    return page_form(read, _use(select_locale()))


def shown_rungs(rungs: Sequence[Rung]) -> list[Mapping[str, object]]:
    """Return rungs as rows of the form."""
    return [_row(rung) for rung in rungs]


def read_rows(rows: object) -> list[Rung]:
    """Return the rungs that were typed."""
    return [_rung(row) for row in rows if isinstance(row, Mapping)] if isinstance(rows, Sequence) else []


@cache
def _ladder(_locale: str, *, new: bool) -> FormSchema:
    named = text_field(
        "name",
        _("Short name"),
        hint=_("Lower-case letters, digits and hyphens. Diagrams refer to the policy by this name."),
        longest=40,
    )
    return schema(
        "ladder",
        *([named] if new else []),
        text_field("title", _("Title"), longest=120),
        {
            "type": "dynamiclist",
            "path": "rungs",
            "label": _("Escalation levels"),
            "components": [*_when(), *(_fold(field) for field in (*_ways(), *_again(), *_deeds()))],
        },
        reason_field(_("Reason for the change"), hint=_("It is kept with this version.")),
    )


def _when() -> list[Mapping[str, object]]:
    return [
        {
            "type": "number",
            "key": "days",
            "label": _("Working days from the due date"),
            "description": _("−5 means five working days before"),
            "decimalDigits": 0,
            "validate": {"required": True, "min": -FURTHEST, "max": FURTHEST},
        },
        {"type": "checklist", "key": "tells", "label": _("Who to notify"), "values": choices(_told())},
    ]


def _told() -> list[tuple[str, str]]:
    told = [(code, str(words)) for code, words in AUDIENCES.items()]
    return told + [(f"{ROLE}{role}", role_words(role)) for role in TOLD_ROLES]


def _again() -> list[Mapping[str, object]]:
    ends = choices([(code, str(words)) for code, words in UNTIL.items()])
    return [
        _number("every", _("Repeat every … working days"), FURTHEST),
        _number("times", _("Maximum number of notifications"), MOST_TIMES),
        choice_field("until", _("Stop notifying when"), required=False, values=ends),
    ]


def _ways() -> list[Mapping[str, object]]:
    ways = [(code, str(words)) for code, words in CHANNELS.items()]
    return [
        text_field(
            "position",
            _("Another position"),
            hint=_("Role and unit, for example central_team@TH; a role without a unit refers to the task's own unit."),
            required=False,
        ),
        {
            "type": "checklist",
            "key": "channels",
            "label": _("Channels in addition to in-app notifications"),
            "description": _("If none is selected, each person's own settings apply."),
            "values": choices(ways),
        },
    ]


def _deeds() -> list[Mapping[str, object]]:
    above = [Audience.SUPERIOR, Audience.SECOND_SUPERIOR]
    offered = [(str(code), str(AUDIENCES[code])) for code in above]
    offered += [(f"{ROLE}{role}", role_words(role)) for role in TOLD_ROLES]
    return [
        _number("priority", _("Raise the priority to"), 100),
        {"type": "checkbox", "key": "release", "label": _("Release the task to its group")},
        choice_field(
            "offer",
            _("Let others claim the task too"),
            hint=_("Does not apply to signatures or committee decisions."),
            required=False,
            values=choices(offered),
        ),
        text_field(
            "escalation",
            _("Escalation code in the diagram"),
            hint=_("Triggers the escalation event with this code."),
            longest=100,
            required=False,
        ),
    ]


@cache
def _use(_locale: str) -> FormSchema:
    return schema(
        "ladder-use",
        choice_field("ladder", _("Escalation policy"), valuesKey="ladders"),
        choice_field("step", _("Process or step"), required=False, valuesKey="steps"),
        choice_field(
            "role",
            _("Role"),
            required=False,
            values=choices([(code, role_words(code)) for code in present_names().roles]),
        ),
        reason_field(_("Reason for the change")),
    )


def _fold(field: Mapping[str, object]) -> Mapping[str, object]:
    return {**field, "saanphaen": {"folded": True}}


def _number(key: str, label: str, highest: int) -> Mapping[str, object]:
    return {"type": "number", "key": key, "label": label, "decimalDigits": 0, "validate": {"min": 0, "max": highest}}


def _row(rung: Rung) -> Mapping[str, object]:
    acts = {act.deed: act.value for act in rung.acts}
    listed = {*AUDIENCES, *(f"{ROLE}{role}" for role in TOLD_ROLES)}
    other = next((told for told in rung.tells if told not in listed), "")
    return {
        "days": rung.days,
        "every": rung.every or None,
        "times": rung.times if rung.every else None,
        "until": str(rung.until) if rung.until is not Until.DONE else None,
        "tells": [told for told in rung.tells if told in listed],
        "position": other.removeprefix(POSITION).removeprefix(ROLE),
        "channels": list(rung.channels),
        "priority": int(acts[Deed.PRIORITY]) if Deed.PRIORITY in acts else None,
        "release": Deed.RELEASE in acts,
        "offer": acts.get(Deed.OFFER),
        "escalation": acts.get(Deed.ESCALATION, ""),
    }


def _rung(row: Mapping[str, object]) -> Rung:
    acts = [
        Act(Deed.PRIORITY, str(_whole(row, "priority"))) if row.get("priority") is not None else None,
        Act(Deed.RELEASE) if row.get("release") is True else None,
        Act(Deed.OFFER, _text(row, "offer")) if row.get("offer") else None,
        Act(Deed.ESCALATION, _text(row, "escalation")) if row.get("escalation") else None,
    ]
    other = _text(row, "position")
    told = [*_texts(row, "tells"), *([f"{POSITION if '@' in other else ROLE}{other}"] if other else [])]
    every, days = _whole(row, "every"), _whole(row, "days")
    most = min(MOST_TIMES, max(0, FURTHEST - days) // every + 1) if every else 1
    return Rung(
        days=days,
        tells=tuple(told),
        channels=tuple(_texts(row, "channels")),
        every=every,
        times=(_whole(row, "times") or most) if every else 1,
        until=Until(_text(row, "until") or Until.DONE),
        acts=tuple(act for act in acts if act is not None),
    )


def _whole(row: Mapping[str, object], key: str) -> int:
    value = row.get(key)
    return int(str(value)) if value is not None else 0


def _text(row: Mapping[str, object], key: str) -> str:
    return str(row.get(key) or "").strip()


def _texts(row: Mapping[str, object], key: str) -> list[str]:
    found = row.get(key)
    return [str(value) for value in found] if isinstance(found, (list, tuple)) else []


REFUSED_AT: Final = {
    "name": "name",
    "title": "title",
    "reason": "reason",
    "ladder": "ladder",
    "use": "step",
    "role": "role",
}


def refusal_words(refused: LadderRefused) -> str:
    """Return why a ladder, or for whom it is, was refused."""
    why, number = str(refused.facts["why"]), refused.facts.get("rung", "")
    if refused.facts.get("known"):
        return str(_("There is an escalation policy with this short name already."))
    texts = {
        "name": _("Use lower-case letters, digits and hyphens, beginning with a letter."),
        "title": _("Enter a title."),
        "reason": _("Say why, so that others understand the change later."),
        "use": _("Choose a process, a step or a role."),
        "many": _("There are too many levels."),
        "days": _("Level %(number)s must be within 250 working days of the due date.", number=number),
        "times": _(
            "Level %(number)s: enter the repeat interval in working days and the number of notifications.",
            number=number,
        ),
        "silent": _("Level %(number)s has no recipients and no action.", number=number),
        "audience": _("Level %(number)s: there is no such position.", number=number),
        "act": _("Level %(number)s: check the priority and the code of the escalation.", number=number),
    }
    return str(texts.get(why, _("This cannot be saved; check the levels.")))
