"""Renders a message or a digest as an email in its recipient's language, in plain text and in HTML.

A `Parcel` holds the notifications that are sent as one email. Each becomes an item, and several items are laid out as a
list. A notification's "facts" are the stored data from which its text is built.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask import render_template, url_for
from flask_babel import force_locale, ngettext
from flask_babel import gettext as _
from flask_login import current_user, login_user
from sqlalchemy.orm import Session

from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.web.core.text.translated_names import load_translations
from saanphaen.web.core.text.truncation import truncate, utf16_length
from saanphaen.web.core.users.current_user import Capacity, SignedIn
from saanphaen.web.notifications.messages.deputy_texts import DELEGATION_KINDS, with_display_names
from saanphaen.web.notifications.messages.escalation_texts import Escalation, describe_escalation, with_late_office
from saanphaen.web.notifications.messages.new_task_texts import reason_of, summarize_new_tasks, with_task_count
from saanphaen.web.notifications.messages.sentences import (
    KINDS_WITH_REASON,
    OWNER,
    NotificationView,
    deduplication_key,
    describe_message,
    due_of,
    is_owner,
)
from saanphaen.web.notifications.messages.template_language import (
    MessageTemplate,
    TemplatePart,
    fill_placeholders,
    find_template,
    parts_of,
    shipped_text,
)
from saanphaen.workflows.core.database.read_cache import once_per_key, once_per_reading
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import Parcel
from saanphaen.workflows.notifications.kinds import PROCESS_MESSAGE_KINDS, MessageKind, NewTaskCause
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.notifications.template_syntax import DIGEST, NEW_TASKS
from saanphaen.workflows.notifications.templates import MESSAGE
from saanphaen.workflows.organization.approvals.notices import NOT_INDEPENDENT
from saanphaen.workflows.organization.custom_cases import parse_case_key
from saanphaen.workflows.plans.queries import subjects as plan_and_cycle_names

MAX_LIST_LINES: Final = 100
"""The maximum number of lines in an email's list. Further items are only counted."""

_INBOX_KINDS: Final = frozenset({MessageKind.NEW_TASK, MessageKind.DUE_SOON, MessageKind.DUE_TODAY})


@dataclass(frozen=True, slots=True)
class EmailItem:
    """One notification in an email, with its text, its link and its facts as labelled pairs."""

    message: NotificationMessage
    said: NotificationView
    url: str
    facts: Sequence[tuple[str, str]]
    escalation: Escalation | None = None


@dataclass(frozen=True, slots=True)
class EmailListLine:
    """A line of an email's list, which represents identical items or counts the omitted ones."""

    text: str
    note: str = ""
    about: str = ""
    url: str = ""
    count: int = 1  # The number of items that the line represents.


def lines_of(items: Sequence[EmailItem]) -> list[EmailListLine]:
    """Return the list lines for some items, merging identical ones."""
    items_by_text: dict[tuple[str, ...], list[EmailItem]] = {}
    for item in items:
        items_by_text.setdefault((item.said.text, item.said.note, item.said.about), []).append(item)
    groups = list(items_by_text.values())
    lines = [
        EmailListLine(with_task_count(first.said.text, count), first.said.note, first.said.about, first.url, count)
        for first, count in ((group[0], len(group)) for group in groups[:MAX_LIST_LINES])
    ]
    if omitted_count := sum(len(group) for group in groups[MAX_LIST_LINES:]):
        lines.append(
            EmailListLine(
                ngettext("and %(num)d more item", "and %(num)d more items", omitted_count), count=omitted_count
            )
        )
    return lines


def write_plain(lines: Sequence[EmailListLine]) -> Iterator[str]:
    """Yield the lines of a list as plain text."""
    for line in lines:
        yield "\n  ".join(filter(None, (f"• {line.text}", line.note, line.about, line.url)))


@dataclass(frozen=True, slots=True, kw_only=True)
class RenderedMessage:
    """A parcel of notifications, rendered as one message for email or another channel."""

    parcel: Parcel
    subject: str
    text: str
    html: str
    url: str  # Empty if the installation's URL is not configured.
    settings_url: str
    parts: Sequence[TemplatePart]
    items: Sequence[EmailItem]
    version: str  # The version of the template.
    facts: Sequence[tuple[str, str]] = ()  # the rows of the `facts` block
    lines: Sequence[EmailListLine] = ()  # The items as a list. Empty for a single message.
    and_more: str = "+{count}"  # The translated endings for a truncated list and for a truncated text.
    read_on: str = ""

    def details(self, limit: int) -> str:
        """Return the text below the subject within `limit` UTF-16 units, with a note if anything is omitted."""
        if self.lines:
            texts = list(write_plain([replace(line, url="") for line in self.lines]))
        else:
            parts = (part for item in self.items for part in (item.said.note, item.said.text))
            texts = [part.removeprefix(self.subject).strip() for part in parts if part not in self.subject]
        if utf16_length(text := "\n".join(texts)) <= limit:
            return text
        ending = self.read_on
        for shown_count in range(len(self.lines) - 1, 0, -1):
            ending = self.and_more.format(count=sum(line.count for line in self.lines[shown_count:]))
            if utf16_length(text := "\n".join(texts[:shown_count])) + utf16_length(ending) < limit:
                break
        return f"{truncate(text, limit - utf16_length(ending) - 1)}\n{ending}"


