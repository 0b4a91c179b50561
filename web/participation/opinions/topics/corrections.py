"""The pages on which a planner corrects a published answer, or moves an opinion to the right topic."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import flash, redirect
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Choice, EditForm, Form, LongText, Text
from saanphaen.web.core.text.labels import DISPOSITIONS
from saanphaen.web.participation.opinions.blueprint import blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing
from saanphaen.web.participation.opinions.topics.answers import GROUP_PATH, ask_about_phones
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.answers.effects import MAX_EFFECT_LENGTH, ConsultationDiff
from saanphaen.workflows.participation.opinions.answers.groups import MAX_NAME_LENGTH, GroupAnswer, get_group
from saanphaen.workflows.participation.opinions.process import corrections
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import Disposition, EffectKind

_NEW_TOPIC: Final = "new"
_MAX_TOPICS: Final = 5000
_IS_OLD_TOPIC: Final = f'into != "{_NEW_TOPIC}"'
_IS_NOT_ACCEPTED: Final = 'disposition != "accepted" and disposition != "partly"'
_HIDDEN_IF: Final = {
    "passed_to": 'disposition != "passed_on"',
    "effect": _IS_NOT_ACCEPTED,
    "effect_text": f'({_IS_NOT_ACCEPTED}) or (effect != "book" and effect != "observation")',
}
"""The FEEL condition under which each dependent field of an answer is hidden."""


def _add_answer_fields(form: Form, effects: Mapping[str, str], *, hidden_if: str = "") -> None:
    """Add the fields of an answer. Without `effects` to choose from, the form asks for none."""

    def hide(key: str) -> str:
        conditions = " or ".join(f"({condition})" for condition in (hidden_if, _HIDDEN_IF.get(key)) if condition)
        return conditions and f"={conditions}"

    form.add("disposition", Choice(_l("Our answer"), DISPOSITIONS, radio=True, hide=hide("disposition")))
    form.add("passed_to", Text(_l("Office to refer it to"), limit=MAX_NAME_LENGTH, hide=hide("passed_to")))
    hint = _l("The topic's name and this reason become public. Write plainly, without names or numbers of persons.")
    form.add("reason", LongText(_l("Reason"), limit=MAX_REASON_LENGTH, hint=hint, hide=hide("reason")))
    if effects:
        form.add("effect", Choice(_l("Effect on the plan"), effects, stored=False, hide=hide("effect")))
        description = _l("Description of the effect, for the public")
        form.add(
            "effect_text",
            LongText(description, limit=MAX_EFFECT_LENGTH, height=2, stored=False, hide=hide("effect_text")),
        )


def _typed_answer(form: Form) -> corrections.CorrectedAnswer:
    disposition, reason, passed_to, effect, effect_text = (
        form.values.get(key) or "" for key in ("disposition", "reason", "passed_to", "effect", "effect_text")
    )
    return corrections.CorrectedAnswer(GroupAnswer(Disposition(disposition), reason, passed_to), effect, effect_text)


def _possible_effects(read: Reading, round_page: RoundPage) -> dict[str, str]:
    diff = ConsultationDiff(read.session, round_page.round)
    effects = {uid: proof.name for uid, proof in diff.changed().items()}
    if diff.has_new_upload:
        effects[EffectKind.BOOK.value] = _("A change in the uploaded plan book")
    return effects | {EffectKind.OBSERVATION.value: _("A promise for next year's plan")}


class AnswerCorrectionForm(EditForm[OpinionGroup]):
    """The right answer to a published topic."""

    merges = False

    def __init__(self, read: Reading, round_page: RoundPage, group: OpinionGroup) -> None:
        super().__init__(group)
        self.opened = round_page
        has_effect = corrections.has_published_effect(read, round_page.round, group.id)
        _add_answer_fields(self, {} if has_effect else _possible_effects(read, round_page))

    @override
    def values_of(self, group: OpinionGroup, /) -> Mapping[str, object]:
        return {"disposition": group.disposition, "passed_to": group.passed_to, "reason": group.reason}

    @override
    def lock(self, uow: UnitOfWork) -> OpinionGroup:
        return corrections.lock_published_topic(uow, self.opened.round_in(uow), self.record.id)


class RightTopicForm(Form):
    """The topic to which an opinion belongs, which may be a new one with its own answer."""

    into = Choice[str](_l("Move to topic"))
    topic = Text(_l("Name of the topic"), limit=MAX_NAME_LENGTH, hide=f"={_IS_OLD_TOPIC}")

    def __init__(self, read: Reading, round_page: RoundPage, group_id: int) -> None:
        super().__init__()
        others = (OpinionGroup.disposition.is_not(None), OpinionGroup.id != group_id)
        topics = listing.list_topics(read.session, round_page.round, *others, limit=_MAX_TOPICS)
        names = {
            str(topic.id): f"{topic.topic or _('Untitled topic')} · {DISPOSITIONS[str(topic.disposition)]}"
            for topic in sorted(topics, key=lambda topic: topic.topic)
        }
        self.change("into", choices={_NEW_TOPIC: _("A new topic, with its own answer"), **names})
        _add_answer_fields(self, _possible_effects(read, round_page), hidden_if=_IS_OLD_TOPIC)

    def target(self) -> int | corrections.NewTopic:
        """Return the chosen topic of a valid form."""
        return corrections.NewTopic(self.topic, _typed_answer(self)) if self.into == _NEW_TOPIC else int(self.into)


@blueprint.route(f"{GROUP_PATH}/correction", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Correct the answer"), expect.PLAN_DRAFTERS, post=expect.PLAN_DRAFTERS.checked)
def correct_answer(cycle: str, unit: str, number: int, group_id: int) -> ResponseReturnValue:
    """Replace a topic's published answer."""
    with reading() as read:
        round_page, group = _load_topic(read, cycle, unit, number, group_id)
        form = AnswerCorrectionForm(read, round_page, group)
    if saved := form.submit(
        lambda uow: corrections.correct_answer(uow, round_page.round_in(uow), group_id, _typed_answer(form))
    ):
        confirm_edit(saved.result, _("The answer is corrected, and its senders are notified."))
        ask_about_phones(round_page, group_id)
        return redirect(round_page.url("group", group_id=group_id), 303)
    return round_page.render("correction.html", form=form, group=group, opinion=None), form.status


