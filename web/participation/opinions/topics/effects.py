"""The pages that list the accepted topics of a consultation and record their effects.

A topic is a group of opinions, and an effect is the change that it caused in the plan. After the answers are published,
an effect that a later edition lacks is lost, and the drafters must give a reason.
"""

from __future__ import annotations

from typing import Final

from flask import flash, make_response, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug import Response

from saanphaen.engine import TaskFilter, UnitOfWork, fold, sought_words
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Button, Code, QueryOrAction, RecordId
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing
from saanphaen.web.participation.opinions.queue import open_task_of_round, redirect_to_next_step
from saanphaen.web.participation.opinions.topics.answers import GROUP_PATH
from saanphaen.web.participation.opinions.topics.effect_forms import EffectForm, LossForm
from saanphaen.workflows.participation.opinions.answers.effect_status import current_edition
from saanphaen.workflows.participation.opinions.answers.effects import (
    ConsultationDiff,
    add_effect,
    drop_effect,
    effects_of,
    groups_without_effect,
)
from saanphaen.workflows.participation.opinions.answers.groups import get_group
from saanphaen.workflows.participation.opinions.answers.lost_effects import (
    explain_losses,
    list_lost_effects,
    losses_revision,
)
from saanphaen.workflows.participation.opinions.answers.report import answer_row_index, answer_rows
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.editions.lifecycle import last_edition
from saanphaen.workflows.plans.editions.required_files import PUBLISH_ANSWERS_STEP
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import OpinionGroup
from saanphaen.workflows.plans.states import FINAL_STATES

_MAX_CHOICES: Final = 20


class EffectInputs(QueryOrAction):
    """The search among the changes, and the edition whose losses are explained."""

    search_text = Code(name="q")
    edition = RecordId()
    explains_loss = Button(name="reason")


@blueprint.get(f"{ROUND}/effects")
@signed_in
@describe_route(_l("Effects on the plan"), expect.PLAN_DRAFTERS)
def effects(cycle: str, unit: str, number: int) -> str:
    """List the accepted topics, first those without an effect or without a reason for a lost one."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        session = read.session
        round_ = round_page.round
        edition = _edition_to_explain(read, round_)
        incomplete_ids = set(
            _unexplained_group_ids(read, round_, edition) if edition else groups_without_effect(session, round_)
        )
        ids = [
            group_id
            for group_id, disposition, _length in answer_row_index(session, round_)
            if disposition in ACCEPTING_DISPOSITIONS
        ]
        ids.sort(key=lambda group_id: group_id not in incomplete_ids)
        page = offset_page("page", len(ids))
        rows = answer_rows(session, round_, OpinionGroup.id.in_(page.slice(ids)), edition=edition)
        # The topics whose effect is not in the last submitted edition.
        unsubmitted_ids = (
            set(groups_without_effect(session, round_, last_submitted_number(session, round_.document)))
            if round_page.may_edit_round
            else ()
        )
        rows.sort(key=lambda row: row.id not in incomplete_ids)
        return round_page.render(
            "effects.html", rows=rows, part=page, lacking=incomplete_ids, unsent=unsubmitted_ids, edition=edition
        )


@blueprint.get(f"{GROUP_PATH}/effects")
@signed_in
@describe_route(_l("See or change the effects"), expect.PLAN_DRAFTERS)
def effect(cycle: str, unit: str, number: int, group_id: int) -> str:
    """Offer the draft's changes as effects of a topic, starting with the object that the topic is about.

    After publication, ask for the reasons for any lost effects instead.
    """
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        return _effect_page(read, round_page, group_id, EffectForm())


@blueprint.post(f"{GROUP_PATH}/effects")
@signed_in
@describe_route(_l("Save this effect"), expect.PLAN_DRAFTERS.checked)
def change_effects(cycle: str, unit: str, number: int, group_id: int) -> Response:
    """Add an effect to a topic, remove one, or explain why one was lost."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
    if EffectInputs().explains_loss:
        return _save_loss_reason(round_page, group_id)
    form = EffectForm()
    if dropped := form.drop:
        transact(lambda uow: drop_effect(uow, round_page.round_in(uow), group_id, dropped))
        return redirect(round_page.url("effect", group_id=group_id), 303)
    if not (saved := form.submit(lambda uow: add_effect(uow, round_page.round_in(uow), form.effect(group_id)))):
        with reading() as read:
            return make_response(_effect_page(read, round_page, group_id, form), form.status)
    confirm_outcome(saved.result, _("The effect is saved."))
    with reading() as read:
        session = read.session
        round_ = round_page.round
        task = open_task_of_round(read, round_page)
        is_publishing = task is not None and (task.process_id, task.element_id) == PUBLISH_ANSWERS_STEP
        is_unsent = is_publishing and group_id in groups_without_effect(
            session, round_, last_submitted_number(session, round_.document)
        )
        if is_unsent or round_.is_final:  # the queue covers neither case, so the list says what is left
            return redirect(round_page.url("effects"), 303)
        if incomplete_ids := groups_without_effect(session, round_):
            return redirect(round_page.url("effect", group_id=incomplete_ids[0]), 303)
        return redirect_to_next_step(read, round_page)


