"""Scripted scenes in which a province receives invented opinions on its draft plan and answers them.

The opinions come from `plans/<unit>-opinions.toml`, which arranges them in topics. A topic lists its opinions under
`said`, and its other keys say what happens to them. A round is one period of consultation, and a receipt is the secret
code with which a sender follows or withdraws an opinion.
"""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Iterator, Sequence
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.personal_data.masking import SCREENING
from saanphaen.workflows.participation.opinions.answers import agency_tasks, groups
from saanphaen.workflows.participation.opinions.answers.effects import add_effect
from saanphaen.workflows.participation.opinions.answers.office_phones import confirm_office_phones, phones_in_answer
from saanphaen.workflows.participation.opinions.intake import (
    manual_entry,
    moderation,
    public_submission,
    public_text,
    receipts,
)
from saanphaen.workflows.participation.opinions.intake.rate_limits import Doubt, SubmissionSource
from saanphaen.workflows.participation.opinions.process.corrections import CorrectedAnswer, correct_answer
from saanphaen.workflows.participation.opinions.public_queries import find_draft
from saanphaen.workflows.participation.opinions.register import NewOpinion
from saanphaen.workflows.participation.opinions.rounds import Round, get_round
from saanphaen.workflows.plans.editions.required_files import AMEND_DRAFT_STEP, ANSWER_OPINIONS_STEP
from saanphaen.workflows.plans.models import Effect, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import Disposition, EffectKind, OpinionChannel
from saanphaen.workflows.simulation.replay.people import agency_position
from saanphaen.workflows.simulation.replay.sample_plans import SampleSpec, invented_uid, load_sample
from saanphaen.workflows.simulation.replay.script import EditingScene, ReschedulingScene, Scene

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# Chiang Mai
UNIT: Final = "TH-50"


def with_last_years_opinions(
    script: Sequence[Scene | ReschedulingScene | EditingScene], unit: str = UNIT
) -> Iterator[Scene | ReschedulingScene | EditingScene]:
    """Yield a script with last year's public opinions, their answers and their effects on the plan added."""
    topics = load_sample(f"{unit}-opinions")["last_year"]
    # `ANSWER_OPINIONS_STEP` is a pair of a process ID and an element ID.
    action_before_step = {ANSWER_OPINIONS_STEP[1]: _process_opinions, AMEND_DRAFT_STEP.element_id: _record_effects}
    for scene in script:
        if isinstance(scene, Scene) and scene.key.endswith(unit):
            if scene.element == "sign_invitation":
                yield from _intake_scenes(scene.key, topics, [scene.at + dt.timedelta(days=days) for days in (1, 2, 3)])
            elif scene.element in action_before_step:
                yield EditingScene(
                    at=scene.at, key=scene.key, action=partial(action_before_step[scene.element], topics=topics)
                )
        yield scene
        if isinstance(scene, Scene) and scene.key.endswith(unit) and scene.element == AMEND_DRAFT_STEP.element_id:
            yield EditingScene(at=scene.at, key=scene.key, action=partial(_correct_answers, topics=topics))


def this_years_opinion_scenes(key: str, days: Sequence[dt.datetime], due: dt.date) -> Iterator[EditingScene]:
    """Yield the scenes in which this year's opinions arrive on the given days.

    On the last day, the planners process some of the opinions and ask an agency to answer by `due`.
    """
    topics = load_sample(f"{UNIT}-opinions")["this_year"]
    yield from _intake_scenes(key, topics, days)
    yield EditingScene(at=days[-1], key=key, action=partial(_process_opinions, topics=topics))
    yield EditingScene(at=days[-1], key=key, action=partial(_ask_agency, topics=topics, due=due))


def send_late_opinion(uow: UnitOfWork, key: str) -> None:
    """Send an opinion to a round that has closed, so that the opinion waits for the next round."""
    _submit_public_opinion(
        uow,
        get_round(uow.session, key),
        {},
        manual_entry.EnteredOpinion(text="ขอโรงอบลำไยของชุมชน", way=OpinionChannel.PUBLIC, day=None),
    )


def _intake_scenes(key: str, topics: Sequence[SampleSpec], days: Sequence[dt.datetime]) -> Iterator[EditingScene]:
    """Yield one scene for each day, spreading the topics' opinions evenly over the days."""
    opinions = [(topic, fields) for topic in topics for fields in _parse_opinions(topic)]
    for number, day in enumerate(days):
        yield EditingScene(at=day, key=key, action=partial(_receive_opinions, lines=opinions[number :: len(days)]))


def _receive_opinions(uow: UnitOfWork, key: str, lines: Sequence[tuple[SampleSpec, list[str]]]) -> None:
    """Submit the opinions that come through the public site, and enter the others manually."""
    round_ = get_round(uow.session, key)
    draft = find_draft(uow.session, round_)
    assert draft is not None
    for topic, (channel, sector, text) in lines:
        subject_uid = _subject_uid(round_, topic)
        name = draft.items[subject_uid].body.name if subject_uid else ""
        opinion = manual_entry.EnteredOpinion(
            text=text, way=channel, day=day_of(uow.now), sector=sector.strip("-"), on_what=name
        )
        if channel == OpinionChannel.PUBLIC:
            is_first_of_topic = text == _parse_opinions(topic)[0][2]
            receipt_code = topic.get("receipt") if is_first_of_topic else None
            _submit_public_opinion(uow, round_, topic, opinion, receipt_code)
        else:
            manual_entry.enter_manually(uow, round_, opinion)


