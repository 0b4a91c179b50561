"""Reads what a task's form sends: the answers that its diagram asks for, and the page's hidden inputs."""

from __future__ import annotations

from typing import Final

from flask import request
from werkzeug.datastructures import FileStorage

from saanphaen.web.core.forms.confirm_questions import GO_BACK
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query
from saanphaen.workflows.plans.handover.omitted_files import OMISSION_REASON

_MAX_VERSION_DIGITS: Final = 9


class TaskSubmission(Action):
    """A submitted or autosaved task form."""

    # The task page sends this. A program that omits it is not asked to confirm a signature or a publication.
    is_from_page = Button(name="check_answers")
    goes_back = Button(name=GO_BACK)
    is_from_reason_page = Button(name="reason_asked")
    # A returned form is sent from its summary, from the page that changes one field, or from the whole form.
    is_from_summary = Button(name="from_summary")
    changed_field = Parameter(int)
    is_from_whole_form = Button(name="from_whole_form")
    attaches = Button(name="attach_file")  # The user only saves the chosen files with the draft.
    has_omission_reason = Button(name=f"v:{OMISSION_REASON}")
    shown = Code()  # identifies the plan editions that the page displayed
    once = Code(limit=64)  # the idempotency token
    draft_base = Parameter(str)  # the base for merging with autosaved answers
    # "mine" or "theirs" resolves a conflict, "take" adopts a colleague's answers, and "ask" asks whether an earlier
    # submission arrived.
    draft_keep = Parameter(str)

    @property
    def draft_version(self) -> int:
        """The version of the draft that the page last saw."""
        text = self.sent_values().get("draft_version", "")
        return int(text) if text.isdecimal() and len(text) <= _MAX_VERSION_DIGITS else 0

    @property
    def files(self) -> dict[str, FileStorage]:
        """The files that were chosen in upload fields, by input name."""
        return {name: file for name, file in request.files.items() if file.filename and name.startswith("v:")}

    @property
    def answers(self) -> dict[str, list[str]]:
        """All inputs, from which the task's form picks its own."""
        return self.sent_values().to_dict(flat=False)


class TaskPreviewQuery(TaskSubmission, Query):
    """The answers so far, which the page's script sends in a URL."""
