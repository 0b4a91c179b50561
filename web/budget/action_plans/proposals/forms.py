"""Reads the editor of a proposal, with its evidence files.

A `Request` is a project's budget request in an action plan, whereas `request` is the HTTP request. Its `part` is 1 for
key projects and 2 for others, and `works` is the project's main kind of work.
"""

from __future__ import annotations

from dataclasses import fields, replace
from typing import Any

import orjson
from flask import request
from flask_babel import gettext as _
from werkzeug.datastructures import FileStorage

from web.budget.action_plans.rules.forms import SentFacts
from web.core.http.uploads import UploadProblem
from web.core.inputs import Action, ByKey, Code, Flag, Many
from web.core.record_forms import conflict_message
from web.core.text.translated_names import translated
from web.core.text.typed_text import too_long_message
from workflows.budget.action_plans.proposals.editing import MAX_MINISTRY_LENGTH, RequestChanged
from workflows.plans.content.annual.requests import request_of
from workflows.plans.content.errors import ContentRefused
from workflows.plans.content.objects.annual_values import Request
from workflows.plans.content.objects.codec import from_plain
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.rule_facts import Works
from workflows.plans.content.objects.tree import Content
from workflows.processes.decision_tables.contracts import PROJECT_INPUTS


class ProposalForm(Action):
    """The submitted editor and its errors."""

    seen = Code()
    part = Code()
    flagship = Flag()
    administration = Flag()
    facts = SentFacts()
    notes = ByKey("note.")
    removed_evidence = Many(str, name="remove")

    def __init__(self) -> None:
        self.errors: list[UploadProblem] = []

    def uploads(self) -> dict[str, FileStorage]:
        """Return the chosen evidence files by topic."""
        return {topic: upload for topic in self.notes if (upload := request.files.get(f"file.{topic}"))}

    def refuse(self, field: str, message: str) -> None:
        """Record an error at a field."""
        self.errors.append(UploadProblem(field, message))

    def show_conflict(self, conflict: RequestChanged, seen: Request) -> Request:
        """Show a colleague's conflicting value as an error at its field.

        Return `seen` updated with that value, so that the next save no longer conflicts.
        """
        field = str(conflict.facts["field"])
        stored = str(conflict.facts["stored"] or "")
        value = translated(PROJECT_INPUTS["works"].choices.get(stored, "")) if field == "works" else stored
        self.refuse(field, conflict_message(value))
        if field == "works":
            return replace(seen, facts=replace(seen.facts, works=Works(stored) if stored else None))
        return replace(seen, ministry=stored)

    def text(self, field: str, max_length: int) -> str:
        """Return a field's text, and record an error if it is too long."""
        text = request.form.get(field, "").strip()
        if len(text) > max_length:
            self.refuse(field, too_long_message(len(text), max_length))
        return text

    def original_request(self) -> Request:
        """Return the request as the page showed it."""
        try:
            return from_plain(Request, orjson.loads(self.seen))
        except (orjson.JSONDecodeError, ContentRefused):
            self.refuse("request", _("Check the entries and save again."))
            return Request()

    def submitted_request(self) -> Request:
        """Return the request as it was filled in."""
        return Request(
            part=1 if self.part == "1" else 2,
            flagship=self.flagship,
            ministry=" ".join(self.text("ministry", MAX_MINISTRY_LENGTH).split()),
            administration=self.administration,
            facts=self.facts,
        )


def changed_fields(old: Any, new: Any) -> dict[str, Any]:
    """Return the new values of the fields in which two dataclasses differ."""
    return {
        field.name: getattr(new, field.name)
        for field in fields(new)
        if getattr(old, field.name) != getattr(new, field.name)
    }


def ministries_in(content: Content) -> list[str]:
    """Return the ministries that are named already, so that people spell them the same way."""
    return sorted({request_of(project.body).ministry for project in content.every(Project)} - {""})
