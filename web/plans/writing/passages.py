"""Places a chapter's open comments after the paragraph, table or figure that they concern."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy import select

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.display.richtext import BlockView, TextRunView
from saanphaen.workflows.plans.content.editing.presence import CommentPreview
from saanphaen.workflows.plans.content.models import ContentComment


class Passage(NamedTuple):
    """Consecutive blocks, and the comments on the last of them."""

    views: list[BlockView]
    comments: list[CommentPreview]


def commented_passages(views: Sequence[BlockView], comments: Sequence[CommentPreview]) -> list[Passage]:
    """Split a chapter after each block that has comments, and mark the words that they quote.

    The first passage has no blocks. It holds the comments on the whole chapter and those whose words are gone.
    """
    block_ids = _anchored_blocks(comments)
    unplaced = list(comments)
    passages = [Passage([], unplaced), Passage([], [])]
    for view in views:
        runs = view.runs
        text = "".join(run.text for run in runs)
        for comment in tuple(unplaced):
            if comment.id in block_ids:
                if block_ids[comment.id] != view.block.id:
                    continue
            elif comment.quote and (start := text.find(comment.quote.removesuffix("…"))) >= 0:
                runs = tuple(_mark(runs, start, start + len(comment.quote)))
            else:
                continue
            unplaced.remove(comment)
            passages[-1].comments.append(comment)
        passages[-1].views.append(replace(view, runs=runs))
        if passages[-1].comments:
            passages.append(Passage([], []))
    return passages


def _anchored_blocks(comments: Sequence[CommentPreview]) -> dict[int, str]:
    """Return the ID of the table or figure for each comment that refers to one."""
    if not comments:
        return {}
    ids = [comment.id for comment in comments]
    with current_or_new_reading() as read:
        rows = read.session.execute(select(ContentComment.id, ContentComment.anchor).where(ContentComment.id.in_(ids)))
        return {comment_id: anchor.partition("/")[0] for comment_id, anchor in rows if anchor}


def _mark(runs: Sequence[TextRunView], start: int, end: int) -> Iterator[TextRunView]:
    """Highlight a range of characters, which may span several runs."""
    offset = 0
    for run in runs:
        first = max(start - offset, 0)
        last = max(end - offset, 0)
        offset += len(run.text)
        if run.footnote or not run.text[first:last]:
            yield run
            continue
        pieces = (
            run._replace(text=run.text[:first]),
            run._replace(text=run.text[first:last], tags=(*run.tags, "mark")),
            run._replace(text=run.text[last:]),
        )
        yield from (piece for piece in pieces if piece.text)
