"""Records the effects of accepted opinions, which are the changes that they caused in the plan.

Opinions are answered in groups. The drafters declare each effect of a group, and a comparison of the editions must
confirm it. An effect is a changed content object, a project's budget, a change in the uploaded plan (`BOOK`) or a
remark for next year's plan (`OBSERVATION`).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, delete, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.opinions.answers.changed_lines import ChangedLine, changed_lines, money_line
from saanphaen.workflows.participation.opinions.answers.groups import get_group
from saanphaen.workflows.participation.opinions.errors import AnswersFinal, EffectsMissing
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS, NEEDS_EFFECT
from saanphaen.workflows.plans.content.diff.comparison import changes_between
from saanphaen.workflows.plans.content.live.resolving import resolve_content
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import last_edition
from saanphaen.workflows.plans.models import Edition, Effect, OpinionGroup, PlanFile
from saanphaen.workflows.plans.states import EditionState, EffectKind, FileRole

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_EFFECT_LENGTH: Final = 1000
_MAX_EFFECTS_PER_GROUP: Final = 20


class EffectRefused(DomainError):
    """Expected an effect that the draft supports, but it does not; amend the draft first, or name another."""

    code = "effect_refused"
    user_message = N_(
        "Choose a changed part of the draft, or write at most 1,000 characters. Only accepted topics can have "
        "effects, up to 20 each."
    )


class EffectOutdated(EffectRefused):
    """Expected a change that is in the draft, but it is not there; amend the draft, or choose another change."""

    code = "effect_outdated"
    user_message = N_("This change is no longer in the draft. Amend the draft, or choose another change.")


@dataclass(frozen=True, slots=True)
class EffectProof:
    """A confirmed effect, with the changed lines that show it."""

    kind: str
    name: str  # the name of the changed object, or the drafters' description
    lines: Sequence[ChangedLine] = ()


class ConsultationDiff:
    """A comparison of the edition under consultation with a later edition. Both are loaded lazily."""

    def __init__(self, session: Session, round_: Round, edition: int | None = None) -> None:
        """Choose the later edition.

        The default is the edition that resulted from the round or, if the round has not ended, the newest edition with
        its working copy.
        """
        consultation = round_.consultation
        last = last_edition(session, round_.document)
        newest = last.number if last else None
        self._session = session
        self._document = round_.document
        self._consulted_edition = consultation.edition_number
        default_edition = (consultation.amended_number or self._consulted_edition) if round_.is_final else newest
        self.edition = edition or default_edition
        self.is_draft_edition = last is not None and last.number == self.edition and last.state == EditionState.DRAFT

    @cached_property
    def old(self) -> Content | None:
        """The content of the consulted edition, if it was written in the application."""
        return find_public_content(self._session, self._document, self._consulted_edition)

    @cached_property
    def new(self) -> Content | None:
        """The content of the later edition."""
        if self.is_draft_edition:
            return resolve_content(self._session, get_working_content(self._session, self._document))
        return find_public_content(self._session, self._document, self.edition)

    @cached_property
    def upload_hashes(self) -> tuple[set[str], set[str]]:
        """The hashes of the uploaded plan and forms, in the consulted edition and in the later edition."""
        files = select(PlanFile.sha256).join(Edition, Edition.id == PlanFile.edition_id)
        files = files.where(
            Edition.document_id == self._document.id, PlanFile.role.in_((FileRole.PLAN, FileRole.FORMS))
        )
        old_hashes, new_hashes = (
            set(self._session.scalars(files.where(Edition.number == number)))
            for number in (self._consulted_edition, self.edition)
        )
        return old_hashes, new_hashes

    @property
    def has_new_upload(self) -> bool:
        """Whether the later edition has an uploaded plan or forms that the consulted edition did not have."""
        old_hashes, new_hashes = self.upload_hashes
        return bool(new_hashes - old_hashes)

    def changed(self) -> dict[str, EffectProof]:
        """Return the objects in which a line differs, by uid."""
        if self.new is None or self.edition == self._consulted_edition:
            return {}
        uids = (change.item.uid for change in changes_between(self.old or Content(self.new.frame, ()), self.new))
        return {uid: proof for uid in uids if (proof := self._proof_of_change(uid))}

    def changed_budgets(self, uid: str) -> dict[int, ChangedLine]:
        """Return a project's budgets that differ from the consulted edition, by year."""
        old_budgets, new_budgets = (
            content.money(uid) if content and uid in content.items else {} for content in (self.old, self.new)
        )
        return {
            year: money_line(year, satang)._replace(was=money_line(year, old_budgets.get(year, 0)).now)
            for year, satang in new_budgets.items()
            if satang and satang != old_budgets.get(year)
        }

    def proof_of(self, effect: Effect) -> EffectProof | None:
        """Return the proof of an effect, or None if the editions do not confirm it."""
        if effect.kind == EffectKind.CHANGED:
            return self._proof_of_change(effect.uid or "")
        if effect.kind == EffectKind.PROJECT:
            return self._proof_of_project(effect.uid or "", effect.year or 0)
        is_confirmed = effect.kind == EffectKind.OBSERVATION or (effect.kind == EffectKind.BOOK and self.has_new_upload)
        return EffectProof(effect.kind, effect.text) if is_confirmed and any(map(str.isalpha, effect.text)) else None

    def _proof_of_change(self, uid: str) -> EffectProof | None:
        names = [
            content.items[uid].body.display_name for content in (self.new, self.old) if content and uid in content.items
        ]
        lines = changed_lines(self.old, self.new, uid) if self.new else []
        return EffectProof(EffectKind.CHANGED, names[0], lines) if lines else None

    def _proof_of_project(self, uid: str, year: int) -> EffectProof | None:
        if self.new is None or uid not in self.new.items or not isinstance(body := self.new.items[uid].body, Project):
            return None
        line = self.changed_budgets(uid).get(year)
        return EffectProof(EffectKind.PROJECT, body.name, [line]) if line else None


