"""Finds the part of a draft or an approved plan that a reader has asked for."""

from __future__ import annotations

from flask import abort, request
from flask_babel import gettext as _
from sqlalchemy.orm import Session

from web.public.outline import Topic, outline_of
from workflows.plans.content.objects.tree import Content


def chosen_topic(session: Session, content: Content, *, is_draft: bool = True) -> Topic | None:
    """Return a topic, one item or the results of a search. Return None for the table of contents."""
    outline, asked = outline_of(session, content), request.args
    if sought := asked.get("q", "").strip():
        title = _("“%(words)s” in the draft", words=sought) if is_draft else _("“%(words)s” in the plan", words=sought)
        return Topic("", title, outline.found(sought))
    if uid := asked.get("about"):
        entries = outline.within(content, uid) if uid in content.items else abort(404)
        chosen = [one for one in entries if one.uid == uid and one.view and one.view.block.id == asked.get("block")]
        return Topic(uid, entries[0].text, chosen or entries)
    if key := asked.get("topic"):
        return next((one for one in (*outline.topics, *outline.chapters) if one.key == key), None) or abort(404)
    return None
