"""Prepares the comments on a draft's steps, and their forms, for the pages that show them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from saanphaen.engine import Draft
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.record_forms import Form
from saanphaen.web.processes.drafts.forms import CommentForm, ReplyForm
from saanphaen.web.processes.text.diagrams import steps_by_file
from saanphaen.workflows.processes.drafts.comments import comments_of, why_not_comment
from saanphaen.workflows.processes.drafts.models import DraftComment


@dataclass(frozen=True, slots=True)
class DraftComments:
    """The comments of a draft, those without an answer first, and the steps to which one can be pinned."""

    draft: Draft
    rows: Sequence[DraftComment]
    steps: Mapping[str, tuple[str, str]]  # The diagram file and the name of each step, by step ID.
    # The names of the people who commented or answered, by person ID.
    people: Mapping[str, str]
    chosen_step: str = ""
    refused: Form | None = None

    def reply_form(self, comment_id: int) -> Form:
        """Return the form that answers a comment."""
        if self.refused is not None and self.refused.instance == str(comment_id):
            return self.refused
        return ReplyForm(instance=comment_id)

    def new_form(self) -> CommentForm:
        """Return the form for a new comment. It takes the text of an answer that came too late."""
        if isinstance(self.refused, CommentForm):
            return self.refused
        form = CommentForm({"step": self.chosen_step}, instance="comment")
        form.change("step", choices={step: name for step, (_file, name) in self.steps.items()})
        answerable = {str(row.id) for row in self.rows if self.is_open and row.answered_at is None}
        if self.refused is not None and self.refused.instance not in answerable:
            form.initial["text"] = self.refused.control("text").value()
        return form

    @property
    def unanswered(self) -> int:
        """The number of comments that have no answer yet."""
        return sum(row.answered_at is None for row in self.rows)

    @property
    def is_open(self) -> bool:
        """Whether the draft still accepts comments and answers."""
        return why_not_comment(self.draft) is None


def load_draft_comments(read: Reading, draft_id: int) -> DraftComments:
    """Return the comments of a draft."""
    rows = sorted(comments_of(read, draft_id), key=lambda row: row.answered_at is not None)
    people = directory().names_of(
        read.session, {person_id for row in rows for person_id in (row.asked_by, row.answered_by) if person_id}
    )
    return DraftComments(read.drafts.get(draft_id), rows, steps_by_file(read.drafts.files(draft_id)), people)
