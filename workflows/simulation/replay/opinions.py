"""Scenes in which a province receives the demo's invented opinions and its planners answer them."""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Iterator, Sequence
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select

from workflows.core.calendar import day_of
from workflows.core.personal_data.masking import SCREENING
from workflows.participation.opinions.answers import agency_tasks, groups
from workflows.participation.opinions.answers.effects import name_effect
from workflows.participation.opinions.intake import manual_entry, moderation, public_submission, public_text, receipts
from workflows.participation.opinions.intake.rate_limits import Doubt, Source
from workflows.participation.opinions.public_queries import find_draft
from workflows.participation.opinions.register import NewOpinion
from workflows.participation.opinions.rounds import Round, get_round
from workflows.plans.editions.required_files import AMENDING, ANSWERING
from workflows.plans.models import Effect, Opinion
from workflows.plans.states import Disposition, EffectKind, Way
from workflows.simulation.replay.people import agency_of
from workflows.simulation.replay.sample_plans import Said, invented_uid, said_in
from workflows.simulation.replay.script import Reissue, Scene, Writing

if TYPE_CHECKING:
    from engine import UnitOfWork

UNIT: Final = "TH-50"


def with_last_year(
    script: Sequence[Scene | Reissue | Writing], unit: str = UNIT
) -> Iterator[Scene | Reissue | Writing]:
    """Yield a script with last year's public opinions, their answers and their effects on the plan added."""
    topics = said_in(f"{unit}-opinions")["last_year"]
    action_before_step = {ANSWERING[1]: _settle, AMENDING.element_id: _show_changes}
    for scene in script:
        if isinstance(scene, Scene) and scene.key.endswith(unit):
            if scene.element == "sign_invitation":
                yield from _arrivals(scene.key, topics, [scene.at + dt.timedelta(days=days) for days in (1, 2, 3)])
            elif scene.element in action_before_step:
                yield Writing(at=scene.at, key=scene.key, act=partial(action_before_step[scene.element], topics=topics))
        yield scene


def this_year(key: str, days: Sequence[dt.datetime], due: dt.date) -> Iterator[Writing]:
    """Yield the scenes in which this year's opinions arrive on the given days.

    On the last day, the planners process some of the opinions and ask an agency to answer by `due`.
    """
    topics = said_in(f"{UNIT}-opinions")["this_year"]
    yield from _arrivals(key, topics, days)
    yield Writing(at=days[-1], key=key, act=partial(_settle, topics=topics))
    yield Writing(at=days[-1], key=key, act=partial(_ask_agency, topics=topics, due=due))


def come_late(uow: UnitOfWork, key: str) -> None:
    """Send an opinion to a round that has closed, so that the opinion waits for the next round."""
    _send(uow, get_round(uow.session, key), {}, manual_entry.Heard(text="ขอโรงอบลำไยของชุมชน", way=Way.PUBLIC, day=None))


def _arrivals(key: str, topics: Sequence[Said], days: Sequence[dt.datetime]) -> Iterator[Writing]:
    """Yield one scene for each day, spreading the topics' opinions evenly over the days."""
    opinions = [(topic, fields) for topic in topics for fields in _lines(topic)]
    for number, day in enumerate(days):
        yield Writing(at=day, key=key, act=partial(_arrive, lines=opinions[number :: len(days)]))


def _arrive(uow: UnitOfWork, key: str, lines: Sequence[tuple[Said, list[str]]]) -> None:
    """Submit the opinions that come through the public site, and enter the others manually."""
    round_ = get_round(uow.session, key)
    draft = find_draft(uow.session, round_)
    assert draft is not None
    for topic, (channel, sector, text) in lines:
        subject_uid = _about(round_, topic)
        name = draft.items[subject_uid].body.name if subject_uid else ""
        opinion = manual_entry.Heard(
            text=text, way=channel, day=day_of(uow.now), sector=sector.strip("-"), on_what=name
        )
        if channel == Way.PUBLIC:
            is_first_of_topic = text == _lines(topic)[0][2]
            receipt_code = topic.get("receipt") if is_first_of_topic else None
            _send(uow, round_, topic, opinion, receipt_code)
        else:
            manual_entry.key_in(uow, round_, opinion, form="")


def _send(uow: UnitOfWork, round_: Round, topic: Said, heard: manual_entry.Heard, code: str | None = None) -> None:
    code = code or receipts.code_from(secrets.token_bytes())
    device_id = secrets.token_hex(8)
    new_opinion = NewOpinion(
        text=heard.text,
        way=Way.PUBLIC,
        channel="site",
        given_at=uow.now,
        sector=heard.sector,
        on_what=heard.on_what,
        about=_about(round_, topic),
        once=device_id,
    )
    doubt = Doubt.NO_WORK if topic.get("held") and not SCREENING.kinds_in(heard.text) else None
    source = Source(device_id, f"network of {device_id}", most=1, most_alike=2)
    envelope = public_submission.Envelope(
        code=code, source=source, doubt=doubt, grace=dt.timedelta(), may_wait=True, contact=None
    )
    public_submission.send(uow.session, round_, new_opinion, envelope)
    if topic.get("withdrawn"):
        public_submission.withdraw(uow.session, *public_submission.get_own(uow.session, code, locked=True))


def _settle(uow: UnitOfWork, key: str, topics: Sequence[Said]) -> None:
    """Withhold, group, publish and answer the opinions, as each topic specifies."""
    round_ = get_round(uow.session, key)
    for topic in topics:
        opinion_ids = uow.session.scalars(
            select(Opinion.id).filter_by(consultation_id=round_.id).where(_of(topic))
        ).all()
        if "withheld" in topic:
            moderation.withhold(uow, round_, opinion_ids, *topic["withheld"])
        if "topic" in topic:
            groups.sort_into(uow, round_, _group(uow, round_, topic), _of(topic))
            public_text.release_as_proposed(uow, round_, opinion_ids)
        if "answer" in topic:
            disposition, *answer_texts = topic["answer"]
            groups.answer(
                uow, round_, _group(uow, round_, topic), groups.Answer(Disposition(disposition), *answer_texts)
            )


def _ask_agency(uow: UnitOfWork, key: str, topics: Sequence[Said], due: dt.date) -> None:
    round_ = get_round(uow.session, key)
    for topic in (candidate for candidate in topics if "request" in candidate):
        group = _group(uow, round_, topic)
        agency_tasks.give(uow, round_, group, position=agency_of(UNIT), due=due, request=topic["request"])


def _show_changes(uow: UnitOfWork, key: str, topics: Sequence[Said]) -> None:
    round_ = get_round(uow.session, key)
    for topic in (candidate for candidate in topics if "changed" in candidate):
        uid = invented_uid(round_.document.unit, topic["changed"])
        name_effect(uow, round_, Effect(group_id=_group(uow, round_, topic), kind=EffectKind.CHANGED, uid=uid))


def _group(uow: UnitOfWork, round_: Round, topic: Said) -> int:
    return groups.make_group(uow, round_, topic["topic"], about=_about(round_, topic)).id


def _of(topic: Said) -> ColumnElement[bool]:
    return Opinion.text.in_([fields[2] for fields in _lines(topic)]) | (Opinion.on_what == topic.get("with"))


def _lines(topic: Said) -> list[list[str]]:
    """Return the channel, sector and text of each of a topic's opinions."""
    return [line.split(" ", 2) for line in topic["said"].splitlines()]


def _about(round_: Round, topic: Said) -> str | None:
    return invented_uid(round_.document.unit, topic["about"]) if "about" in topic else None
