"""What accepted opinions have changed: the drafters name it, and the editions have to bear it out."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, delete, select
from sqlalchemy.orm import Session

from workflows.core.errors import DomainError
from workflows.core.thai import tidy
from workflows.participation.opinions.answers.changed_lines import Line, changed_lines, money_line
from workflows.participation.opinions.answers.groups import get_group
from workflows.participation.opinions.errors import AnswersFinal, EffectsMissing
from workflows.participation.opinions.rounds import Round, check_drafter, lock, note
from workflows.plans.consultation.consultations import NEEDS_EFFECT, TAKEN
from workflows.plans.content.diff.comparison import changes_between
from workflows.plans.content.live.resolving import resolve_content
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.public_editions import find_sealed
from workflows.plans.content.storage.cache import content_of
from workflows.plans.editions.lifecycle import last_edition
from workflows.plans.models import Edition, Effect, OpinionGroup, PlanFile
from workflows.plans.states import EditionState, EffectKind, FileRole

if TYPE_CHECKING:
    from engine import UnitOfWork

LONGEST_TEXT: Final = 1000
_MOST: Final = 20


class EffectRefused(DomainError):
    """Expected an effect that the draft bears out, but it does not; amend the draft first, or name another."""

    code = "effect_refused"


class EffectOutdated(EffectRefused):
    """Expected a change that is in the draft, but it is not there; amend the draft, or choose another change."""

    code = "effect_outdated"


@dataclass(frozen=True, slots=True)
class Proof:
    """An effect as it is shown."""

    kind: str
    name: str  # of its object, or what the drafters have written
    lines: Sequence[Line] = ()


class Drafts:
    """The edition that was heard beside a later one, read only as far as an effect asks."""

    def __init__(self, session: Session, round_: Round, edition: int | None = None) -> None:
        """Without `edition`, that which came out of an ended round, else the newest with its working copy."""
        held, last = round_.consultation, last_edition(session, round_.document)
        newest = last.number if last else None
        self._session, self._document, self._heard = session, round_.document, held.edition_number
        self.edition = edition or ((held.amended_number or self._heard) if round_.is_final else newest)
        self.is_unsent = last is not None and last.number == self.edition and last.state == EditionState.DRAFT

    @cached_property
    def old(self) -> Content | None:
        """What was heard, where that was written in the system."""
        return find_sealed(self._session, self._document, self._heard)

    @cached_property
    def new(self) -> Content | None:
        """What stands now."""
        if self.is_unsent:
            return resolve_content(self._session, content_of(self._session, self._document))
        return find_sealed(self._session, self._document, self.edition)

    @cached_property
    def books(self) -> tuple[set[str], set[str]]:
        """The hashes of the uploaded plan and forms, in the edition heard and in the later one."""
        files = select(PlanFile.sha256).join(Edition, Edition.id == PlanFile.edition_id)
        files = files.where(
            Edition.document_id == self._document.id, PlanFile.role.in_((FileRole.PLAN, FileRole.FORMS))
        )
        was, now = (
            set(self._session.scalars(files.where(Edition.number == one))) for one in (self._heard, self.edition)
        )
        return was, now

    @property
    def has_other_book(self) -> bool:
        """Whether the later edition has an uploaded plan or forms that the one heard had not."""
        was, now = self.books
        return bool(now - was)

    def changed(self) -> dict[str, Proof]:
        """Return the objects in which a line differs, by uid."""
        if self.new is None or self.edition == self._heard:
            return {}
        uids = (one.item.uid for one in changes_between(self.old or Content(self.new.frame, ()), self.new))
        return {uid: proof for uid in uids if (proof := self._of_change(uid))}

    def changed_budgets(self, uid: str) -> dict[int, Line]:
        """Return, by year, the budgets of a project that differ from the edition heard."""
        was, now = (one.money(uid) if one and uid in one.items else {} for one in (self.old, self.new))
        return {
            year: money_line(year, satang)._replace(was=money_line(year, was.get(year, 0)).now)
            for year, satang in now.items()
            if satang and satang != was.get(year)
        }

    def proof_of(self, effect: Effect) -> Proof | None:
        """Return what shows an effect; None where these editions do not bear it out."""
        if effect.kind == EffectKind.CHANGED:
            return self._of_change(effect.uid or "")
        if effect.kind == EffectKind.PROJECT:
            return self._of_project(effect.uid or "", effect.year or 0)
        holds = effect.kind == EffectKind.OBSERVATION or (effect.kind == EffectKind.BOOK and self.has_other_book)
        return Proof(effect.kind, effect.text) if holds and any(map(str.isalpha, effect.text)) else None

    def _of_change(self, uid: str) -> Proof | None:
        names = [one.items[uid].body.called for one in (self.new, self.old) if one and uid in one.items]
        lines = changed_lines(self.old, self.new, uid) if self.new else []
        return Proof(EffectKind.CHANGED, names[0], lines) if lines else None

    def _of_project(self, uid: str, year: int) -> Proof | None:
        if self.new is None or uid not in self.new.items or not isinstance(body := self.new.items[uid].body, Project):
            return None
        line = self.changed_budgets(uid).get(year)
        return Proof(EffectKind.PROJECT, body.name, [line]) if line else None


def effects_of(session: Session, round_: Round, *which: ColumnElement[bool]) -> Sequence[Effect]:
    """Return the effects that are named for some groups of a round."""
    wanted = select(Effect).join(OpinionGroup).where(OpinionGroup.consultation_id == round_.id, *which)
    return session.scalars(wanted.order_by(Effect.id)).all()


def name_effect(uow: UnitOfWork, round_: Round, effect: Effect) -> None:
    """Add an effect to its group; the same twice is one.

    Raises:
        NotAuthorized: The actor is no drafter.
        AnswersFinal: The round is published.
        EffectRefused: The group is not accepted or has too many, or the draft does not bear it out.
    """
    _begin(uow, round_)
    session, effect.text = uow.session, tidy(effect.text or "")
    group, drafts = get_group(session, round_, effect.group_id), Drafts(session, round_)
    proof = drafts.proof_of(effect)
    known = {
        (one.kind, one.uid, one.year, one.text) for one in effects_of(session, round_, OpinionGroup.id == group.id)
    }
    if (effect.kind, effect.uid, effect.year, effect.text) in known:
        return
    if proof is None and (effect.uid or (effect.kind == EffectKind.BOOK and not drafts.has_other_book)):
        raise EffectOutdated
    if proof is None or group.disposition not in TAKEN or len(effect.text) > LONGEST_TEXT or len(known) >= _MOST:
        raise EffectRefused(field=effect.kind)
    session.add(effect)
    note(uow, round_, "effect_named", count=0, text=proof.name, group_id=group.id)
    session.flush()


def drop_effect(uow: UnitOfWork, round_: Round, group_id: int, effect_id: int) -> None:
    """Take an effect from its group, if it is still there; who may, and until when, is as for naming one."""
    _begin(uow, round_)
    its = delete(Effect).filter_by(id=effect_id, group_id=get_group(uow.session, round_, group_id).id)
    for text in uow.session.scalars(its.returning(Effect.text)).all():
        note(uow, round_, "effect_dropped", count=0, text=text, group_id=group_id)


def without_effect(session: Session, round_: Round, edition: int | None = None) -> list[int]:
    """Return the accepted groups of which an edition, else the newest, bears out no effect."""
    drafts = Drafts(session, round_, edition)
    shown = {one.group_id for one in effects_of(session, round_, NEEDS_EFFECT) if drafts.proof_of(one)}
    wanted = select(OpinionGroup.id).where(OpinionGroup.consultation_id == round_.id, NEEDS_EFFECT)
    return sorted(set(session.scalars(wanted)) - shown)


def ensure_effects(session: Session, round_: Round, edition: int | None) -> None:
    """See that all that is accepted has an effect to show in an edition.

    Raises:
        EffectsMissing: A group has none.
    """
    if lacking := without_effect(session, round_, edition):
        raise EffectsMissing(round=round_.key, edition=edition, groups=len(lacking))


def _begin(uow: UnitOfWork, round_: Round) -> None:
    check_drafter(uow, round_)
    lock(uow.session, round_)
    if round_.consultation.published_at:
        raise AnswersFinal
