"""Messages which say that others can act in somebody's name: by an order, or through the account. They name people."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.composition import Reading, directory
from web.core.display.acting_orders import gap_words, uncovered_words
from web.core.display.provenance import staff_provenance
from web.core.display.skipped_tasks import skipped_words
from web.core.permissions.partner_masking import veil_for
from web.core.text.formatting import date_time, long_date, period
from web.core.text.template_texts import language
from web.core.text.translated_names import translated
from workflows.core.form_values import number, text
from workflows.core.thai import canonical
from workflows.notifications.kinds import OF_PROCESSES, MessageKind, WayIn
from workflows.notifications.messages import Message
from workflows.organization.models import ActingOrder
from workflows.organization.positions.acting_orders import ActingKind, signing_kind
from workflows.organization.positions.capacities import split_capacity
from workflows.organization.positions.titles import acting_title
from workflows.plans.queries.skipped_decisions import instead_of_one, left_out_under

IN_ONES_NAME: Final = frozenset({MessageKind.ACTED_FOR, MessageKind.WAY_IN})
_PEOPLE: Final = ("person", "by", "approved_by", "away")
_WAYS: Final[Mapping[str, LazyString]] = {
    WayIn.SLIP: _l("%(who)s has created a sign-in slip for your account."),
    WayIn.PASSWORD: _l("%(who)s has set a new password for your account."),
    WayIn.SECOND_STEP: _l("%(who)s has reset your two-factor authentication."),
    WayIn.ADDRESS: _l("%(who)s has changed the email address to which links for your account go."),
    WayIn.OFFICE_ACCOUNT: _l("%(who)s has unlinked your work account."),
    WayIn.CLOSED: _l("%(who)s has closed your account."),
    WayIn.OPENED: _l("%(who)s has opened your account again."),
    WayIn.LEFT: _l("%(who)s has recorded that you are leaving the service."),
    WayIn.STAYS: _l("%(who)s has cancelled the record that you are leaving the service."),
    WayIn.DISMISSED: _l("%(who)s has ended your position as %(position)s."),
    WayIn.NAME: _l(
        "%(who)s has changed your name in the register. Your earlier actions still show your previous name."
    ),
}
_NAME_FACTS: Final = ("step", "word", "check", "signed", "basis", "title", "office")
_TYPED_NAMES: Final = frozenset({
    *IN_ONES_NAME, *OF_PROCESSES, MessageKind.DRAFT_COMMENT, MessageKind.PLAN_PART, MessageKind.PLAN_OFFER,
    MessageKind.PLAN_CUT, MessageKind.PLAN_COMMENT, MessageKind.DATA_SUBSCRIPTION,
})  # fmt: skip
"""Kinds of message whose `name` a user typed, such as the name of a project or a draft."""


def with_names(read: Reading, messages: Sequence[Message]) -> list[Message]:
    """Return messages with the names that their sentences need; only ids are kept, so that a name can be taken out."""
    messages = _after_skips(read, [_with_skip(read, _with_substitute(read, one)) for one in messages])
    messages = [_with_translations(_as_read(read, _with_provenance(read, one))) for one in messages]
    facts = [one.facts for one in messages if one.kind in IN_ONES_NAME]
    if not facts:
        return list(messages)
    names = directory().names_of(read.session, {str(one[key]) for one in facts for key in _PEOPLE if one.get(key)})
    titles = directory().group_titles(read.session, {str(one["group"]) for one in facts if one.get("group")})

    def named(told: Mapping[str, object]) -> Mapping[str, object]:
        people = {f"{key}_name": names.get(str(told.get(key)), "") for key in _PEOPLE}
        return {**told, **people, "title": titles.get(str(told.get("group")), "")}

    return [replace(one, facts=named(one.facts)) if one.kind in IN_ONES_NAME else one for one in messages]


def _with_translations(message: Message) -> Message:
    """Return a message with the names of steps, outcomes and positions in the reader's language."""
    is_typed = message.kind in _TYPED_NAMES and "confirmation" not in message.facts
    keys = _NAME_FACTS if is_typed else ("name", *_NAME_FACTS)
    names = {key: translated(value) for key in keys if isinstance(value := message.facts.get(key), str)}
    return replace(message, facts={**message.facts, **names})


def _as_read(read: Reading, message: Message) -> Message:
    """Return a message with its reason veiled, where it has come to a position that is a partner of the plan."""
    key, position, reason = (str(message.facts.get(name) or "") for name in ("business_key", "group", "reason"))
    veil = veil_for(read, key, position) if reason and position else None
    return replace(message, facts={**message.facts, "reason": veil.over(reason)}) if veil else message