def effects_of(session: Session, round_: Round, *conditions: ColumnElement[bool]) -> Sequence[Effect]:
    """Return the effects of a round's groups that meet the conditions."""
    query = select(Effect).join(OpinionGroup).where(OpinionGroup.consultation_id == round_.id, *conditions)
    return session.scalars(query.order_by(Effect.id)).all()


def add_effect(uow: UnitOfWork, round_: Round, effect: Effect) -> bool:
    """Add an effect to its group. Return false if the group has it already.

    Raises:
        NotAuthorized: The actor is not a drafter.
        AnswersFinal: The round is published.
        EffectRefused: The group is not accepted or has too many effects, or the draft does not confirm the effect.
    """
    _lock_unpublished_round(uow, round_)
    session = uow.session
    effect.text = tidy(effect.text or "")
    group = get_group(session, round_, effect.group_id)
    diff = ConsultationDiff(session, round_)
    proof = diff.proof_of(effect)
    existing_keys = {
        (existing.kind, existing.uid, existing.year, existing.text)
        for existing in effects_of(session, round_, OpinionGroup.id == group.id)
    }
    if (effect.kind, effect.uid, effect.year, effect.text) in existing_keys:
        return False
    if proof is None and (effect.uid or (effect.kind == EffectKind.BOOK and not diff.has_new_upload)):
        raise EffectOutdated
    if (
        proof is None
        or group.disposition not in ACCEPTING_DISPOSITIONS
        or len(effect.text) > MAX_EFFECT_LENGTH
        or len(existing_keys) >= _MAX_EFFECTS_PER_GROUP
    ):
        raise EffectRefused(field=effect.kind)
    session.add(effect)
    record_action(uow, round_, "effect_named", count=0, text=proof.name, group_id=group.id)
    session.flush()
    return True


def drop_effect(uow: UnitOfWork, round_: Round, group_id: int, effect_id: int) -> None:
    """Remove an effect from its group, if it still exists. Only drafters may do so, until the round is published."""
    _lock_unpublished_round(uow, round_)
    deletion = delete(Effect).filter_by(id=effect_id, group_id=get_group(uow.session, round_, group_id).id)
    for text in uow.session.scalars(deletion.returning(Effect.text)).all():
        record_action(uow, round_, "effect_dropped", count=0, text=text, group_id=group_id)


def groups_without_effect(session: Session, round_: Round, edition: int | None = None) -> list[int]:
    """Return the IDs of the accepted groups that have no confirmed effect in an edition, by default the newest."""
    diff = ConsultationDiff(session, round_, edition)
    confirmed_ids = {effect.group_id for effect in effects_of(session, round_, NEEDS_EFFECT) if diff.proof_of(effect)}
    query = select(OpinionGroup.id).where(OpinionGroup.consultation_id == round_.id, NEEDS_EFFECT)
    return sorted(set(session.scalars(query)) - confirmed_ids)


def ensure_effects(session: Session, round_: Round, edition: int | None) -> None:
    """Check that every accepted group has a confirmed effect in an edition.

    Raises:
        EffectsMissing: An accepted group has no confirmed effect.
    """
    if group_ids := groups_without_effect(session, round_, edition):
        raise EffectsMissing(round=round_.key, edition=edition, groups=len(group_ids))


def _lock_unpublished_round(uow: UnitOfWork, round_: Round) -> None:
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    if round_.consultation.published_at:
        raise AnswersFinal
