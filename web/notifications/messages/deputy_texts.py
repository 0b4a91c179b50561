"""Adds people's names to messages, and words the messages about acting orders and account changes.

A notification stores "facts", from which its text is built; `MessageKind` documents their keys. `ACTED_FOR` is the kind
for acting orders, and `WAY_IN` the kind for account changes.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.acting_orders import (
    cover_gap_message_for_absentee,
    cover_gap_message_for_office,
    substitute_away_message,
)
from saanphaen.web.core.display.provenance import describe_provenance_for_staff
from saanphaen.web.core.display.skipped_tasks import skipped_by_label
from saanphaen.web.core.permissions.partner_masking import partner_mask_for
from saanphaen.web.core.text.formatting import date_time, long_date, period
from saanphaen.web.core.text.labels import shown_reason
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.form_values import number, text
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.notifications.kinds import AccountChangeKind, MessageKind
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.organization.models import ActingOrder
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, displayed_acting_kind
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.positions.titles import acting_title
from saanphaen.workflows.plans.queries.skipped_decisions import skip_by_decision_id, skips_for_keys

DELEGATION_KINDS: Final = frozenset({MessageKind.ACTED_FOR, MessageKind.WAY_IN})
_PERSON_FACTS: Final = ("person", "by", "approved_by", "away")
_ACCOUNT_CHANGE_TEXTS: Final[Mapping[str, LazyString]] = {
    AccountChangeKind.SLIP: _l("%(who)s has created a sign-in slip for your account."),
    AccountChangeKind.PASSWORD: _l("%(who)s has set a new password for your account."),
    AccountChangeKind.SECOND_STEP: _l("%(who)s has reset your two-factor authentication."),
    AccountChangeKind.ADDRESS: _l("%(who)s has changed the email address to which links for your account go."),
    AccountChangeKind.OFFICE_ACCOUNT: _l("%(who)s has unlinked your work account."),
    AccountChangeKind.CLOSED: _l("%(who)s has closed your account."),
    AccountChangeKind.OPENED: _l("%(who)s has opened your account again."),
    AccountChangeKind.LEFT: _l("%(who)s has recorded that you are leaving the service."),
    AccountChangeKind.STAYS: _l("%(who)s has cancelled the record that you are leaving the service."),
    AccountChangeKind.APPOINTED: _l("%(who)s has appointed you as %(position)s."),
    AccountChangeKind.DISMISSED: _l("%(who)s has ended your position as %(position)s."),
    AccountChangeKind.REINSTATED: _l("%(who)s has withdrawn the end of your position as %(position)s."),
    AccountChangeKind.NAME: _l(
        "%(who)s has changed your name in the register. Your earlier actions still show your previous name."
    ),
}
_KINDS_WITH_PEOPLE: Final = frozenset(
    {*DELEGATION_KINDS, MessageKind.TASK_NOTE, MessageKind.TAKEN_BACK, MessageKind.PLAN_UNDO}
)
# The facts that hold a Thai name which may have a translation.
_NAME_FACTS: Final = ("step", "end_name", "word", "check", "signed", "basis", "title", "office")
_TYPED_NAMES: Final = frozenset(
    {
        *DELEGATION_KINDS,
        MessageKind.PLAN_PART,
        MessageKind.PLAN_OFFER,
        MessageKind.PLAN_CUT,
        MessageKind.PLAN_UNDO,
        MessageKind.BUDGET_EVENT,
        MessageKind.PLAN_COMMENT,
        MessageKind.DATA_SUBSCRIPTION,
    }
)
"""Kinds of message whose `name` a user typed, such as the name of a project."""


def with_display_names(read: Reading, messages: Sequence[NotificationMessage]) -> list[NotificationMessage]:
    """Add the names that the messages' texts need. Only IDs are stored, so that a person can be anonymised."""
    messages = _with_skipped_steps(read, [_with_skip(read, _with_substitute(read, message)) for message in messages])
    messages = [_with_translations(_with_masked_reason(read, _with_provenance(read, message))) for message in messages]
    all_facts = [message.facts for message in messages if message.kind in _KINDS_WITH_PEOPLE]
    if not all_facts:
        return list(messages)
    names = directory().names_of(
        read.session,
        {str(message_facts[key]) for message_facts in all_facts for key in _PERSON_FACTS if message_facts.get(key)},
    )
    titles = directory().group_titles(
        read.session, {str(message_facts["group"]) for message_facts in all_facts if message_facts.get("group")}
    )

    def add_names(message_facts: Mapping[str, object]) -> Mapping[str, object]:
        people = {f"{key}_name": names.get(str(message_facts.get(key)), "") for key in _PERSON_FACTS}
        return {**message_facts, **people, "title": titles.get(str(message_facts.get("group")), "")}

    return [
        replace(message, facts=add_names(message.facts)) if message.kind in _KINDS_WITH_PEOPLE else message
        for message in messages
    ]