def _with_substitute(read: Reading, message: Message) -> Message:
    """Return a result with who decided it for another, and by which order."""
    capacity, person = message.facts.get("capacity"), str(message.facts.get("by"))
    if message.kind is not MessageKind.PLAN_RESULT or not capacity:
        return message
    order = read.session.get(ActingOrder, split_capacity(str(capacity))[1])
    if order is None:
        return message
    name = directory().names_then(read.session, [person]).at(person, message.created_at)
    title = directory().group_titles(read.session, [order.position])[order.position]
    substitute = f"{name} {acting_title(signing_kind(order.kind, order.position), title, language=language())}"
    return replace(message, facts={**message.facts, "substitute": substitute})


def _with_provenance(read: Reading, message: Message) -> Message:
    """Return a result with the paper that it was recorded from."""
    if message.kind is not MessageKind.PLAN_RESULT or not (paper_id := number(message.facts, "paper")):
        return message
    return replace(message, facts={**message.facts, "provenance": staff_provenance(read, paper_id)})


def _with_skip(read: Reading, message: Message) -> Message:
    """Return a message about a decision that was left out with who has skipped it."""
    facts = message.facts
    if message.kind is MessageKind.LEFT_OUT and "asked_by" in facts:
        people = tuple(dict.fromkeys([text(facts, "asked_by"), text(facts, "approved_by")]))
    elif message.kind is MessageKind.PLAN_RESULT and (decision := number(facts, "decision")):
        instead = instead_of_one(read.session, decision)
        people = instead.people if instead is not None else ()
    else:
        return message
    skipped = skipped_words(read, people, message.created_at) if people else ""
    return replace(message, facts={**facts, "skipped_by": skipped})


def _after_skips(read: Reading, messages: Sequence[Message]) -> list[Message]:
    """Return new tasks whose reason is that of a skip with which step was skipped, and by whom."""
    caused = [one for one in messages if one.kind is MessageKind.NEW_TASK and one.facts.get("reason")]
    keys = {text(one.facts, "business_key") for one in caused}
    skips = left_out_under(read.session, keys | {key.partition("/")[0] for key in keys}) if caused else ()

    def told(message: Message) -> Message:
        cause = (message.facts.get("by"), message.facts.get("reason"))
        own = [one for one in skips if (one.people[-1], one.reason) == cause and one.at <= message.created_at]
        if not own or message not in caused:
            return message
        skipped = f"{translated(own[-1].name)}: {skipped_words(read, own[-1].people, own[-1].at)}"
        return replace(message, facts={**message.facts, "after_skip": skipped})

    return [told(one) for one in messages]


def say_acted_for(facts: Mapping[str, object], _unit: str) -> str:
    """Say who acts in a position, how, from when to when, and by whose order."""
    start, end = (dt.datetime.fromisoformat(str(facts[key])) if facts.get(key) else None for key in ("from", "until"))
    if "absence" in facts and start is not None and end is not None:
        who = str(facts.get("person_name") or "–")
        if "away" in facts:
            return gap_words(str(facts.get("away_name") or "–"), who, end)
        if facts["lost"]:
            return uncovered_words(who, end)
        return str(
            _(
                "%(who)s is your substitute again, as you originally entered: %(time)s.",
                who=who,
                time=period(start, end),
            )
        )
    title = str(facts.get("title") or facts.get("away_name") or "")
    kind = signing_kind(str(facts.get("how") or ActingKind.AWAY), str(facts.get("group") or ""))
    how = acting_title(kind, title, language=language())
    time = "–" if start is None else _("never in force") if start == end else period(start, end)
    said = [_("%(who)s: %(how)s, %(time)s.", who=facts.get("person_name") or "–", how=how, time=time)]
    if facts.get("own"):
        said = [_("You are a substitute: %(how)s, %(time)s.", how=how, time=time)]
    if facts.get("ended") and end is not None:
        ended = _("You are no longer a substitute from %(when)s: %(how)s.", when=date_time(end), how=how)
        said = [_("Your assignment as a substitute was cancelled: %(how)s.", how=how) if start == end else ended]
    if "lost" in facts:
        said.insert(0, _("An acting order's end date has changed to match the acting person's term."))
    if facts.get("name"):
        said.append(_("By order %(number)s.", number=canonical(str(facts["name"]))))
    if facts.get("by_name"):
        said.append(_("entered by %(who)s", who=facts["by_name"]))
    return " ".join(said)


def say_way_in(facts: Mapping[str, object], _unit: str) -> str:
    """Say who has done what with the reader's account, and who has approved it."""
    who = facts.get("by_name") or _("The operator of the system")
    said = [str(_WAYS[str(facts["what"])]) % {"who": who, "position": facts.get("title")}]
    if facts.get("until"):
        last = dt.datetime.fromisoformat(str(facts["until"])) - dt.timedelta.resolution
        said.append(_("Last day in service: %(date)s", date=long_date(last)))
    if facts.get("reason"):
        said.append(_("The reason given: “%(reason)s”", reason=facts["reason"]))
    if facts.get("approved_by") != facts.get("by"):
        said.append(_("%(who)s has approved it.", who=facts.get("approved_by_name")))
    return " ".join([*said, _("If you did not ask for this, tell your superior or an auditor immediately.")])
