"""The form of one proposal: this year's budget request, and its evidence of readiness."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import fields, replace
from typing import Any, NamedTuple

import orjson
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.action_plans.rules.forms import SentFacts
from saanphaen.web.core.composition import composition
from saanphaen.web.core.http.uploads import describe_file_refusal
from saanphaen.web.core.inputs import ByKey, Code, Many
from saanphaen.web.core.record_forms import Checkbox, Choice, FileField, Form, Text, Upload, conflict_message
from saanphaen.web.core.record_forms.field_set import Submission
from saanphaen.web.core.task_forms import FormError
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.budget.action_plans.proposals import editing
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.plans.content.annual.requests import request_of
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.objects.annual_values import Evidence, Request
from saanphaen.workflows.plans.content.objects.codec import from_plain, to_json
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.processes.decision_tables.contracts import PROJECT_INPUTS

_PARTS = {1: _l("Part 1: key projects"), 2: _l("Part 2: other necessary projects")}


class EvidenceFields(NamedTuple):
    """The keys of the two fields that add evidence on one topic."""

    note: str
    file: str


class ProposalForm(Form):
    """Edits a budget request. Only what differs from the request as the page showed it is saved.

    Args:
        shown: The request with which the form opens.
        topics: The topics of evidence that the rules ask for. The empty topic, for other evidence, is always added.
    """

    part = Choice(_l("Part of the action plan"), _PARTS)
    flagship = Checkbox(_l("Flagship: a change or cancellation needs regional or national approval"))
    administration = Checkbox(_l("Administration budget"))
    ministry = Text(
        _l("Request from a ministry"),
        limit=editing.MAX_MINISTRY_LENGTH,
        required=False,
        hint=_l("Name the ministry only if it is to pay. The request then stays outside the envelope."),
        attributes={"list": "ministries"},
    )
    facts = SentFacts()
    seen = Code()
    sent_notes = ByKey("note.")
    removed_evidence = Many(str, name="remove")

    def __init__(self, shown: Request, topics: Iterable[str]) -> None:
        super().__init__({name: getattr(shown, name) for name in editing.FIELDS})
        self.shown = shown
        self.works_error = ""  # The `fact_fields` macro renders that select, so the form has no field for it.
        self.evidence: dict[str, EvidenceFields] = {}
        # A page that was opened before the rules' results changed can send further topics.
        for topic in dict.fromkeys([*topics, "", *list(self.sent_notes)[: editing.MAX_EVIDENCE]]):
            self._add_evidence_fields(topic)

    def _add_evidence_fields(self, topic: str) -> None:
        keys = self.evidence[topic] = EvidenceFields(f"note_{len(self.evidence)}", f"file.{topic}")
        label = _("Note, such as a letter's number and date")
        self.add(
            keys.note, Text(label, limit=editing.MAX_NOTE_LENGTH, required=False, one_of=True, name=f"note.{topic}")
        )
        self.add(keys.file, Upload(_("File"), required=False))

    @property
    @override
    def html_id(self) -> str:
        return "request"

    @property
    @override
    def errors(self) -> tuple[FormError, ...]:
        return (*super().errors, *([FormError("works", self.works_error)] if self.works_error else []))

    @property
    def shown_json(self) -> str:
        """The value of the input `seen`."""
        return to_json(replace(self.shown, evidence=())).decode()

    def file_of(self, topic: str) -> FileField:
        """Return the file input of a topic."""
        return next(file for file in self.files if file.key == self.evidence[topic].file)

    def chosen_facts(self, suggested: Facts) -> Facts:
        """Return the answers to the eligibility questions that the page shows."""
        return self.facts if self.is_submitted else suggested

    @override
    def submission(self) -> Submission:
        """Return the submitted values, and read the request that the page showed from its hidden field."""
        try:
            self.shown = from_plain(Request, orjson.loads(self.seen))
        except (orjson.JSONDecodeError, ContentRefused):
            self.problems.append(_("Check the entries and save again."))
        return super().submission()

    def save(self, uow: UnitOfWork, plan_key: str, uid: str) -> bool:
        """Save the request and its evidence. Return whether anything changed."""
        if uploads := [file.value.stored for file in self.files if file.value]:
            editing.record_uploads(uow, plan_key, uploads, quota=composition().settings.plan_quota)
        typed = Request(
            part=self.part,
            flagship=self.flagship,
            ministry=" ".join(self.ministry.split()),
            administration=self.administration,
        )
        edit = editing.RequestEdit(
            {name: value for name, value in _changed_fields(self.shown, typed).items() if name in editing.FIELDS},
            _changed_fields(self.shown.facts, self.facts),
            added_evidence=[self._added_evidence(topic) for topic in self.evidence],
            removed_evidence_keys=self.removed_evidence,
            shown_requests={uid: self.shown},
        )
        return bool(editing.edit_requests(uow, plan_key, [uid], edit))

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, editing.RequestChanged):
            self._show_conflict(str(error.facts["field"]), str(error.facts["stored"] or ""))
        elif isinstance(error, FileRefused):
            self.problems.append(describe_file_refusal(error, ""))
        else:
            super().show_refusal(error)

    def _show_conflict(self, key: str, stored: str) -> None:
        """Show a colleague's value, and count it as seen, so that the next save replaces it."""
        if key == "works":
            self.works_error = conflict_message(translated(PROJECT_INPUTS["works"].choices.get(stored, "")))
            self.shown = replace(self.shown, facts=replace(self.shown.facts, works=Works(stored) if stored else None))
        else:
            self.add_error(key, conflict_message(stored))
            self.shown = replace(self.shown, ministry=stored)

    def _added_evidence(self, topic: str) -> Evidence:
        keys = self.evidence[topic]
        evidence = Evidence(topic=topic, note=self.values[keys.note])
        if (file := self.values[keys.file]) is None:
            return evidence
        stored = file.stored
        return replace(
            evidence, file_name=file.name, sha256=stored.sha256, size=stored.size, media_type=stored.media_type
        )


def _changed_fields(old: Any, new: Any) -> dict[str, Any]:
    """Return the new values of the fields in which two dataclasses differ."""
    return {
        field.name: getattr(new, field.name)
        for field in fields(new)
        if getattr(old, field.name) != getattr(new, field.name)
    }


def ministries_in(content: Content) -> list[str]:
    """Return the ministries that are named already, so that people spell them the same way."""
    return sorted({request_of(project.body).ministry for project in content.every(Project)} - {""})
