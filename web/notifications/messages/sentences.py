"""Builds the text of a notification from its kind and facts, in the language of the page.

The facts are the data stored with a notification, and `MessageKind` documents their keys. For approvals, the key that
is present says what is to be approved: `confirmation` for a paper record, `api` for data from another system, `act` for
a change of rules or rights, and `request` for a repair.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.display.acting_orders import no_signer_message, requester_left_message
from saanphaen.web.core.display.instance_labels import INCIDENT_MESSAGES
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.formatting import bangkok_date, describe_received_overdue, format_due_date, weekday_date
from saanphaen.web.core.text.notifications import LINE_QUOTA_ADVICE, describe_clock_jump
from saanphaen.web.core.text.request_results import describe_expiry, describe_skipped_approvals
from saanphaen.web.notifications.messages.budget_texts import describe_budget_event
from saanphaen.web.notifications.messages.deputy_texts import describe_account_change, describe_substitution
from saanphaen.web.notifications.messages.event_texts import (
    describe_answered_opinions,
    describe_budget_cut,
    describe_content_comment,
    describe_draft_comment,
    describe_offer,
    describe_plan_part,
    describe_removed_tasks,
    describe_subscription,
    describe_task_note,
    describe_undone_change,
    describe_waiting_opinions,
    summarize_proposals,
)
from saanphaen.web.notifications.messages.new_task_texts import (
    describe_new_task,
    format_reason_note,
    new_task_headline,
)
from saanphaen.web.notifications.messages.result_texts import describe_plan_result, result_headline
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.organization.approvals.notices import NOT_INDEPENDENT
from saanphaen.workflows.processes.requests.marks import RequestResult

OWNER = "owner"
KINDS_WITH_REASON = frozenset(
    {
        MessageKind.NEW_TASK,
        MessageKind.PLAN_RESULT,
        MessageKind.OPINION_ANSWERED,
        MessageKind.TAKEN_BACK,
        MessageKind.OWN_MATTER,
        MessageKind.PLAN_PART,
        MessageKind.PLAN_OFFER,
    }
)
_TASK_KINDS = frozenset(
    {MessageKind.NEW_TASK, MessageKind.DUE_SOON, MessageKind.DUE_TODAY, MessageKind.OVERDUE, MessageKind.OVERDUE_BELOW},
)


@dataclass(frozen=True, slots=True)
class NotificationView:
    """A notification prepared for display."""

    id: int
    text: str
    about: str  # The title of the plan.
    kind: str  # "late" or "due", which sets the colour of the icon.
    icon: str
    at: dt.datetime
    unread: bool
    note: str = ""  # The reason that was given.
    brief: str = ""  # A shorter text for a subject line.
    is_summary: bool = False  # The text sums up a group, so it links to a list.
    folded: Sequence[NotificationView] = ()  # The notifications that this one replaces or sums up.


Sentence = Callable[[Mapping[str, object], str], str]
"""Builds a sentence from a message's facts and the name of the unit."""


def describe_message(
    message: NotificationMessage, subject: TaskSubject | None, *, today: dt.date | None = None
) -> NotificationView:
    """Prepare a message for display. `subject` is the plan or cycle that it concerns.

    `today` is the day on which it is read. If the message is from another day, its outdated day count is omitted.
    """
    is_reminder = message.kind in {MessageKind.DUE_SOON, MessageKind.DUE_TODAY}
    unit = subject.unit if subject is not None else ""
    if message.kind is MessageKind.NEW_TASK:
        text = describe_new_task(message, unit)
    else:
        text = _describe_reminder(message, today) if is_reminder else _TEXTS[message.kind](message.facts, unit)
    late = message.kind in {MessageKind.OVERDUE, MessageKind.OVERDUE_BELOW} or (
        is_reminder and _was_already_overdue(message)
    )
    if late:
        icon = "exclamation-circle-fill"
    elif message.kind is MessageKind.NEW_TASK:
        icon = "inbox"
    else:
        icon = "clock"
    return NotificationView(
        id=message.id,
        text=text,
        about=subject.title if subject is not None else "",
        kind="late" if late else "due",
        icon=icon,
        at=message.created_at,
        unread=message.read_at is None,
        note=format_reason_note(message.facts) if message.kind in KINDS_WITH_REASON else "",
        brief=_HEADLINES[message.kind](message.facts, unit) if message.kind in _HEADLINES else "",
    )


