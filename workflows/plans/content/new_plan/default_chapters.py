"""Adds a new plan's standard chapters, which `chapters.csv` lists by fiscal year and level."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from saanphaen.workflows.plans.content.errors import ContentBegun
from saanphaen.workflows.plans.content.new_plan.dated_tables import read_applicable_rows
from saanphaen.workflows.plans.content.new_plan.previous_results import add_results
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, derive_uid, edit_working_copy

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def chapters_for(frame: PlanFrame) -> dict[str, str]:
    """Return the chapter titles, by number, that apply in a plan's fiscal year, or else the earliest ones."""
    return {row["number"]: row["title"] for row in read_applicable_rows("chapters.csv", frame, level=frame.level)}


def numbered_chapters(content: Content) -> Iterator[tuple[str, Item[Section]]]:
    """Yield the chapters of a plan in their order, each with its number."""
    numbers: dict[str | None, str] = {None: ""}
    counts: dict[str | None, int] = {}
    for chapter in content.every(Section):
        counts[chapter.parent] = counts.get(chapter.parent, 0) + 1
        numbers[chapter.uid] = f"{numbers[chapter.parent]}.{counts[chapter.parent]}".removeprefix(".")
        yield numbers[chapter.uid], chapter


def begin_with_chapters(uow: UnitOfWork, plan_key: str) -> int:
    """Add the standard chapters of a plan's year, marked as not reviewed, and return how many there are.

    Raises:
        ContentBegun: The plan has chapters already.
    """
    with edit_working_copy(uow, plan_key) as copy:
        if copy.content().every(Section):
            raise ContentBegun(plan=plan_key)
        count = add_chapters(copy)
        add_results(uow, copy)
    return count


def add_chapters(copy: WorkingCopy) -> int:
    """Add the standard chapters as not reviewed, and return their number."""
    uids: dict[str, str] = {}
    for number, title in chapters_for(copy.frame).items():
        uids[number] = derive_uid(copy.document.plan_key, number)
        parent_uid = uids.get(number.rpartition(".")[0])
        copy.add(Item(uid=uids[number], body=Section(name=title), parent=parent_uid, unseen=True))
    return len(uids)
