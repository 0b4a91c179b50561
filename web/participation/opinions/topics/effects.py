"""The accepted topics with what each has changed, and the page on which that is named."""

from __future__ import annotations

from typing import Final

from flask import flash, redirect, request
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug import Response

from engine import TaskFilter, fold, sought_words
from web.core.composition import Reading, reading, transact
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import Opened, open_to_work
from web.participation.opinions.queue import open_next, task_of
from web.participation.opinions.topics.answers import GROUP
from web.participation.opinions.topics.forms import sent_number, sent_text
from workflows.participation.opinions.answers.effect_status import current_edition
from workflows.participation.opinions.answers.effects import (
    Drafts,
    drop_effect,
    effects_of,
    name_effect,
    without_effect,
)
from workflows.participation.opinions.answers.groups import get_group
from workflows.participation.opinions.answers.lost_effects import explain_losses, losses_in, revision_of
from workflows.participation.opinions.answers.report import index_of, rows_of
from workflows.participation.opinions.listing import as_id
from workflows.participation.opinions.rounds import Round
from workflows.plans.consultation.consultations import TAKEN
from workflows.plans.content.objects.kinds import Project
from workflows.plans.editions.lifecycle import last_edition
from workflows.plans.editions.required_files import PUBLISHING
from workflows.plans.handover.seal_on_send import sent_last
from workflows.plans.models import Effect, OpinionGroup
from workflows.plans.states import FINAL_STATES, EffectKind

_CHOICES: Final = 20


@blueprint.get(f"{ROUND}/effects")
@signed_in
def effects(cycle: str, unit: str, number: int) -> str:
    """List the accepted topics, first those without an effect or without a reason for a lost one."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number, or_ended=True)
        session, round_ = read.session, opened.round
        edition = _edition_to_explain(read, round_)
        lacking = set(_unexplained(read, round_, edition) if edition else without_effect(session, round_))
        ids = sorted(
            (one[0] for one in index_of(session, round_) if one[1] in TAKEN), key=lambda one: one not in lacking
        )
        part = offset_page("page", len(ids))
        rows = rows_of(session, round_, OpinionGroup.id.in_(part.slice(ids)), edition=edition)
        unsent = set(without_effect(session, round_, sent_last(session, round_.document))) if opened.may_work else ()
        rows.sort(key=lambda one: one.id not in lacking)
        return opened.render("effects.html", rows=rows, part=part, lacking=lacking, unsent=unsent, edition=edition)


@blueprint.get(f"{GROUP}/effects")
@signed_in
def effect(cycle: str, unit: str, number: int, group_id: int) -> str:
    """Offer what the draft bears out, the object that a topic is about first; once published, ask about losses."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number, or_ended=True)
        group, drafts = get_group(read.session, opened.round, group_id), Drafts(read.session, opened.round)
        if edition := _edition_to_explain(read, opened.round):
            its = OpinionGroup.id == group.id
            losses = [one for one in losses_in(read.session, opened.round, its, edition=edition) if one.is_editable]
            own = TaskFilter(business_key=opened.round.document.plan_key, actor=current_user.actor)
            return opened.render(
                "published_effect.html",
                tasks=read.tasks.find(own, limit=_CHOICES),
                group=group,
                rows=rows_of(read.session, opened.round, its, edition=edition),
                edition=edition,
                losses=losses,
                revision=revision_of(losses),
            )
        named = effects_of(read.session, opened.round, OpinionGroup.id == group.id)
        words, content = sought_words(request.args.get("q", "")), drafts.new

        def fits(name: str) -> bool:
            return all(word in fold(name) for word in words)

        changed = [one for one in drafts.changed().items() if fits(one[1].name)]
        projects = [
            (one.uid, one.body.name, years)
            for one in (content.every(Project) if content else ())
            if fits(one.body.name) and (years := drafts.changed_budgets(one.uid))
        ]
        return opened.render(
            "effect.html",
            group=group,
            drafts=drafts,
            named=[(one.id, drafts.proof_of(one)) for one in named],
            changed=sorted(changed, key=lambda one: one[0] != group.about)[:_CHOICES],
            projects=sorted(projects, key=lambda one: one[0] != group.about)[:_CHOICES],
            has_more=max(len(changed), len(projects)) > _CHOICES,
            may_name=group.disposition in TAKEN and not opened.round.consultation.published_at,
        )


@blueprint.post(f"{GROUP}/effects")
@signed_in
def change_effects(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Name an effect of a topic, remove one, or explain why one was lost."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number, or_ended=True)
    if "reason" in request.form:
        return _explain(opened, group_id)
    if dropped := sent_number("drop"):
        transact(lambda uow: drop_effect(uow, opened.within(uow), group_id, dropped))
        return redirect(opened.url("effect", group_id=group_id), 303)
    transact(lambda uow: name_effect(uow, opened.within(uow), _sent(group_id)))
    flash(_("The effect is saved."), "done")
    with reading() as read:
        session, round_, task = read.session, opened.round, task_of(read, opened)
        is_publishing = task is not None and (task.process_id, task.element_id) == PUBLISHING
        is_unsent = is_publishing and group_id in without_effect(session, round_, sent_last(session, round_.document))
        if is_unsent or round_.is_final:  # the queue covers neither case, so the list says what is left
            return redirect(opened.url("effects"), 303)
        if lacking := without_effect(session, round_):
            return redirect(opened.url("effect", group_id=lacking[0]), 303)
        return open_next(read, opened)


def _explain(opened: Opened, group_id: int) -> Response:
    with reading() as read:
        edition = _edition_to_explain(read, opened.round) or 0
    reason, revision = sent_text("reason"), sent_text("revision")
    transact(lambda uow: explain_losses(uow, opened.within(uow), group_id, reason, edition=edition, revision=revision))
    flash(_("The reason is saved."), "done")
    with reading() as read:
        left = _unexplained(read, opened.round, edition)
    return redirect(opened.url("effect", group_id=left[0] if left else group_id, edition=edition), 303)


def _edition_to_explain(read: Reading, round_: Round) -> int | None:
    """Return the requested edition, else the current one if it lacks a reason, else the newest; None if unpublished."""
    session, document = read.session, round_.document
    if not round_.consultation.published_at or (newest := last_edition(session, document)) is None:
        return None
    if (asked := as_id(request.values.get("edition", ""))) and asked <= newest.number:
        return asked
    is_settled = document.state in FINAL_STATES
    return current_edition(session, document) if is_settled or _unexplained(read, round_, None) else newest.number


def _unexplained(read: Reading, round_: Round, edition: int | None) -> list[int]:
    return [one.effect.group_id for one in losses_in(read.session, round_, edition=edition) if one.status.needs_reason]


def _sent(group_id: int) -> Effect:
    kind = next((one for one in EffectKind if one in request.form), EffectKind.CHANGED)
    value = request.form.get(kind, "")
    if kind in {EffectKind.BOOK, EffectKind.OBSERVATION}:
        return Effect(group_id=group_id, kind=kind, text=value)
    uid, _blank, year = value.partition(" ")
    return Effect(group_id=group_id, kind=kind, uid=uid, year=as_id(year) if kind is EffectKind.PROJECT else None)