def describe_group(messages: Sequence[NotificationMessage], subject: TaskSubject | None) -> NotificationView:
    """Prepare a group, given newest first, as one entry: a plan's latest decision, or the sum of proposals."""
    views = [describe_message(message, subject) for message in messages]
    entry = replace(views[0], unread=any(view.unread for view in views), folded=views[1:])
    if entry.folded and messages[0].kind is MessageKind.PLAN_OFFER:
        text = summarize_proposals([message.facts for message in messages])
        return replace(entry, text=text, note="", is_summary=True, folded=views)
    return entry


def deduplication_key(message: NotificationMessage) -> str:
    """Return a key that all reminders about one task share. Every other message has its own key."""
    task = message.facts.get("task_id")
    return f"task:{task}" if task and message.kind in _TASK_KINDS else f"message:{message.id}"


def is_owner(message: NotificationMessage) -> bool:
    """Return whether the message is for someone who can do the task, rather than for a superior."""
    return message.facts.get("as", OWNER) == OWNER


def due_of(facts: Mapping[str, object]) -> str:
    """Return the formatted due date of a message, or "" if it has none."""
    due = _parse_due(facts)
    return format_due_date(due) if due is not None else ""


def _parse_due(facts: Mapping[str, object]) -> dt.datetime | None:
    due = facts.get("due")
    return dt.datetime.fromisoformat(due) if isinstance(due, str) else None


def _was_already_overdue(message: NotificationMessage) -> bool:
    due = _parse_due(message.facts)
    return due is not None and message.created_at > due


def _describe_reminder(message: NotificationMessage, today: dt.date | None) -> str:
    """Describe a due date as of the day of the reminder, which may differ from that of its escalation level.

    For example, a task that arrives with three days left is reminded of at once, and an outage delays reminders.
    """
    facts = message.facts
    due = _parse_due(message.facts)
    created_on = bangkok_date(message.created_at)
    if _was_already_overdue(message):
        return _overdue(facts, "")
    is_fresh = today in {None, created_on}
    if due is not None and bangkok_date(due) == created_on and is_fresh:
        return str(_("“%(task)s” is due today, %(date)s.", task=_text(facts, "name"), date=_date(facts)))
    # Without that count, use the escalation level ("rung"), which is a distance from the due day in working days.
    days = _number(facts, "working_days_left") if "working_days_left" in facts else abs(_number(facts, "rung"))
    if not days or not is_fresh:
        return str(_("“%(task)s” is due on %(date)s.", task=_text(facts, "name"), date=_date(facts)))
    return str(
        ngettext(
            "“%(task)s” is due in %(num)d working day, on %(date)s.",
            "“%(task)s” is due in %(num)d working days, on %(date)s.",
            days,
            task=_text(facts, "name"),
            date=_date(facts),
        )
    )


def _overdue(facts: Mapping[str, object], _unit: str) -> str:
    days = _number(facts, "working_days_late")
    if facts.get("came_late"):
        return _describe_received_overdue(facts, "")
    if days == 0:
        return str(_("“%(task)s” is late; it was due on %(date)s.", task=_text(facts, "name"), date=_date(facts)))
    return str(
        ngettext(
            "“%(task)s” is %(num)d working day late; it was due on %(date)s.",
            "“%(task)s” is %(num)d working days late; it was due on %(date)s.",
            days,
            task=_text(facts, "name"),
            date=_date(facts),
        )
    )


def _describe_received_overdue(facts: Mapping[str, object], unit: str) -> str:
    task = " – ".join(filter(None, (f"“{_text(facts, 'name')}”", unit)))
    lateness = describe_received_overdue(_number(facts, "working_days_late"))
    return str(_("%(task)s: %(came_late)s (it was due on %(date)s).", task=task, came_late=lateness, date=_date(facts)))


def _subordinate_overdue(facts: Mapping[str, object], unit: str) -> str:
    holder = _text(facts, "office") or unit or _text(facts, "unit")
    if facts.get("came_late"):
        return _describe_received_overdue(facts, holder)
    days = _number(facts, "working_days_late")
    return str(
        ngettext(
            "“%(task)s” of %(unit)s is %(num)d working day late; it was due on %(date)s.",
            "“%(task)s” of %(unit)s is %(num)d working days late; it was due on %(date)s.",
            max(days, 1),
            task=_text(facts, "name"),
            unit=holder,
            date=_date(facts),
        )
    )