def _save_loss_reason(round_page: RoundPage, group_id: int) -> Response:
    with reading() as read:
        edition = _edition_to_explain(read, round_page.round) or 0
    form = LossForm(edition)

    def explain(uow: UnitOfWork) -> None:
        explain_losses(uow, round_page.round_in(uow), group_id, form.reason, edition=edition, revision=form.revision)

    if not form.submit(explain):
        with reading() as read:
            return make_response(_effect_page(read, round_page, group_id, EffectForm(), form), form.status)
    flash(_("The reason is saved."), "done")
    with reading() as read:
        remaining_ids = _unexplained_group_ids(read, round_page.round, edition)
    return redirect(
        round_page.url("effect", group_id=remaining_ids[0] if remaining_ids else group_id, edition=edition), 303
    )


def _edition_to_explain(read: Reading, round_: Round) -> int | None:
    """Return the edition whose losses are to be explained, or None if the round is unpublished.

    The default is the current edition if the plan is final or that edition lacks a reason, or else the newest.
    """
    session = read.session
    document = round_.document
    if not round_.consultation.published_at or (newest := last_edition(session, document)) is None:
        return None
    if (requested := EffectInputs().edition) and requested <= newest.number:
        return requested
    is_settled = document.state in FINAL_STATES
    return (
        current_edition(session, document)
        if is_settled or _unexplained_group_ids(read, round_, None)
        else newest.number
    )


def _unexplained_group_ids(read: Reading, round_: Round, edition: int | None) -> list[int]:
    return [
        loss.effect.group_id
        for loss in list_lost_effects(read.session, round_, edition=edition)
        if loss.status.needs_reason
    ]


def _effect_page(
    read: Reading, round_page: RoundPage, group_id: int, form: EffectForm, loss_form: LossForm | None = None
) -> str:
    group = get_group(read.session, round_page.round, group_id)
    diff = ConsultationDiff(read.session, round_page.round)
    if edition := _edition_to_explain(read, round_page.round):
        is_this_group = OpinionGroup.id == group.id
        losses = [
            loss
            for loss in list_lost_effects(read.session, round_page.round, is_this_group, edition=edition)
            if loss.is_editable
        ]
        task_filter = TaskFilter(business_key=round_page.round.document.plan_key, actor=current_user.actor)
        return round_page.render(
            "published_effect.html",
            tasks=read.tasks.find(task_filter, limit=_MAX_CHOICES),
            group=group,
            rows=answer_rows(read.session, round_page.round, is_this_group, edition=edition),
            edition=edition,
            losses=losses,
            effect_form=form,
            loss_form=loss_form or LossForm(edition, losses[0].status.reason if losses else ""),
            revision=losses_revision(losses),
        )
    recorded_effects = effects_of(read.session, round_page.round, OpinionGroup.id == group.id)
    search_terms = sought_words(EffectInputs().search_text)
    content = diff.new

    def matches_search(name: str) -> bool:
        return all(word in fold(name) for word in search_terms)

    changed = [change for change in diff.changed().items() if matches_search(change[1].name)]
    projects = [
        (project.uid, project.body.name, years)
        for project in (content.every(Project) if content else ())
        if matches_search(project.body.name) and (years := diff.changed_budgets(project.uid))
    ]
    return round_page.render(
        "effect.html",
        group=group,
        drafts=diff,
        effect_form=form,
        search_text=EffectInputs().search_text,
        named=[(recorded.id, diff.proof_of(recorded)) for recorded in recorded_effects],
        changed=sorted(changed, key=lambda change: change[0] != group.about)[:_MAX_CHOICES],
        projects=sorted(projects, key=lambda project: project[0] != group.about)[:_MAX_CHOICES],
        has_more=max(len(changed), len(projects)) > _MAX_CHOICES,
        may_name=group.disposition in ACCEPTING_DISPOSITIONS and not round_page.round.consultation.published_at,
    )
