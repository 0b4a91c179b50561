"""Tells whether a request asks for the draft of a submitted plan, and keeps that choice in the page's links.

A page that is marked with `shows_edition` shows the submitted edition unless its URL has `draft=1`. Every other page
that loads the working copy is there to edit it, and so is every form that is sent. They always get the draft.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final, TypeVar
from urllib.parse import urlsplit

from flask import Response, current_app, g, has_request_context, request, session, url_for
from flask.sansio.app import App
from sqlalchemy.orm import Session
from werkzeug.exceptions import HTTPException

from saanphaen.web.core.inputs import Code, Query
from saanphaen.workflows.plans.handover.shown_edition import ShownVersion, choose_version
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PAST_DRAFTING_STATES

View = TypeVar("View", bound=Callable[..., Any])

_JUST_SAVED: Final = "saved_draft"
"""In the session, the page on which the user has just saved a change to a draft, and the plan's state at that time."""


class VersionQuery(Query):
    """The reader's choice: 1 for the draft, 0 for the submitted edition. The rest is the place on the page."""

    draft = Code()
    tab = Code()
    list_name = Code(name="list")
    chapter = Code(name="read")
    view = Code()


@dataclass(frozen=True, slots=True)
class ShownPlan:
    """The version of a submitted plan that the current request shows or changes."""

    document_id: int
    plan_key: str
    state: str
    version: ShownVersion
    is_in_draft: bool

    def url(self, *, draft: bool) -> str:
        """Return this page's URL in the draft or the submitted edition, or the overview's if it has no such twin."""
        endpoint = request.endpoint or ""
        # A project that the draft has added has no page in the submitted edition.
        has_twin = _shows_edition(endpoint) and (draft or "uid" not in (request.view_args or {}))
        if not has_twin:
            cycle, _separator, unit = self.plan_key.partition("/")
            return url_for("plans.plan", cycle=cycle, unit=unit, draft=int(draft))
        query = VersionQuery()
        place: dict[str, Any] = {"tab": query.tab, "list": query.list_name, "read": query.chapter, "view": query.view}
        kept = {name: value for name, value in place.items() if value}
        return url_for(endpoint, **(request.view_args or {}), **kept, draft=int(draft))


def install_version_links(app: App) -> None:
    """Install the hooks that keep a writer in the draft."""
    app.url_defaults(_stay_in_draft)
    app.after_request(_remember_saved_page)
    app.add_template_global(shown_plan)
    app.add_template_global(draft_choice)


def shows_edition(view: View) -> View:
    """Mark a view that shows the submitted edition by default."""
    view.__dict__["shows_edition"] = True
    return view


def requested_version(db: Session, document: Document) -> ShownVersion:
    """Return the version whose content the request gets. The caller has checked that the user may read drafts."""
    if _shows_edition(request.endpoint):
        return named_version(db, document)
    return open_draft(db, document)


def named_version(db: Session, document: Document) -> ShownVersion:
    """Return the version that a page names to a reader of drafts: the draft only if it is open or asked for."""
    shown = shown_plan()
    is_open = shown is not None and shown.document_id == document.id and shown.is_in_draft
    if is_open or (_shows_edition(request.endpoint) and _asks_for_draft(document)):
        return open_draft(db, document)
    return _show(document, choose_version(db, document), is_in_draft=False)


def open_draft(db: Session, document: Document) -> ShownVersion:
    """Return the draft. If the plan has submitted another edition, this request's links and redirects keep to it."""
    version = choose_version(db, document, wants_draft=True)
    return _show(document, version, is_in_draft=version.is_unsent_draft or _may_begin_draft(document))


def follow_change_to_draft(db: Session, document: Document) -> None:
    """Make a form that changes a submitted plan lead to the draft, which is where the change goes."""
    if _may_begin_draft(document):
        open_draft(db, document)


def shown_plan() -> ShownPlan | None:
    """Return the plan of this request, if its reader has a choice of versions or is about to get one."""
    return g.get("shown_plan") if has_request_context() else None


def draft_choice() -> dict[str, int]:
    """Return the hidden field with which a search form stays in the draft."""
    shown = shown_plan()
    return {"draft": 1} if shown is not None and shown.is_in_draft else {}


def _show(document: Document, version: ShownVersion, *, is_in_draft: bool) -> ShownVersion:
    if version.draft or is_in_draft:
        g.shown_plan = ShownPlan(document.id, document.plan_key, document.state, version, is_in_draft)
    return version


def _may_begin_draft(document: Document) -> bool:
    return request.method == "POST" and document.state in PAST_DRAFTING_STATES


def _shows_edition(endpoint: str | None) -> bool:
    return getattr(current_app.view_functions.get(endpoint or ""), "shows_edition", False)


def _asks_for_draft(document: Document) -> bool:
    """Return the reader's choice. A writer who reloads the page just saved must not think that the change is lost."""
    choice = VersionQuery().draft
    if _JUST_SAVED in session and choice != "1":
        if not choice and session[_JUST_SAVED] == [request.path, document.state]:
            return True
        del session[_JUST_SAVED]
    return choice == "1"


def _stay_in_draft(endpoint: str, values: dict[str, Any]) -> None:
    shown = shown_plan()
    if shown is not None and shown.is_in_draft and _shows_edition(endpoint):
        plan_key = f"{values.get('cycle')}/{values.get('unit')}"
        if values.get("document_id") == shown.document_id or plan_key == shown.plan_key:
            values.setdefault("draft", 1)


def _remember_saved_page(response: Response) -> Response:
    """Note the page to which a form leads or, for an editor that saves by itself, the page on which it stays."""
    shown = shown_plan()
    if request.method == "POST" and shown is not None and response.status_code < HTTPStatus.BAD_REQUEST:
        path = urlsplit(response.location or "").path.removeprefix(request.script_root) or request.path
        with suppress(HTTPException):
            if _shows_edition(current_app.url_map.bind("").match(path, "GET")[0]):
                session[_JUST_SAVED] = [path, shown.state]
    return response