def _due_moved(facts: Mapping[str, object], _unit: str) -> str:
    count = _number(facts, "count")
    if count > 1 and not _text(facts, "name"):
        return str(_("%(num)d of your due dates have changed: %(reason)s.", num=count, reason=_text(facts, "reason")))
    if count > 1:
        return str(
            ngettext(
                "%(num)d of your due dates has changed: %(reason)s. The first, “%(task)s”, was moved to %(date)s.",
                "%(num)d of your due dates have changed: %(reason)s. The first, “%(task)s”, was moved to %(date)s.",
                count,
                reason=_text(facts, "reason"),
                task=_text(facts, "name"),
                date=_date(facts),
            )
        )
    sentence = _(
        "The due date of “%(task)s” was moved to %(date)s: %(reason)s.",
        task=_text(facts, "name"),
        date=_date(facts),
        reason=_text(facts, "reason"),
    )
    return str(sentence)


def _proposal_waits(facts: Mapping[str, object], _unit: str) -> str:
    if "api" in facts:
        return str(_("Data from %(system)s is waiting for your confirmation.", system=_text(facts, "name")))
    if "confirmation" in facts:
        return str(_("A paper record is waiting for your confirmation: %(plan)s", plan=_text(facts, "name")))
    if "act" in facts:
        return str(_("Waiting for your approval: %(act)s", act=_text(facts, "name")))
    if "request" in facts:
        return str(
            _("A repair of a running case is waiting for your approval: %(reason)s", reason=_text(facts, "note"))
        )
    placeholders = {"process": _text(facts, "name"), "note": _text(facts, "note")}
    return str(_("A change to the process “%(process)s” is waiting for your approval: %(note)s", **placeholders))


def _unmigrated_cases(facts: Mapping[str, object], _unit: str) -> str:
    return str(
        ngettext(
            "%(num)d case of “%(process)s” was not migrated. See the reason and preview the migration again.",
            "%(num)d cases of “%(process)s” were not migrated. See the reasons and preview the migration again.",
            _number(facts, "count"),
            process=_text(facts, "name"),
        )
    )


def _proposal_decided(facts: Mapping[str, object], _unit: str) -> str:
    effective, result, note = (_text(facts, name) for name in ("effective", "result", "note"))
    if "confirmation" in facts:
        return str(_CONFIRMATIONS[result]) % {"plan": _text(facts, "name"), "reason": note}
    if "act" in facts:
        request_sentence = str(_REQUEST_RESULTS[result]) % {"act": _text(facts, "name"), "reason": note}
        return f"{request_sentence} ({note})" if note and result == "outdated" else request_sentence
    if "request" in facts:
        return str(_REPAIRS[result]) % {"reason": note}
    placeholders = {"process": _text(facts, "name")}
    if effective:
        placeholders["day"] = weekday_date(dt.datetime.fromisoformat(effective))
        result = f"{result}_later"
    sentence = str(_RESULTS.get(result, _RESULTS["approved"])) % placeholders
    return f"{sentence} ({note})" if note else sentence


_REPAIRS: dict[str, LazyString] = {
    "approved": _l("Your repair request was approved and applied: %(reason)s"),
    "refused": _l("Your repair request was rejected: %(reason)s"),
    "outdated": _l("Your repair request is out of date: %(reason)s"),
}
_CONFIRMATIONS: dict[str, LazyString] = {
    NOT_INDEPENDENT: _l(
        "Please check this paper record. Its recorder or confirmer set up the other's account alone: %(plan)s"
    ),
    "approved": _l("Your paper record was confirmed: %(plan)s"),
    "refused": _l("Your paper record was returned for correction: %(plan)s (%(reason)s)"),
    "outdated": _l("Your paper record was closed without confirmation, because its task has ended: %(plan)s"),
}
_REQUEST_RESULTS: dict[str, LazyString] = {
    "approved": _l("Your request was approved and applied: %(act)s"),
    "refused": _l("Your request was rejected: %(act)s (%(reason)s)"),
    "outdated": _l("Your request is out of date and was not applied: %(act)s"),
}
_RESULTS: dict[str, LazyString] = {
    "approved": _l("Your change to the process “%(process)s” is approved and in force."),
    "approved_later": _l("Your change to the process “%(process)s” was approved and takes effect on %(day)s."),
    "returned": _l("Your change to the process “%(process)s” was returned for correction."),
    "refused": _l("Your change to the process “%(process)s” did not take effect because it now fails validation."),
    "overtaken": _l(
        "Your change to the process “%(process)s” is no longer scheduled, because another version came into force "
        "first. Merge it with that version, and propose it again."
    ),
    "deployed": _l("Your change to the process “%(process)s” has come into force."),
    "unchanged": _l("Your change to the process “%(process)s” is the same as the version already in force."),
}