@blueprint.route(f"{GROUP_PATH}/opinions/<int:opinion_id>/move", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Move to the right topic"), expect.PLAN_DRAFTERS, post=expect.PLAN_DRAFTERS.checked)
def move_published(cycle: str, unit: str, number: int, group_id: int, opinion_id: int) -> ResponseReturnValue:
    """Move an opinion whose answer is published, with its identical copies, to another topic."""
    with reading() as read:
        round_page, group = _load_topic(read, cycle, unit, number, group_id)
        found = listing.list_opinions(read.session, round_page.round, IS_ADMITTED, Opinion.id == opinion_id, limit=1)
        if not found:
            raise PlanNotFound(f"Expected an opinion {opinion_id} in {round_page.round.key}, but there is none.")
        opinion = found[0][0]
        form = RightTopicForm(read, round_page, group_id)

    def move(uow: UnitOfWork) -> tuple[int, int]:
        round_ = round_page.round_in(uow)
        moved, topic = corrections.move_published_opinions(uow, round_, group_id, opinion.digest, form.target())
        return moved, topic.id

    if not (saved := form.submit(move)):
        return round_page.render("correction.html", form=form, group=group, opinion=opinion), form.status
    moved, target_id = saved.result
    if not moved:
        form.add_error("into", _("This opinion has left the topic in the meantime, so nothing was moved."))
        return round_page.render("correction.html", form=form, group=group, opinion=opinion), 409
    flash(_("The answer is corrected, and its senders are notified."), "done")
    ask_about_phones(round_page, target_id)
    return redirect(round_page.url("group", group_id=target_id), 303)


def _load_topic(read: Reading, cycle: str, unit: str, number: int, group_id: int) -> tuple[RoundPage, OpinionGroup]:
    round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
    group = get_group(read.session, round_page.round, group_id)
    return round_page, group
