"""Provides the numbers and limits that the chapter editor needs."""

from __future__ import annotations

from itertools import takewhile
from typing import NamedTuple

from web.writing.images import refusal_text
from web.writing.views import blueprint
from workflows.content.kinds import Section
from workflows.content.tree import Content
from workflows.files.errors import ImageRefused
from workflows.files.reencoding import MAX_BYTES
from workflows.richtext.numbering import number_book


class EditorFacts(NamedTuple):
    """The counts of tables, figures and footnotes in earlier chapters, and the image size limit with its message."""

    numbers_before: tuple[int, int, int]
    max_image_bytes: int
    too_large: str


@blueprint.app_template_global()
def editor_facts(content: Content, uid: str) -> EditorFacts:
    """Return the facts for the editor of the chapter `uid`."""
    earlier = takewhile(lambda one: one.uid != uid, content.every(Section))
    numbers = number_book((one.uid, one.body.blocks) for one in earlier)
    counts = len(numbers.tables), len(numbers.figures), sum(map(len, numbers.footnotes.values()))
    return EditorFacts(counts, MAX_BYTES, refusal_text(ImageRefused("The image is too large.", reason="too_large")))