def _with_translations(message: NotificationMessage) -> NotificationMessage:
    """Return a message with the names of steps, outcomes and positions in the reader's language."""
    is_typed = message.kind in _TYPED_NAMES and "confirmation" not in message.facts
    keys = _NAME_FACTS if is_typed else ("name", *_NAME_FACTS)
    names = {key: translated(value) for key in keys if isinstance(value := message.facts.get(key), str)}
    return replace(message, facts={**message.facts, **names})


def _with_masked_reason(read: Reading, message: NotificationMessage) -> NotificationMessage:
    """Mask the reason in a message if the recipient is a partner organisation with limited access to the plan."""
    key, position, reason = (str(message.facts.get(name) or "") for name in ("business_key", "group", "reason"))
    mask = partner_mask_for(read, key, position) if reason and position else None
    return replace(message, facts={**message.facts, "reason": mask.mask_text(reason)}) if mask else message


def _with_substitute(read: Reading, message: NotificationMessage) -> NotificationMessage:
    """Add the name and capacity of a substitute who decided under an acting order."""
    capacity = message.facts.get("capacity")
    person = str(message.facts.get("by"))
    if message.kind is not MessageKind.PLAN_RESULT or not capacity:
        return message
    order = read.session.get(ActingOrder, split_capacity(str(capacity))[1])
    if order is None:
        return message
    name = directory().names_then(read.session, [person]).at(person, message.created_at)
    title = directory().group_titles(read.session, [order.position])[order.position]
    substitute = f"{name} {acting_title(displayed_acting_kind(order.kind, order.position), title, language=language())}"
    return replace(message, facts={**message.facts, "substitute": substitute})


def _with_provenance(read: Reading, message: NotificationMessage) -> NotificationMessage:
    """Add a description of the paper record from which a result was entered."""
    if message.kind is not MessageKind.PLAN_RESULT or not (paper_id := number(message.facts, "paper")):
        return message
    return replace(message, facts={**message.facts, "provenance": describe_provenance_for_staff(read, paper_id)})


def _with_skip(read: Reading, message: NotificationMessage) -> NotificationMessage:
    """Add the people who skipped a decision to a message about it."""
    facts = message.facts
    if message.kind is MessageKind.LEFT_OUT and "asked_by" in facts:
        people = tuple(dict.fromkeys([text(facts, "asked_by"), text(facts, "approved_by")]))
    elif message.kind is MessageKind.PLAN_RESULT and (decision := number(facts, "decision")):
        skip = skip_by_decision_id(read.session, decision)
        people = skip.people if skip is not None else ()
    else:
        return message
    skipped = skipped_by_label(read, people, message.created_at) if people else ""
    return replace(message, facts={**facts, "skipped_by": skipped})


def _with_skipped_steps(read: Reading, messages: Sequence[NotificationMessage]) -> list[NotificationMessage]:
    """Add the skipped step, and who skipped it, to the new tasks that a skip caused."""
    with_reason = [
        message for message in messages if message.kind is MessageKind.NEW_TASK and message.facts.get("reason")
    ]
    keys = {text(message.facts, "business_key") for message in with_reason}
    skips = skips_for_keys(read.session, keys | {key.partition("/")[0] for key in keys}) if with_reason else ()

    def add_skipped_step(message: NotificationMessage) -> NotificationMessage:
        cause = (message.facts.get("by"), message.facts.get("reason"))
        matching_skips = [
            skip for skip in skips if (skip.people[-1], skip.reason) == cause and skip.at <= message.created_at
        ]
        if not matching_skips or message not in with_reason:
            return message
        last_skip = matching_skips[-1]
        skipped = f"{translated(last_skip.name)}: {skipped_by_label(read, last_skip.people, last_skip.at)}"
        return replace(message, facts={**message.facts, "after_skip": skipped})

    return [add_skipped_step(message) for message in messages]


