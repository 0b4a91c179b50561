"""Brings the previous plan's results and lessons into a draft. The evaluation package supplies both through a hook."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final, NamedTuple, TypeAlias

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.content.baselines.commands import LatestValue
from saanphaen.workflows.plans.content.new_plan.dated_tables import read_applicable_rows
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Block, BlockKind, Run
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, derive_uid, edit_working_copy, new_uid
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

ResultParagraph: TypeAlias = tuple[BlockKind, str]


class ResultSource(NamedTuple):
    """The functions that read evaluations."""

    # The first paragraph is a heading that names the period.
    lines: Callable[[Session, Document, dt.date], Sequence[ResultParagraph]]
    open_lessons: Callable[[Session, str], int]
    # the previous plan's funded one-off projects
    funded_one_offs: Callable[[Session, Document, dt.date], set[str]]
    # the given plan's latest indicator values
    latest_actuals: Callable[[Session, Document], dict[str, LatestValue]]


RESULT_SOURCE: Final = Hook[ResultSource]("result source")


def open_lessons(session: Session, plan_key: str) -> int:
    """Count the lessons that a plan has not answered."""
    source = RESULT_SOURCE.find()
    return source.open_lessons(session, plan_key) if source else 0


def results_title(frame: PlanFrame) -> str:
    """Return the title of the chapter that holds the results so far."""
    return read_applicable_rows("chapters.csv", frame, level=frame.level, holds="results")[0]["title"]


def results_chapter(content: Content) -> Item[Section] | None:
    """Return the chapter that holds the results so far, if the plan has it."""
    title = results_title(content.frame)
    return next((chapter for chapter in content.every(Section) if title in chapter.body.name), None)


def refresh_results(uow: UnitOfWork, plan_key: str) -> str | None:
    """Run `add_results` on a plan that the actor may write."""
    with edit_working_copy(uow, plan_key) as copy:
        return add_results(uow, copy)


def add_results(uow: UnitOfWork, copy: WorkingCopy) -> str | None:
    """Write the previous results into their chapter, replacing earlier paragraphs about the same period.

    Return the chapter's uid, or None if there are no results.
    """
    source = RESULT_SOURCE.find()
    paragraphs = source.lines(uow.session, copy.document, day_of(uow.now)) if source else ()
    if not paragraphs:
        return None
    # Block IDs share a prefix that is derived from the heading, so that a later call can find and replace them.
    prefix = derive_uid(paragraphs[0][1])[:-6]
    blocks = tuple(
        Block(id=f"{prefix}{index:06x}", kind=kind, runs=(Run(text=text),))
        for index, (kind, text) in enumerate(paragraphs)
    )
    if (chapter := results_chapter(copy.content())) is None:
        title = results_title(copy.frame)
        chapter = Item(uid=new_uid(), body=Section(name=title, blocks=blocks), unseen=True)
        copy.add(chapter)
    else:
        old_blocks = chapter.body.blocks
        start = next((index for index, block in enumerate(old_blocks) if block.id.startswith(prefix)), len(old_blocks))
        rest = (block for block in old_blocks[start:] if not block.id.startswith(prefix))
        copy.change(chapter.uid, replace(chapter.body, blocks=(*old_blocks[:start], *blocks, *rest)), reviewed=False)
    return chapter.uid