def preload_facts(read: Reading, messages: Sequence[NotificationMessage]) -> None:
    """Read with a few statements what each of these messages would otherwise read for itself when it is rendered."""
    _versions_of_tasks(read.session, _task_ids(messages), read)
    plan_and_cycle_names(read.session, _business_keys(messages))


def render_parcel(read: Reading, parcel: Parcel) -> RenderedMessage:
    """Render a parcel in the recipient's language, showing only what they can see in the application.

    This needs a dedicated request context, because it signs the recipient in.
    """
    with force_locale(parcel.language):
        login_user(recipient_as_user(read, parcel))
        return render_with_template(
            read,
            parcel,
            find_template(
                read, _template_names(parcel), parcel.language, _template_process_version(read, parcel.messages)
            ),
        )


def render_with_template(
    read: Reading, parcel: Parcel, template: MessageTemplate, *, subjects: Mapping[str, TaskSubject] | None = None
) -> RenderedMessage:
    """Render a parcel with a template, as the signed-in person would read it. A preview supplies sample `subjects`."""
    load_translations(read.session, parcel.language)
    subjects = subjects or composition().panels.subjects(read, _business_keys(parcel.messages))
    today = bangkok_date(read.now)
    # A task can have reminders from two escalation levels, of which only the newest is shown.
    newest = {deduplication_key(message): message for message in with_display_names(read, parcel.messages)}
    messages = [with_late_office(read, message) for message in newest.values()]
    items = [_item(message, subjects.get(str(message.facts.get("business_key"))), today) for message in messages]
    if parcel.channel == Channel.EMAIL:  # Other channels must not carry notes.
        items[:MAX_LIST_LINES] = [_with_escalation(read, item, subjects) for item in items[:MAX_LIST_LINES]]
    layout = _template_names(parcel)[-1]
    values = _placeholder_values(read, parcel, items, subjects)
    if layout == NEW_TASKS:
        task_subjects = (subjects.get(str(message.facts.get("business_key"))) for message in parcel.messages)
        units = {subject.unit if subject is not None else "" for subject in task_subjects}
        values["sentence"] = summarize_new_tasks(parcel.messages, units.pop() if len(units) == 1 else "")
    url = _main_link(layout, items)
    lines = [] if layout == MESSAGE else lines_of(items)
    settings_url = _external_url("notification_settings.show")
    subject_values = {**values, "sentence": items[0].said.brief or values["sentence"]} if layout == MESSAGE else values
    escalation = items[0].escalation if layout == MESSAGE else None
    # An office's own template keeps its sentence and its table, which has a row for the escalation.
    shipped_escalation = escalation if template == shipped_text(MESSAGE, parcel.language) else None
    if shipped_escalation:
        subject = shipped_escalation.subject
        parts = shipped_escalation.parts(values["why"])
        items[0] = replace(items[0], facts=())
    else:
        subject = fill_placeholders(template.subject, subject_values)
        parts = list(parts_of(template.body, values))
    html = render_template(
        "notifications/letter.html",
        subject=subject,
        parts=parts,
        items=items,
        lines=lines,
        url=url,
        settings_url=settings_url,
        language=parcel.language,
        button=escalation.button if escalation else "",
        delay=shipped_escalation.delay if shipped_escalation else "",
    )
    return RenderedMessage(
        parcel=parcel,
        subject=subject,
        text=_render_plain_text(parts, items, lines, url, settings_url),
        html=html,
        url=url,
        settings_url=settings_url,
        parts=parts,
        items=items,
        lines=lines,
        version=template.version,
        facts=items[0].facts,
        and_more=_("and {count} more; open to see all"),
        read_on=_("Open to read more"),
    )


