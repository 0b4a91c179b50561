"""Checks whether a later edition still contains a change that a published answer promised.

Such a change is called an effect. Three editions are compared: the one that people were consulted on, the one with
which the answers were published (the promise), and the one being checked. A book is a plan that was uploaded as a file.
Pages, files and the check before submission all use `status_of`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cached_property
from typing import Final

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.participation.opinions.answers.changed_lines import (
    ChangedLine,
    diff_lines,
    lost_lines,
    money_line,
    public_lines_of,
)
from saanphaen.workflows.participation.opinions.answers.effects import ConsultationDiff
from saanphaen.workflows.participation.opinions.models import LossReason
from saanphaen.workflows.participation.opinions.public_queries import sealed_hash
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.live.withdrawals import measures_in
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.publication.editions import approved_edition
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import Document, Effect, Observation, OpinionGroup
from saanphaen.workflows.plans.states import EffectKind, RemarkState


class EffectState(StrEnum):
    """The state of a promised change in a particular edition."""

    # The edition still contains the change.
    STANDS = "stands"
    REVERTED = "reverted"  # The object reads as it did in the consultation.
    ALTERED = "altered"  # The change was partly reverted, or changed again.
    # The object is no longer in the plan.
    GONE = "gone"
    REINSTATED = "reinstated"  # A removed object is back.
    UNCHANGED = "unchanged"  # The project had the same budget in the consultation.
    PRESENT = "present"  # The object is as promised, but the consultation had only an upload to compare with.
    SAME_BOOK = "same_book"  # The cited upload is still there. Its text is not checked.
    OTHER_BOOK = "other_book"  # The editions cannot be compared.
    # The change was deferred to next year's plan, which has not dealt with it yet.
    AWAITED = "awaited"
    # A later plan has responded to the deferred change.
    ANSWERED = "answered"


_LOST: Final = frozenset({EffectState.REVERTED, EffectState.ALTERED, EffectState.GONE, EffectState.REINSTATED})
_Comparison = tuple[EffectState, Sequence[ChangedLine]]
# Frozen editions never change, and three large ones do not fit in the content cache. The weight is roughly in bytes.
_comparison_cache: Final = Cache[tuple[object, ...], _Comparison](
    4_000_000, weigh=lambda comparison: 500 + 2 * len(str(comparison[1]))
)


@dataclass(frozen=True, slots=True)
class EffectStatus:
    """The status of an effect in one edition."""

    state: EffectState
    edition: int
    is_approved: bool
    lines: Sequence[ChangedLine] = ()  # `was` is what the answer promised, `now` what the edition says.
    loss_hash: str = ""  # A hash that identifies how the effect was lost. It is empty unless the effect is lost.
    reason: str = ""

    @property
    def needs_reason(self) -> bool:
        """Whether the effect is lost and no reason has been recorded."""
        return bool(self.loss_hash) and not self.reason


def current_edition(session: Session, document: Document) -> int | None:
    """Return the edition that public pages report on: the approved one, or else the one submitted last."""
    return approved_edition(session, document) or last_submitted_number(session, document)


class EffectCheck:
    """Compares the edition with which a round was published with another one, by default the current edition."""

    def __init__(self, session: Session, round_: Round, edition: int | None = None) -> None:
        self._session = session
        self._round = round_
        self.edition = edition or current_edition(session, round_.document) or 0
        self._is_approved = self.edition == approved_edition(session, round_.document)
        self._published = ConsultationDiff(session, round_)
        self._checked = ConsultationDiff(session, round_, self.edition)

    def status_of(self, effect: Effect) -> EffectStatus | None:
        """Return the status of a published effect, or None while there is nothing to add to the published answer."""
        state, lines = self._compare(effect)
        status = EffectStatus(state, self.edition, self._is_approved, lines)
        if state in _LOST:
            loss = hashlib.sha256(orjson.dumps([state, [line.now for line in lines]])).hexdigest()
            return replace(status, loss_hash=loss, reason=self._reasons.get((effect.id, loss), ""))
        is_newer = self.edition != self._published.edition and effect.kind != EffectKind.OBSERVATION
        return (
            status if self._is_approved or is_newer or state in {EffectState.UNCHANGED, EffectState.PRESENT} else None
        )

    @cached_property
    def _reasons(self) -> dict[tuple[int, str], str]:
        query = select(LossReason).join(Effect).join(OpinionGroup).filter_by(consultation_id=self._round.id)
        return {(reason.effect_id, reason.loss): reason.text for reason in self._session.scalars(query)}

    @cached_property
    def _answered_effect_ids(self) -> set[int]:
        query = select(Effect.id).join(OpinionGroup).filter_by(consultation_id=self._round.id)
        query = query.join(Observation, Observation.id == Effect.observation_id)
        return set(self._session.scalars(query.where(Observation.state == RemarkState.CLOSED)))

    @cached_property
    def _hashes(self) -> tuple[str | None, ...]:
        """The content hashes of the consulted, the published and the checked edition."""
        numbers = (self._round.consultation.edition_number, self._published.edition, self.edition)
        hashes = {number: sealed_hash(self._session, self._round.document, number) for number in set(numbers)}
        return tuple(hashes[number] for number in numbers)

    @cached_property
    def _contents(self) -> tuple[Content | None, Content, Content] | None:
        """The contents of the consulted, the published and the checked edition, or None if they cannot be compared."""
        try:
            consulted = self._published.old
            promised = self._published.new
            checked = self._checked.new
        except SealBroken:  # A damaged edition proves nothing. The integrity checks report the damage.
            return None
        return None if promised is None or checked is None else (consulted, promised, checked)

    def _compare(self, effect: Effect) -> _Comparison:
        if effect.kind == EffectKind.OBSERVATION:
            return EffectState.ANSWERED if effect.id in self._answered_effect_ids else EffectState.AWAITED, ()
        if effect.kind == EffectKind.BOOK:
            return self._compare_books(), ()
        state, lines = self._compare_contents(effect)
        return EffectState.PRESENT if state is EffectState.STANDS and self._hashes[0] is None else state, lines

    def _compare_contents(self, effect: Effect) -> _Comparison:
        if effect.kind == EffectKind.CHANGED and self.edition == self._published.edition:
            return EffectState.STANDS, ()
        key = (self._hashes, effect.kind, effect.uid, effect.year)
        if cached := _comparison_cache.get(key):
            return cached
        if self._contents is None:
            is_consulted_edition = self.edition == self._round.consultation.edition_number != self._published.edition
            return EffectState.REVERTED if is_consulted_edition else EffectState.OTHER_BOOK, ()
        comparison = _compare_object(effect, *self._contents)
        uid = effect.uid or ""
        # Cache only what cannot change: a draft can be edited, and published statistics can be withdrawn.
        may_be_withdrawn = measures_in(
            content.items[uid] for content in self._contents if content and uid in content.items
        )
        if not self._checked.is_draft_edition and not may_be_withdrawn:
            _comparison_cache.put(key, comparison)
        return comparison

    def _compare_books(self) -> EffectState:
        """Compare uploaded books by their hashes. Going back to the consulted file is a loss, but a new file is not."""
        consulted, promised = self._published.upload_hashes
        checked = self._checked.upload_hashes[1]
        if promised - consulted <= checked:
            return EffectState.SAME_BOOK
        replaced = consulted - promised
        is_reverted = checked == consulted or (bool(replaced) and replaced <= checked)
        return EffectState.REVERTED if is_reverted else EffectState.OTHER_BOOK


def _compare_object(effect: Effect, consulted: Content | None, promised: Content, checked: Content) -> _Comparison:
    """Return whether a promised change to one object still stands, and the lines that were lost.

    It is lost if it was reverted or altered, if the object was removed, or if a removed object has returned. For a
    project's budget, only the promised year counts.
    """
    uid = effect.uid or ""
    checked_uid = _find_counterpart(uid, consulted, promised, checked)
    if uid not in promised.items:
        return EffectState.REINSTATED if checked_uid else EffectState.STANDS, ()
    if checked_uid is None:
        return EffectState.GONE, ()
    before = public_lines_of(consulted, uid)
    after = public_lines_of(promised, uid)
    current = public_lines_of(checked, checked_uid)
    if effect.kind == EffectKind.PROJECT:
        label = money_line(effect.year or 0, 0).label
        before, after, current = ({label: lines.get(label, [])} for lines in (before, after, current))
        lost = diff_lines(after, current)
    else:
        lost = lost_lines(before, after, current)
    if not diff_lines(before, current):
        undone = diff_lines(after, current)
        return EffectState.REVERTED if undone else EffectState.UNCHANGED, undone
    return EffectState.ALTERED if lost else EffectState.STANDS, lost


def _find_counterpart(uid: str, consulted: Content | None, promised: Content, checked: Content) -> str | None:
    """Find an object in the checked edition, also if it was deleted and entered again under the same name."""
    if uid in checked.items:
        return uid
    bodies = (content.items[uid].body for content in (promised, consulted) if content and uid in content.items)
    names = {(body.kind, canonical(body.display_name)) for body in bodies if body.display_name}
    added = (content_object for content_object in checked.items.values() if content_object.uid not in promised.items)
    return next(
        (
            content_object.uid
            for content_object in added
            if (content_object.body.kind, canonical(content_object.body.display_name)) in names
        ),
        None,
    )