def _describe_period(start: dt.datetime | None, end: dt.datetime | None) -> str:
    if start is None:
        return "–"
    return str(_("never in force")) if start == end else period(start, end)


def _describe_absent_substitute(facts: Mapping[str, object], start: dt.datetime, end: dt.datetime | None) -> str:
    substitute = str(facts.get("person_name") or "–")
    if "absence" in facts:
        return substitute_away_message(substitute, start, end)
    message = _(
        "%(who)s, who acts as %(position)s, is away: %(time)s. Another person needs an acting order for those days, or"
        " the work waits.",
        who=substitute,
        position=facts.get("title"),
        time=period(start, end),
    )
    return str(message)


def describe_substitution(facts: Mapping[str, object], _unit: str) -> str:
    """Describe who acts in a position, in which capacity, for which period and under which order."""
    start, end = (dt.datetime.fromisoformat(str(facts[key])) if facts.get(key) else None for key in ("from", "until"))
    if facts.get("also_away") and start is not None:
        return _describe_absent_substitute(facts, start, end)
    # "lost" says whether the period was cut short by the end of the substitute's own appointment, or was restored.
    if "absence" in facts and start is not None and end is not None:
        substitute = str(facts.get("person_name") or "–")
        if "away" in facts:
            return cover_gap_message_for_office(str(facts.get("away_name") or "–"), substitute, end)
        if facts["lost"]:
            return cover_gap_message_for_absentee(substitute, end)
        return str(
            _(
                "%(who)s is your substitute again, as you originally entered: %(time)s.",
                who=substitute,
                time=period(start, end),
            )
        )
    title = str(facts.get("title") or facts.get("away_name") or "")
    kind = displayed_acting_kind(str(facts.get("how") or ActingKind.AWAY), str(facts.get("group") or ""))
    capacity = acting_title(kind, title, language=language())
    time = _describe_period(start, end)
    sentences = [_("%(who)s: %(how)s, %(time)s.", who=facts.get("person_name") or "–", how=capacity, time=time)]
    if facts.get("own"):
        sentences = [_("You are a substitute: %(how)s, %(time)s.", how=capacity, time=time)]
    if facts.get("ended") and end is not None:
        ended = _("You are no longer a substitute from %(when)s: %(how)s.", when=date_time(end), how=capacity)
        sentences = [
            _("Your assignment as a substitute was cancelled: %(how)s.", how=capacity) if start == end else ended
        ]
    if "lost" in facts:
        sentences.insert(0, _("An acting order's end date has changed to match the acting person's term."))
    if facts.get("name"):
        sentences.append(_("By order %(number)s.", number=canonical(str(facts["name"]))))
    if facts.get("by_name"):
        sentences.append(_("entered by %(who)s", who=facts["by_name"]))
    return " ".join(sentences)


def describe_account_change(facts: Mapping[str, object], _unit: str) -> str:
    """Describe a change to the recipient's account, with who made it and who approved it."""
    author = facts.get("by_name") or _("The operator of the system")
    sentences = [str(_ACCOUNT_CHANGE_TEXTS[str(facts["what"])]) % {"who": author, "position": facts.get("title")}]
    if facts.get("until"):
        last_day = dt.datetime.fromisoformat(str(facts["until"])) - dt.timedelta.resolution
        sentences.append(_("Last day in service: %(date)s", date=long_date(last_day)))
    if facts.get("reason"):
        sentences.append(_("The reason given: “%(reason)s”", reason=shown_reason(facts["reason"])))
    if facts.get("approved_by") != facts.get("by"):
        sentences.append(_("%(who)s has approved it.", who=facts.get("approved_by_name")))
    return " ".join([*sentences, _("If you did not ask for this, tell your superior or an auditor immediately.")])
