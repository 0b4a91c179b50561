"""Finds the part of a draft or an approved plan that a reader has asked for."""

from __future__ import annotations

from flask import abort
from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.web.core.inputs import Parameter
from saanphaen.web.public.outline import OutlineTopic, outline_of
from saanphaen.web.public.paging import ListQuery
from saanphaen.workflows.plans.content.objects.tree import Content


class TopicQuery(ListQuery):
    """The part of a plan to show."""

    block = Parameter(str)  # one table or figure of a chapter


def chosen_topic(session: Session, content: Content, *, is_draft: bool = True) -> OutlineTopic | None:
    """Return a topic, one item or the results of a search. Return None for the table of contents."""
    outline = outline_of(session, content)
    query = TopicQuery()
    if search_text := query.q:
        title = (
            _("“%(words)s” in the draft", words=search_text)
            if is_draft
            else _("“%(words)s” in the plan", words=search_text)
        )
        return OutlineTopic("", title, outline.search_entries(search_text))
    if uid := query.about:
        entries = outline.within(content, uid) if uid in content.items else abort(404)
        chosen = [entry for entry in entries if entry.uid == uid and entry.view and entry.view.block.id == query.block]
        return OutlineTopic(uid, entries[0].text, chosen or entries)
    if key := query.topic:
        return next((topic for topic in (*outline.topics, *outline.chapters) if topic.key == key), None) or abort(404)
    return None