def _skipped_decision(facts: Mapping[str, object], _unit: str) -> str:
    placeholders = {"task": _text(facts, "name"), "reason": _text(facts, "reason"), "basis": _text(facts, "basis")}
    sentence = _("The plan continues without your decision at “%(task)s”: %(reason)s (%(basis)s).", **placeholders)
    return " ".join(filter(None, [sentence, _text(facts, "skipped_by")]))


def _blocked_task(facts: Mapping[str, object], unit: str) -> str:
    if facts.get("requester_left"):
        return requester_left_message(_text(facts, "name"))
    if facts.get("unsignable"):
        return no_signer_message(_text(facts, "name"), _text(facts, "title"), has_excluded=bool(facts.get("excluded")))
    return _unassignable_task(facts, unit)


def _unassignable_task(facts: Mapping[str, object], _unit: str) -> str:
    placeholders = {"task": _text(facts, "name"), "position": _text(facts, "title")}
    if facts.get("shut_out") and facts.get("position"):
        sentence = _(
            "“%(task)s” has no assignee: the account of its last %(position)s is closed. Appoint a holder or an "
            "acting holder.",
            **placeholders,
        )
        return str(sentence)
    if facts.get("shut_out"):
        return str(
            _(
                "“%(task)s” has no assignee: the assigned person's account is closed. Reassign it under “Incidents”.",
                **placeholders,
            )
        )
    if facts.get("by_name"):
        sentence = _(
            "“%(task)s” has no assignee: the named person is unknown or has left. See “Incidents”.",
            task=placeholders["task"],
        )
        return str(sentence)
    if facts.get("position") == "":
        return str(
            _("“%(task)s” has no assignee: it names no position. Fix it under “Incidents”.", task=placeholders["task"])
        )
    if facts.get("exists") is False:
        return str(
            _("“%(task)s” has no assignee: there is no position “%(position)s”. Repair the plan.", **placeholders)
        )
    return str(
        _("“%(task)s” has no assignee: nobody is in the position %(position)s. Appoint somebody.", **placeholders)
    )


def _incident(facts: Mapping[str, object], _unit: str) -> str:
    if "line_quota" in facts:
        return str(LINE_QUOTA_ADVICE)
    if "service_account" in facts:
        expiry = _(
            "The service account “%(name)s” stops working after %(date)s. If that system still needs access, add a new "
            "account for it under “Service accounts”.",
            name=_text(facts, "service_account"),
            date=weekday_date(dt.date.fromisoformat(_text(facts, "last_day"))),
        )
        return str(expiry)
    if "clock_after" in facts:
        before, after = (dt.datetime.fromisoformat(_text(facts, name)) for name in ("clock_before", "clock_after"))
        return describe_clock_jump(before, after)
    # A submitted edition is frozen ("sealed") with a hash, which its content no longer matches.
    if "seal" in facts:
        broken = _(
            "The content of edition %(number)s is no longer the one that was frozen, so nobody can sign it. "
            "Find out who has changed the database, and restore it from a backup.",
            number=_text(facts, "edition"),
        )
        return str(broken)
    step = _text(facts, "name")
    trouble = str(INCIDENT_MESSAGES.get(_text(facts, "code"), ""))
    sentence = _("“%(step)s” is stuck.", step=step) if step else _("A process is stuck.")
    return " ".join(filter(None, (sentence, trouble, _("Fix it under “Incidents”."))))


def _case_update(facts: Mapping[str, object], _unit: str) -> str:
    if facts.get("withdrawn"):
        return str(_("This result has since been withdrawn."))
    result, end_name = _text(facts, "result"), _text(facts, "end_name")
    sentence = str(_CASE_UPDATES.get(result or _text(facts, "how"), _CASE_UPDATES["finished"]))
    if result == RequestResult.FINISHED and end_name:
        sentence = _("The request has finished at “%(end)s”.", end=end_name)
    if facts.get("expired"):
        return f"{sentence} {describe_expiry(_text(facts, 'name'))}"
    step = ": ".join(filter(None, (_text(facts, "name"), _text(facts, "word"))))
    skipped = facts.get("skipped")
    notes = describe_skipped_approvals(skipped if isinstance(skipped, list) else ())
    return " ".join([f"{sentence} ({step})" if step else sentence, *notes])