def _template_names(parcel: Parcel) -> list[str]:
    """Return the candidate templates for a parcel, the most specific first. The last determines the layout.

    A digest with only new tasks uses the new tasks template, and a single new task is named in the subject. So is a
    single task that is due today.
    """
    kinds = {message.kind for message in parcel.messages}
    if kinds == {MessageKind.NEW_TASK}:
        is_single_task = len({deduplication_key(message) for message in parcel.messages}) == 1
        return [str(MessageKind.NEW_TASK), MESSAGE] if is_single_task else [NEW_TASKS]
    is_single_reminder = kinds == {MessageKind.DUE_TODAY} and len(parcel.messages) == 1
    return [DIGEST] if parcel.digest and not is_single_reminder else [str(parcel.messages[0].kind), MESSAGE]


def _main_link(layout: str, items: Sequence[EmailItem]) -> str:
    if layout == DIGEST:
        has_work = any(item.message.kind in _INBOX_KINDS and is_owner(item.message) for item in items)
        return _external_url("tasks.inbox" if has_work else "notifications.index")
    return (
        items[0].url if layout == MESSAGE else _external_url("notifications.follow", message_id=items[0].said.id, all=1)
    )


def _template_process_version(read: Reading, messages: Sequence[NotificationMessage]) -> int | None:
    """Return the process version whose templates apply, which is the oldest among the messages' tasks.

    A digest about several processes gets None and uses the general template.
    """
    if len({message.facts.get("process_id") for message in messages}) > 1:
        return None
    return min(_versions_of_tasks(read.session, _task_ids(messages), read).values(), default=None)


def _task_ids(messages: Sequence[NotificationMessage]) -> set[str]:
    return {task_id for message in messages if (task_id := str(message.facts.get("task_id"))).isdecimal()}


def _business_keys(messages: Sequence[NotificationMessage]) -> list[str]:
    return sorted({key for message in messages if isinstance(key := message.facts.get("business_key"), str)})


@once_per_key
def _versions_of_tasks(_session: Session, task_ids: Collection[str], read: Reading) -> dict[str, int]:
    return {task.id: task.definition_id for task in read.tasks.named(task_ids).values()}


@once_per_reading
def _capacities(session: Session, person: str, now: dt.datetime) -> tuple[Capacity, ...]:
    return tuple(directory().capacities_of(session, person, now))


def recipient_as_user(read: Reading, parcel: Parcel) -> SignedIn:
    """Return the recipient as a signed-in user, in the capacity to which the first message is addressed."""
    capacities = _capacities(read.session, parcel.person, read.now)
    group = parcel.messages[0].facts.get("group")
    active_capacity = next(
        (capacity for capacity in capacities if group in capacity.groups), capacities[0] if capacities else None
    )
    name = directory().names_of(read.session, [parcel.person]).get(parcel.person, "")
    return SignedIn(
        token="",
        session_id=0,
        account_id=0,
        person_id=parcel.person,
        login="",
        name=name,
        capacities=capacities,
        capacity=active_capacity,
    )


def _item(message: NotificationMessage, subject: TaskSubject | None, today: dt.date) -> EmailItem:
    description = describe_message(message, subject, today=today)
    name = None if message.kind in DELEGATION_KINDS or "confirmation" in message.facts else message.facts.get("name")
    label = _("Message from the office") if "part" in message.facts else _("Reason")
    pairs = (
        (_("Process") if message.kind in PROCESS_MESSAGE_KINDS else _("Task"), str(name or "")),
        (_("About") if parse_case_key(str(message.facts.get("business_key"))) else _("Plan"), description.about),
        (_("Unit"), subject.unit if subject is not None else ""),
        (_("Due"), due_of(message.facts)),
        (_("Step that was skipped"), str(message.facts.get("after_skip") or "")),
        (label, reason_of(message.facts) if message.kind in KINDS_WITH_REASON else ""),
    )
    return EmailItem(
        message,
        description,
        _external_url("notifications.follow", message_id=message.id),
        [pair for pair in pairs if pair[1]],
    )


def _with_escalation(read: Reading, item: EmailItem, subjects: Mapping[str, TaskSubject]) -> EmailItem:
    """Add an escalation's state to its table, and to the note that a digest shows in place of the table."""
    escalation = describe_escalation(read, item.message, subjects.get(str(item.message.facts.get("business_key"))))
    if escalation is None:
        return item
    note = escalation.status
    return replace(
        item, facts=[*item.facts, (_("Status"), note)], said=replace(item.said, note=note), escalation=escalation
    )


def _placeholder_values(
    read: Reading, parcel: Parcel, items: Sequence[EmailItem], subjects: Mapping[str, TaskSubject]
) -> dict[str, str]:
    first = parcel.messages[0]
    subject = subjects.get(str(first.facts.get("business_key")))
    return {
        "person": current_user.name,
        "sentence": items[0].said.text,
        "task": str(items[0].message.facts.get("name") or ""),
        "about": items[0].said.about,
        "unit": subject.unit if subject is not None else "",
        "due": due_of(first.facts),
        "why": _explain_recipient(read, first),
        "count": str(len(items)),
        "date": long_date(read.now),
    }