def _submit_public_opinion(
    uow: UnitOfWork, round_: Round, topic: SampleSpec, opinion: manual_entry.EnteredOpinion, code: str | None = None
) -> None:
    """Submit an opinion as the public site would, from a new device and with the receipt `code` if given."""
    code = code or receipts.code_from(secrets.token_bytes())
    device_id = secrets.token_hex(8)
    new_opinion = NewOpinion(
        text=opinion.text,
        way=OpinionChannel.PUBLIC,
        channel="site",
        given_at=uow.now,
        sector=opinion.sector,
        on_what=opinion.on_what,
        about=_subject_uid(round_, topic),
        once=device_id,
    )
    # To hold an opinion for moderation, pretend that it lacks its proof of work, unless it contains personal data.
    doubt = Doubt.NO_WORK if topic.get("held") and not SCREENING.kinds_in(opinion.text) else None
    source = SubmissionSource(device_id, f"network of {device_id}", max_per_sender=1, max_same_text=2)
    context = public_submission.SubmissionContext(
        code=code, source=source, doubt=doubt, grace=dt.timedelta(), may_wait=True, contact=None
    )
    public_submission.submit_opinion(uow.session, round_, new_opinion, context)
    if topic.get("withdrawn"):
        public_submission.withdraw(uow.session, *public_submission.get_by_receipt(uow.session, code, locked=True))


def _process_opinions(uow: UnitOfWork, key: str, topics: Sequence[SampleSpec]) -> None:
    """Withhold, group, publish and answer the opinions, as each topic specifies."""
    round_ = get_round(uow.session, key)
    for topic in topics:
        opinion_ids = uow.session.scalars(
            select(Opinion.id).filter_by(consultation_id=round_.id).where(_belongs_to_topic(topic))
        ).all()
        if "withheld" in topic:
            moderation.withhold(uow, round_, opinion_ids, *topic["withheld"])
        if "topic" in topic:
            groups.move_to_group(uow, round_, _group_id_for(uow, round_, topic), _belongs_to_topic(topic))
            public_text.release_as_proposed(uow, round_, opinion_ids)
        if "answer" in topic:
            disposition, *answer_texts = topic["answer"]
            groups.answer_group(
                uow,
                round_,
                _group_id_for(uow, round_, topic),
                groups.GroupAnswer(Disposition(disposition), *answer_texts),
            )


def _ask_agency(uow: UnitOfWork, key: str, topics: Sequence[SampleSpec], due: dt.date) -> None:
    round_ = get_round(uow.session, key)
    for topic in (candidate for candidate in topics if "request" in candidate):
        group = _group_id_for(uow, round_, topic)
        agency_tasks.assign_group(uow, round_, group, position=agency_position(UNIT), due=due, request=topic["request"])


def _record_effects(uow: UnitOfWork, key: str, topics: Sequence[SampleSpec]) -> None:
    round_ = get_round(uow.session, key)
    for topic in (candidate for candidate in topics if "changed" in candidate):
        uid = invented_uid(round_.document.unit, topic["changed"])
        add_effect(uow, round_, Effect(group_id=_group_id_for(uow, round_, topic), kind=EffectKind.CHANGED, uid=uid))


def _correct_answers(uow: UnitOfWork, key: str, topics: Sequence[SampleSpec]) -> None:
    """Correct the published answers that a topic says were wrong, and confirm their phone numbers."""
    round_ = get_round(uow.session, key)
    for topic in (candidate for candidate in topics if "corrected" in candidate and round_.consultation.published_at):
        group = uow.session.scalars(
            select(OpinionGroup).filter_by(consultation_id=round_.id, topic=topic["topic"])
        ).one()
        disposition, *answer_texts = topic["corrected"]
        answer = groups.GroupAnswer(Disposition(disposition), *answer_texts)
        correct_answer(uow, round_, group.id, CorrectedAnswer(answer))
        confirm_office_phones(uow, round_, group.id, phones_in_answer(group))


def _group_id_for(uow: UnitOfWork, round_: Round, topic: SampleSpec) -> int:
    return groups.get_or_create_group(uow, round_, topic["topic"], about=_subject_uid(round_, topic)).id


def _belongs_to_topic(topic: SampleSpec) -> ColumnElement[bool]:
    return Opinion.text.in_([fields[2] for fields in _parse_opinions(topic)]) | (Opinion.on_what == topic.get("with"))


def _parse_opinions(topic: SampleSpec) -> list[list[str]]:
    """Return the channel, sector and text of each of a topic's opinions."""
    return [line.split(" ", 2) for line in topic["said"].splitlines()]


def _subject_uid(round_: Round, topic: SampleSpec) -> str | None:
    return invented_uid(round_.document.unit, topic["about"]) if "about" in topic else None
