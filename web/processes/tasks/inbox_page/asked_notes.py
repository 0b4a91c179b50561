"""Lists the questions, and the requests for time or to give work back, that wait for the user's answer."""

from __future__ import annotations

from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.text.formatting import near_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.truncation import truncate
from saanphaen.web.core.users.current_user import Capacity, SignedIn
from saanphaen.workflows.deadlines.conversation.models import NoteKind
from saanphaen.workflows.deadlines.conversation.queries import asked_of
from saanphaen.workflows.deadlines.conversation.return_requests import find_unreturnable_task


class AskedRow(NamedTuple):
    """A row under "Asked of you". `position` is the one to which the user must switch to answer, if any."""

    url: str
    title: str
    about: str
    when: str
    position: Capacity | None


def asked_rows(read: Reading, user: SignedIn) -> list[AskedRow]:
    """Return the rows for all of a person's positions. A question reveals neither its task nor its case."""
    waiting = asked_of(read.session, user.person_id, user.all_groups) if user.capacities else []
    if not waiting:
        return []
    names = directory().names_of(read.session, {asked.note.author for asked in waiting})
    keys = {asked.business_key for asked in waiting if asked.business_key and asked.note.kind != NoteKind.QUESTION}
    subjects = composition().panels.subjects(read, sorted(keys), linked=False)
    rows = []
    for asked in waiting:
        note = asked.note
        name = names.get(note.author, "")
        subject = subjects.get(asked.business_key or "")
        about = " · ".join(filter(None, (translated(asked.task_name), subject.title if subject else "")))
        deciders = set(note.deciders.split(","))
        if note.kind == NoteKind.QUESTION:
            title = _("%(name)s has a question", name=name)
            about = truncate(note.text, 120)
        elif note.kind == NoteKind.RETURN_REQUEST:
            task = read.tasks.get(str(note.task_id))
            if find_unreturnable_task(read, task, note):
                continue
            title = _("%(name)s asks to have the work back", name=name)
            deciders = set(task.candidate_groups)
        else:
            title = _("%(name)s asks for more time", name=name)
        url = url_for("conversation.note", note_id=note.id)
        rows.append(AskedRow(url, title, about, near_date(note.at, read.now), _deciding_position(user, deciders)))
    return rows


def _deciding_position(user: SignedIn, deciders: set[str]) -> Capacity | None:
    if deciders & user.actor.groups:
        return None
    return next((capacity for capacity in user.capacities if deciders & capacity.groups), None)
