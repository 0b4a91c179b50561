"""Renders a message or a digest as an email in its recipient's language, in plain text and in HTML.

An email consists of items, and several items are laid out as a list.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask import render_template, url_for
from flask_babel import force_locale, ngettext
from flask_babel import gettext as _
from flask_login import current_user, login_user

from engine import TaskNotFound
from web.core.composition import Reading, composition, directory
from web.core.task_panels.registry import Subject
from web.core.text.formatting import bangkok_date, long_date
from web.core.text.translated_names import load_translations
from web.core.text.truncation import truncate, utf16_length
from web.core.users.current_user import SignedIn
from web.notifications.messages.deputy_texts import IN_ONES_NAME, with_names
from web.notifications.messages.new_task_texts import name_new_tasks, reason_of, with_number
from web.notifications.messages.sentences import OWNER, WITH_A_REASON, Said, act_of, due_of, say
from web.notifications.messages.template_language import Part, Text, fill, parts_of, text_of
from workflows.notifications.delivery.dispatch import Parcel
from workflows.notifications.kinds import OF_PROCESSES, Arrival, MessageKind
from workflows.notifications.messages import Message
from workflows.notifications.template_syntax import DIGEST, NEW_TASKS
from workflows.notifications.templates import MESSAGE
from workflows.organization.approvals.notices import NOT_INDEPENDENT
from workflows.organization.custom_cases import read_key

LONGEST_LIST: Final = 100
"""So many lines a letter has; of what follows it says how much there is."""


@dataclass(frozen=True, slots=True)
class Item:
    """One message of a letter: in words, what it is about, where it leads, and its facts as pairs for reading."""

    message: Message
    said: Said
    url: str
    facts: Sequence[tuple[str, str]]


@dataclass(frozen=True, slots=True)
class Line:
    """Items that say the same, word for word, in one line with their number; or how many do not stand in the list."""

    text: str
    note: str = ""
    about: str = ""
    url: str = ""
    count: int = 1  # of the items for which it stands


def lines_of(items: Sequence[Item]) -> list[Line]:
    """Return the items of a letter as its list has them."""
    same: dict[tuple[str, ...], list[Item]] = {}
    for item in items:
        same.setdefault((item.said.text, item.said.note, item.said.about), []).append(item)
    groups = list(same.values())
    lines = [
        Line(with_number(first.said.text, count), first.said.note, first.said.about, first.url, count)
        for first, count in ((group[0], len(group)) for group in groups[:LONGEST_LIST])
    ]
    if left := sum(len(group) for group in groups[LONGEST_LIST:]):
        lines.append(Line(ngettext("and %(num)d more item", "and %(num)d more items", left), count=left))
    return lines


def write_plain(lines: Sequence[Line]) -> Iterator[str]:
    """Yield the lines of a list for letters without markup."""
    for line in lines:
        yield "\n  ".join(filter(None, (f"• {line.text}", line.note, line.about, line.url)))


@dataclass(frozen=True, slots=True, kw_only=True)
class Letter:
    """A parcel in words."""

    parcel: Parcel
    subject: str
    text: str
    html: str
    url: str  # empty where the installation does not know its own address
    settings_url: str
    parts: Sequence[Part]
    items: Sequence[Item]
    version: str  # of the text
    facts: Sequence[tuple[str, str]] = ()  # the rows of the `facts` block
    lines: Sequence[Line] = ()  # the items as a list; none where the letter is about one thing
    and_more: str = "+{count}"  # these two in its reader's language, for what has no room
    read_on: str = ""

    def details(self, room: int) -> str:
        """Return what stands below the subject in a channel of so many UTF-16 units, noting what is left out."""
        if self.lines:
            told = list(write_plain([replace(line, url="") for line in self.lines]))
        else:
            parts = (part for item in self.items for part in (item.said.note, item.said.text))
            told = [part.removeprefix(self.subject).strip() for part in parts if part not in self.subject]
        if utf16_length(text := "\n".join(told)) <= room:
            return text
        end = self.read_on
        for shown in range(len(self.lines) - 1, 0, -1):
            end = self.and_more.format(count=sum(line.count for line in self.lines[shown:]))
            if utf16_length(text := "\n".join(told[:shown])) + utf16_length(end) < room:
                break
        return f"{truncate(text, room - utf16_length(end) - 1)}\n{end}"


def write_letter(read: Reading, parcel: Parcel) -> Letter:
    """Return a parcel in the words of its reader, who sees in it what they see in the application.

    It wants a request that was made up for it, and signs the reader in there.
    """
    with force_locale(parcel.language):
        login_user(reader_of(read, parcel))
        return fill_in(read, parcel, text_of(read, _texts(parcel), parcel.language, _version(read, parcel.messages)))


def fill_in(read: Reading, parcel: Parcel, text: Text, *, subjects: Mapping[str, Subject] | None = None) -> Letter:
    """Render a parcel with a template, as the signed-in person would read it. A preview supplies sample `subjects`."""
    load_translations(read.session, parcel.language)
    keys = sorted({key for message in parcel.messages if isinstance(key := message.facts.get("business_key"), str)})
    subjects = subjects or composition().panels.subjects(read, keys)
    today = bangkok_date(read.now)
    newest = {act_of(one): one for one in with_names(read, parcel.messages)}  # a new task may stand on two rungs
    items = [_item(one, subjects.get(str(one.facts.get("business_key"))), today) for one in newest.values()]
    shape = _texts(parcel)[-1]
    values = _values(read, parcel, items, subjects)
    if shape == NEW_TASKS:
        about = (subjects.get(str(one.facts.get("business_key"))) for one in parcel.messages)
        units = {subject.unit if subject is not None else "" for subject in about}
        values["sentence"] = name_new_tasks(parcel.messages, units.pop() if len(units) == 1 else "")
    url = _leads_to(shape, items)
    lines = [] if shape == MESSAGE else lines_of(items)
    settings_url = _address("notification_settings.show")
    brief = {**values, "sentence": items[0].said.brief or values["sentence"]} if shape == MESSAGE else values
    parts, subject = list(parts_of(text.body, values)), fill(text.subject, brief)
    html = render_template(
        "notifications/letter.html",
        subject=subject,
        parts=parts,
        items=items,
        lines=lines,
        url=url,
        settings_url=settings_url,
        language=parcel.language,
    )
    return Letter(
        parcel=parcel,
        subject=subject,
        text=_plain(parts, items, lines, url, settings_url),
        html=html,
        url=url,
        settings_url=settings_url,
        parts=parts,
        items=items,
        lines=lines,
        version=text.version,
        facts=items[0].facts,
        and_more=_("and {count} more; open to see all"),
        read_on=_("Open to read more"),
    )


def _texts(parcel: Parcel) -> list[str]:
    """Return the names of the texts that a letter may have, the most particular first; the last one is its shape.

    A summary in which there is nothing but new tasks says so, and one new task is named in the subject.
    """
    kinds = {message.kind for message in parcel.messages}
    if kinds == {MessageKind.NEW_TASK}:
        is_one = len({act_of(message) for message in parcel.messages}) == 1
        return [str(MessageKind.NEW_TASK), MESSAGE] if is_one else [NEW_TASKS]
    return [DIGEST] if parcel.digest else [str(parcel.messages[0].kind), MESSAGE]


def _leads_to(shape: str, items: Sequence[Item]) -> str:
    if shape == DIGEST:
        return _address("notifications.index")
    return items[0].url if shape == MESSAGE else _address("notifications.follow", message_id=items[0].said.id, all=1)


def _version(read: Reading, messages: Sequence[Message]) -> int | None:
    """Return the version of the process whose words a letter has: the earliest by which its tasks run.

    A summary about several processes has the text for all.
    """
    if len({message.facts.get("process_id") for message in messages}) > 1:
        return None
    tasks = {str(message.facts.get("task_id")) for message in messages}
    return min((version for task in tasks if (version := _version_of(read, task)) is not None), default=None)


def _version_of(read: Reading, task: str) -> int | None:
    try:
        return read.tasks.get(task).definition_id
    except TaskNotFound:
        return None


def reader_of(read: Reading, parcel: Parcel) -> SignedIn:
    """Return the person as they would stand before the page of the first message."""
    capacities = tuple(directory().capacities_of(read.session, parcel.person, read.now))
    group = parcel.messages[0].facts.get("group")
    present = next((held for held in capacities if group in held.groups), capacities[0] if capacities else None)
    name = directory().names_of(read.session, [parcel.person]).get(parcel.person, "")
    return SignedIn("", 0, 0, parcel.person, "", name, capacities, present)


def _item(message: Message, subject: Subject | None, today: dt.date) -> Item:
    said = say(message, subject, today=today)
    name = None if message.kind in IN_ONES_NAME or "confirmation" in message.facts else message.facts.get("name")
    label = _("Message from the office") if "part" in message.facts else _("Reason")
    pairs = (
        (_("Process") if message.kind in OF_PROCESSES else _("Task"), str(name or "")),
        (_("About") if read_key(str(message.facts.get("business_key"))) else _("Plan"), said.about),
        (_("Unit"), subject.unit if subject is not None else ""),
        (_("Due"), due_of(message.facts)),
        (_("Step that was skipped"), str(message.facts.get("after_skip") or "")),
        (label, reason_of(message.facts) if message.kind in WITH_A_REASON else ""),
    )
    return Item(
        message, said, _address("notifications.follow", message_id=message.id), [pair for pair in pairs if pair[1]]
    )


def _values(read: Reading, parcel: Parcel, items: Sequence[Item], subjects: Mapping[str, Subject]) -> dict[str, str]:
    first = parcel.messages[0]
    subject = subjects.get(str(first.facts.get("business_key")))
    return {
        "person": current_user.name,
        "sentence": items[0].said.text,
        "task": str(items[0].message.facts.get("name") or ""),
        "about": items[0].said.about,
        "unit": subject.unit if subject is not None else "",
        "due": due_of(first.facts),
        "why": _why(read, first),
        "count": str(len(items)),
        "date": long_date(read.now),
    }


def _why(read: Reading, message: Message) -> str:
    """Say why this person is told, so that nobody wonders."""
    by_kind = {
        MessageKind.PROPOSAL_WAITS: _(
            "You are receiving this because a second administrator has to approve changes of processes."
        ),
        MessageKind.PROPOSAL_DECIDED: _("You are receiving this because you have proposed this change."),
        MessageKind.DRAFT_COMMENT: _(
            "You are receiving this because you have worked on this draft, or commented on it."
        ),
        MessageKind.NOBODYS_TASK: _("You are receiving this because you can appoint people to this position."),
        MessageKind.STUCK: _("You are receiving this because administrators resolve incidents."),
        MessageKind.PLAN_RESULT: _("You are receiving this because your office takes part in this plan."),
        MessageKind.OPINION_ANSWERED: _("You are receiving this because your office has given opinions on this draft."),
        MessageKind.PLAN_PART: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.PLAN_OFFER: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.OPINIONS_WAIT: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.PLAN_CUT: _("You are receiving this because your office writes this plan, or a part of it."),
        MessageKind.PLAN_COMMENT: _("You are receiving this because you wrote this comment or it is assigned to you."),
        MessageKind.DATA_SUBSCRIPTION: _("You are receiving this because you review this dataset for your office."),
        MessageKind.OWN_MATTER: _("You are receiving this because you have started this case."),
        MessageKind.TAKEN_BACK: _("You are receiving this because this task was yours."),
        **dict.fromkeys(IN_ONES_NAME, _("You are receiving this because this lets somebody else act in your name.")),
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
    by = str(message.facts.get("by") or "")
    if message.facts.get("how") == Arrival.HANDED_OVER and (name := directory().names_of(read.session, [by]).get(by)):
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


def _address(endpoint: str, **values: Any) -> str:
    if not composition().settings.site_url:
        return ""
    return url_for(endpoint, _external=True, **values)


def _plain(parts: Sequence[Part], items: Sequence[Item], lines: Sequence[Line], url: str, settings_url: str) -> str:
    open_words, settings_words = _("Open"), _("Your notification settings")
    blocks = {
        "facts": "\n".join(f"{name}: {value}" for name, value in items[0].facts),
        "messages": "\n\n".join(write_plain(lines or lines_of(items))),
        "link": f"{open_words}: {url}" if url else "",
    }
    text = [part.words or blocks[part.block] for part in parts]
    if settings_url:
        text.append(f"-- \n{settings_words}: {settings_url}")
    return "\n\n".join(filter(None, text)) + "\n"
