"""Provides the numbers and limits that the chapter editor needs."""

from __future__ import annotations

from itertools import takewhile
from typing import NamedTuple

from flask import url_for

from saanphaen.engine import Task
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.web.plans.writing.images import refusal_text
from saanphaen.web.plans.writing.views import blueprint
from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.reencoding import MAX_BYTES
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.core.richtext.numbering import number_book, with_pending_caption
from saanphaen.workflows.organization.assignees import PART_OF_A_PLAN
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content


class EditorFacts(NamedTuple):
    """The counts of tables, figures and footnotes in earlier chapters, and the image size limit with its message."""

    numbers_before: tuple[int, int, int]
    max_image_bytes: int
    too_large: str


@blueprint.app_template_global()
def editor_facts(content: Content, uid: str) -> EditorFacts:
    """Return the facts for the editor of the chapter `uid`."""
    earlier = takewhile(lambda chapter: chapter.uid != uid, content.every(Section))
    numbers = number_book((chapter.uid, [*map(with_pending_caption, chapter.body.blocks)]) for chapter in earlier)
    counts = len(numbers.tables), len(numbers.figures), sum(map(len, numbers.footnotes.values()))
    return EditorFacts(counts, MAX_BYTES, refusal_text(ImageRefused("The image is too large.", reason="too_large")))


@blueprint.app_template_global()
def submitted_plan_url(task: Task, *, seals: bool) -> str:
    """Return the URL of the plan whose content a task submits, or "".

    The browser stores unsaved text by URL. `seals` is true if the task submits an edition, which makes it read-only.
    """
    key: str | None = None
    if task.process_id == PART_OF_A_PLAN:
        key = text(task.variables, "plan")
    elif seals:
        key = task.business_key
    return url_for("plans.plan", **plan_url_arguments(key)) if key else ""