_CASE_UPDATES: dict[str, LazyString] = {
    RequestResult.APPROVED: _l("The request was approved."),
    RequestResult.REFUSED: _l("The request was refused."),
    RequestResult.LAPSED: _l("The request has lapsed, and was not approved."),
    RequestResult.CANCELLED: _l("The request was cancelled."),
    RequestResult.FINISHED: _l("The request has finished."),
    "returned": _l("The request was returned for correction."),
    "reopened": _l("The last step of the request was withdrawn, so its result no longer stands."),
    "applied": _l("Your change request was approved and applied."),
    "rejected": _l("Your change request was rejected."),
}


def _process_notice_headline(facts: Mapping[str, object], _unit: str) -> str:
    name = _text(facts, "name")
    is_withdrawn = facts.get("withdrawn") or facts.get("how") == "reopened"
    return str(_("The notice “%(name)s” was withdrawn and no longer applies", name=name)) if is_withdrawn else name


def _process_notice(facts: Mapping[str, object], unit: str) -> str:
    return ": ".join(filter(None, (_process_notice_headline(facts, unit), " ".join(_text(facts, "text").split()))))


def _release_outdated(_facts: Mapping[str, object], _unit: str) -> str:
    return str(
        _("Published figures rested on an entry that has been withdrawn. Check the figures and release them again.")
    )


def _account_link_sent(facts: Mapping[str, object], _unit: str) -> str:
    return str(
        _(
            "A link for your account was sent to your email address; you sign in as %(name)s.",
            name=_text(facts, "account"),
        )
    )


_HEADLINES: dict[MessageKind, Sentence] = {
    MessageKind.NEW_TASK: new_task_headline,
    MessageKind.PLAN_RESULT: result_headline,
    MessageKind.PROCESS_NOTICE: _process_notice_headline,
}
_TEXTS: dict[MessageKind, Sentence] = {
    MessageKind.OVERDUE: _overdue,
    MessageKind.OVERDUE_BELOW: _subordinate_overdue,
    MessageKind.DUE_MOVED: _due_moved,
    MessageKind.PROPOSAL_WAITS: _proposal_waits,
    MessageKind.PROPOSAL_DECIDED: _proposal_decided,
    MessageKind.DRAFT_COMMENT: describe_draft_comment,
    MessageKind.NOT_MIGRATED: _unmigrated_cases,
    MessageKind.LEFT_OUT: _skipped_decision,
    MessageKind.NOBODYS_TASK: _blocked_task,
    MessageKind.PLAN_RESULT: describe_plan_result,
    MessageKind.OPINION_ANSWERED: describe_answered_opinions,
    MessageKind.STUCK: _incident,
    MessageKind.PLAN_PART: describe_plan_part,
    MessageKind.PLAN_OFFER: describe_offer,
    MessageKind.OPINIONS_WAIT: describe_waiting_opinions,
    MessageKind.DATA_SUBSCRIPTION: describe_subscription,
    MessageKind.PLAN_CUT: describe_budget_cut,
    MessageKind.PLAN_UNDO: describe_undone_change,
    MessageKind.TASK_NOTE: describe_task_note,
    MessageKind.PLAN_COMMENT: describe_content_comment,
    MessageKind.BUDGET_EVENT: describe_budget_event,
    MessageKind.RELEASE_OUTDATED: _release_outdated,
    MessageKind.PROCESS_NOTICE: _process_notice,
    MessageKind.OWN_MATTER: _case_update,
    MessageKind.TAKEN_BACK: describe_removed_tasks,
    MessageKind.ACTED_FOR: describe_substitution,
    MessageKind.WAY_IN: describe_account_change,
    MessageKind.INVITATION: _account_link_sent,
    MessageKind.NEW_PASSWORD: _account_link_sent,
}


def _text(facts: Mapping[str, object], name: str) -> str:
    value = facts.get(name)
    return "" if value is None else str(without_exponent(value))


def _number(facts: Mapping[str, object], name: str) -> int:
    value = facts.get(name)
    return value if isinstance(value, int) else 0


def _date(facts: Mapping[str, object]) -> str:
    return due_of(facts) or "–"


CHANNELS: dict[Channel, LazyString] = {
    Channel.IN_APP: _l("In the system"),
    Channel.EMAIL: _l("Email"),
    Channel.WEBHOOK: _l("Another system (webhook)"),
    Channel.LINE: _l("LINE"),
    Channel.PUSH: _l("This browser"),
}
