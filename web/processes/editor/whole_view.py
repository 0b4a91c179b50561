"""Renders the editor's view of the whole process, with the places at which the dialog can add a step."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import IntEnum
from functools import partial
from typing import NamedTuple

from flask import render_template, url_for
from flask_babel import gettext as _
from markupsafe import Markup

from saanphaen.engine import Bundle, ElementKind, Process
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.whole_process import ProcessMap, StageColumn
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.changes.whole_process import map_of_draft
from saanphaen.workflows.processes.parallel_blocks import ParallelBlock, parallel_blocks
from saanphaen.workflows.processes.stages.reading_order import reading_order


class Rank(IntEnum):
    """How likely a place is to be meant. The dialog opens with the last place of the highest rank."""

    POSSIBLE = 0
    AFTER_USUAL_STEP = 1
    BEFORE_DECISION = 2  # counts only if the user has not chosen a stage


class Place(NamedTuple):
    """A place for a new step. `act` is "before" or "after"."""

    act: str
    step: str
    label: str
    rank: Rank


def render_whole_view(read: Reading, draft_id: int, bundles: Sequence[Bundle], file: str) -> Markup:
    """Return the whole process of each process in one diagram of a draft."""
    maps = [map_of_draft(read, bundle.process, bundles) for bundle in bundles if bundle.file == file]
    for draft_map in maps:
        _link_called_steps(read, draft_id, bundles, draft_map)
    places = [(column, list(_places(draft_map.process, column))) for draft_map in maps for column in draft_map.columns]
    return Markup(render_template("processes/_editor_map.html", maps=maps, places=places))  # noqa: S704 (a template)


def _link_called_steps(read: Reading, draft_id: int, bundles: Sequence[Bundle], draft_map: ProcessMap) -> None:
    """Link each step of a called process to where that process is changed: in this draft, or else on its own page."""
    edit_url = partial(url_for, "processes.edit_draft", draft_id=draft_id)
    cards = [card for card in draft_map.cards if card.step.calls and card.state != "removed"]
    urls = {bundle.process.id: edit_url(file=bundle.file) for bundle in bundles}
    for process_id in {card.step.process.id for card in cards} - urls.keys():
        urls[process_id] = url_for("processes.version", definition_id=read.deployments.latest(process_id).id)
    for card in cards:
        card.url = urls[card.step.process.id]


def _places(process: Process, column: StageColumn) -> Iterator[Place]:
    steps = [card.step for card in column.cards if card.state != "removed"]
    usual = {step.own_id for step in steps if not (step.is_conditional or column.is_alongside)}
    decisions = {step.own_id for step in steps if step.is_decided_by_leader and not step.calls} & usual
    blocks = parallel_blocks(process).values()
    last_steps = {block.join.id: _last_step_of(block, process) for block in blocks if len(block.join.outgoing) <= 1}
    for element_id in dict.fromkeys(step.own_id for step in steps):
        element = process.elements[element_id]
        name = translated(element.name) or _("an unnamed step")
        if element.incoming:
            rank = Rank.BEFORE_DECISION if element_id in decisions else Rank.POSSIBLE
            yield Place("before", element_id, _("before “%(step)s”", step=name), rank)
        if element.kind is not ElementKind.END_EVENT and len(element.outgoing) <= 1:
            rank = Rank.AFTER_USUAL_STEP if element_id in usual else Rank.POSSIBLE
            yield Place("after", element_id, _("after “%(step)s”", step=name), rank)
        for join in (join for join, last_step in last_steps.items() if last_step == element_id):
            label = _("after “%(step)s” and the steps that run beside it", step=name)
            yield Place("after", join, label, Rank.AFTER_USUAL_STEP)


def _last_step_of(block: ParallelBlock, process: Process) -> str:
    """Return the step behind which the list offers the place after a block's join."""
    steps = (process.elements[key] for key in reading_order(process) if key in block.inside)
    return next((step.id for step in reversed(list(steps)) if step.user_task or step.call), "")