def _explain_recipient(read: Reading, message: NotificationMessage) -> str:
    """Return the sentence that explains why the recipient is getting this message."""
    by_kind = {
        MessageKind.PROPOSAL_WAITS: _("You are receiving this because a second person has to approve this change."),
        MessageKind.PROPOSAL_DECIDED: _("You are receiving this because you have proposed this change."),
        MessageKind.DRAFT_COMMENT: _(
            "You are receiving this because you have worked on this draft, or commented on it."
        ),
        MessageKind.NOT_MIGRATED: _("You are receiving this because you requested this migration."),
        MessageKind.NOBODYS_TASK: _("You are receiving this because you can appoint people to this position."),
        MessageKind.STUCK: _("You are receiving this because administrators resolve incidents."),
        MessageKind.PLAN_RESULT: _("You are receiving this because your office takes part in this plan."),
        MessageKind.OPINION_ANSWERED: _("You are receiving this because your office has given opinions on this draft."),
        MessageKind.PLAN_PART: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.PLAN_OFFER: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.OPINIONS_WAIT: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.PLAN_CUT: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.PLAN_UNDO: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.TASK_NOTE: _("You are receiving this because you take part in this conversation."),
        MessageKind.PLAN_COMMENT: _("You are receiving this because you wrote this comment or it is assigned to you."),
        MessageKind.DATA_SUBSCRIPTION: _("You are receiving this because you review this dataset for your office."),
        MessageKind.BUDGET_EVENT: _("You are receiving this because your office is responsible for this budget."),
        MessageKind.RELEASE_OUTDATED: _(
            "You are receiving this because your office publishes the progress of projects."
        ),
        MessageKind.PROCESS_NOTICE: _("You are receiving this because this process notifies your position."),
        MessageKind.OWN_MATTER: _("You are receiving this because the request is yours or belongs to your position."),
        MessageKind.TAKEN_BACK: _("You are receiving this because this task was yours."),
        **dict.fromkeys(
            DELEGATION_KINDS, _("You are receiving this because this lets somebody else act in your name.")
        ),
    }
    if message.facts.get("result") == NOT_INDEPENDENT:
        by_kind[message.kind] = _("You are receiving this because you head the unit that this record belongs to.")
    elif "api" in message.facts:
        by_kind[message.kind] = _("You are receiving this because a planner must confirm data from other systems.")
    elif "confirmation" in message.facts:
        by_kind[message.kind] = _(
            "You are receiving this because a paper record must be confirmed by a second person in its office."
        )
    if message.facts.get("unsignable") or message.facts.get("away"):
        by_kind[message.kind] = _("You are receiving this because you can arrange for someone to do this work.")
    if message.kind is MessageKind.ACTED_FOR and message.facts.get("own"):
        return str(_("You are receiving this because this lets you act for somebody else."))
    if message.kind in by_kind:
        return str(by_kind[message.kind])
    actor_id = str(message.facts.get("by") or "")
    if message.facts.get("how") == NewTaskCause.HANDED_OVER and (
        name := directory().names_of(read.session, [actor_id]).get(actor_id)
    ):
        return str(_("You are receiving this because %(name)s has reassigned this task to you.", name=name))
    group = message.facts.get("group")
    title = directory().group_title(read.session, group) if isinstance(group, str) and group else ""
    if message.facts.get("as", OWNER) != OWNER:
        return str(
            _("You are receiving this as %(title)s, because this work belongs to an office you supervise.", title=title)
        )
    if title:
        return str(_("You are receiving this because the task belongs to your position: %(title)s.", title=title))
    return str(_("You are receiving this because this task is assigned to you."))


def _external_url(endpoint: str, **values: Any) -> str:
    if not composition().settings.site_url:
        return ""
    return url_for(endpoint, _external=True, **values)


def _render_plain_text(
    parts: Sequence[TemplatePart],
    items: Sequence[EmailItem],
    lines: Sequence[EmailListLine],
    url: str,
    settings_url: str,
) -> str:
    open_label = _("Open")
    settings_label = _("Your notification settings")
    blocks = {
        "facts": "\n".join(f"{name}: {value}" for name, value in items[0].facts),
        "messages": "\n\n".join(write_plain(lines or lines_of(items))),
        "link": f"{open_label}: {url}" if url else "",
    }
    text = [part.words or blocks[part.block] for part in parts]
    if settings_url:
        text.append(f"-- \n{settings_label}: {settings_url}")
    return "\n\n".join(filter(None, text)) + "\n"
