"""What a plan has reached, as lines for the chapter "results so far" of the plan that follows it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from decimal import Decimal
from typing import Final

from workflows.content.chapters import results_title
from workflows.content.kinds import Indicator, Project, Section
from workflows.content.tree import Content, Item
from workflows.content.values import Block, BlockKind, Run, Stage
from workflows.content.working_copy import WorkingCopy, uid_of
from workflows.thai import BUDDHIST_ERA

_MONEY: Final[Mapping[Stage, str]] = {Stage.ALLOTTED: "ได้รับจัดสรร", Stage.SPENT: "เบิกจ่าย"}


def add_results(copy: WorkingCopy, old: Content) -> None:
    """Write them below what that chapter says; a plan without it gets it, unless nothing was measured."""
    lines = [*_of_indicators(old), *_of_projects(old)]
    if not lines:
        return
    years = f"พ.ศ. {old.frame.first_year + BUDDHIST_ERA}–{old.frame.last_year + BUDDHIST_ERA}"
    said = [(BlockKind.HEADING, f"ผลการดำเนินงานตามแผน {years}"), *((BlockKind.BULLET, one) for one in lines)]
    blocks = tuple(
        Block(id=uid_of(old.frame.plan, place), kind=kind, runs=(Run(text=text),))
        for place, (kind, text) in enumerate(said)
    )
    title = results_title(copy.frame)
    chapter = next((one for one in old.every(Section) if title in one.body.name), None)
    if chapter is None:
        copy.add(Item(uid=uid_of(copy.frame.plan, title), body=Section(name=title, blocks=blocks), unseen=True))
    else:
        body = replace(chapter.body, blocks=(*chapter.body.blocks, *blocks), answers=())
        copy.change(chapter.uid, body, seen=False)


def _of_indicators(old: Content) -> Iterator[str]:
    for body in (one.body for one in old.every(Indicator) if one.parent is not None):
        measured = [
            f"พ.ศ. {one.year + BUDDHIST_ERA} ผล {_figure(one.actual)}"
            + ("" if one.target is None else f" (เป้าหมาย {_figure(one.target)})")
            for one in body.values
            if one.actual is not None and one.year in old.frame.years
        ]
        if measured:
            yield f"{body.called}{f' ({body.unit})' if body.unit else ''}: {', '.join(measured)}"


def _of_projects(old: Content) -> Iterator[str]:
    sums = {word: sum(old.money(stage=stage).values()) for stage, word in _MONEY.items()}
    if any(sums.values()):
        sums = {"ขอรับการสนับสนุน": sum(old.money().values()), **sums}
        told = (f"{word} {_figure(Decimal(satang) / 100)} บาท" for word, satang in sums.items() if satang)
        yield f"{len(old.every(Project))} โครงการ {' '.join(told)}"


def _figure(value: Decimal) -> str:
    return f"{value.normalize() + 0:,f}"
