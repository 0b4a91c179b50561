"""Near copies and topics among 5,000 made-up opinions, and a flood of 10,000 before the person who reads it.

A fifth are ten campaigns, each copy with its own number and three slips. The texts are made of few phrases: what is
found in them shows that the search works, not how well it does on what people write.
"""

from __future__ import annotations

import datetime as dt
import random
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Final

from sqlalchemy import select

from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.timing import Times
from web.benchmarks.workloads import content_plans as plans
from web.benchmarks.workloads.opinions_round import Hearings
from workflows.participation.opinions.answers import groups
from workflows.participation.opinions.classification.comparison_job import Comparer
from workflows.participation.opinions.classification.topic_suggestions import means_of
from workflows.participation.opinions.register import NewOpinion, enter
from workflows.plans.models import Opinion
from workflows.plans.states import OpinionState, Way

_DEMANDS: Final = (
    "ขอห้องปลอดฝุ่นให้ศูนย์เด็กเล็ก เด็กป่วยทุกปีช่วงเดือนมีนาคม",
    "ไฟถนนดับมาหลายเดือน กลางคืนมืดมากและเกิดอุบัติเหตุบ่อย",
    "น้ำประปาไม่ไหลในหน้าแล้ง ขอถังเก็บน้ำและเจาะบ่อบาดาล",
    "ราคาลำไยตกต่ำ อยากให้มีห้องเย็นและโรงอบของสหกรณ์",
    "ขอรถรับส่งผู้ป่วยติดเตียงไปโรงพยาบาลในวันที่หมอนัด",
    "สุนัขจรจัดไล่กัดนักเรียน ควรทำหมันและฉีดวัคซีนให้ทั่วถึง",
    "บ่อขยะส่งกลิ่นเหม็นและมีแมลงวัน ขอให้ย้ายออกจากชุมชน",
    "สัญญาณอินเทอร์เน็ตบนดอยอ่อนมาก ลูกหลานเรียนทางไกลลำบาก",
    "ตลิ่งพังทุกฤดูฝน ขอให้สร้างเขื่อนป้องกันและขุดลอกลำห้วย",
    "ช้างป่าลงมากินพืชไร่ ขอรั้วกั้นและเงินชดเชยที่เป็นธรรม",
)
_CYCLE: Final = 5 * len(_DEMANDS)


def with_campaigns(count: int, at: dt.datetime) -> list[NewOpinion]:
    """Return opinions on ten topics in turn: of fifty, ten are copies, and the others have a few words of theirs."""
    dice, made = random.Random(2578), []  # noqa: S311 - no secret
    for number in range(count):
        demand = _DEMANDS[number % len(_DEMANDS)]
        if number % _CYCLE < len(_DEMANDS):
            signs = list(f"{demand} หมู่ {dice.randrange(1, 20)}")
            for place in dice.sample(range(len(demand)), 3):
                signs[place] = dice.choice(("", "ก", "า", signs[place] * 2))
        else:
            start = dice.randrange(len(demand) - 20)
            signs = [plans.name(dice), demand[start : start + 20], plans.name(dice)]
        made.append(NewOpinion(text="".join(signs), way=Way.PAPER, channel="list", given_at=at))
    return made


def copies_and_topics(run: Run, hearings: Hearings, key: str) -> Iterator[Row]:
    """Compare a round of such opinions; sort its first fiftieth, and propose topics for all others."""
    with hearings.at_work(key) as (_uow, round_):
        round_id = round_.id
    (times := Times()).take(lambda: Comparer(hearings.engine).compare(round_id))
    yield run.row("opinions/copies", times.p95)
    with hearings.at_work(key) as (uow, round_):
        wanted = select(Opinion.id, Opinion.text, Opinion.alike).filter_by(consultation_id=round_id, channel="list")
        ids, texts, labels = zip(*uow.session.execute(wanted.order_by(Opinion.id)), strict=True)
        known, step = max(len(ids) // 50, len(_DEMANDS)), len(_DEMANDS)
        topics = [groups.make_group(uow, round_, f"เรื่องที่ {one}").id for one in range(step)]
        for one, topic in enumerate(topics):
            groups.sort_into(uow, round_, topic, Opinion.id.in_(ids[one:known:step]))
        proposed: list[list[int]] = []
        (times := Times()).take(lambda: proposed.extend(map(means_of(uow.session, round_).likeliest, texts[known:])))
    yield from _found(run, labels)
    yield run.row("opinions/topics", times.p95)
    right = sum(topics[number % step] in its for number, its in enumerate(proposed, known))
    yield run.row("opinions/topics/recall", 100 * right / len(proposed), unit="%")


def flood(hearings: Hearings, key: str, count: int) -> None:
    """Hold so many posts of one script."""
    with hearings.at_work(key) as (uow, round_):
        posts = [
            NewOpinion(
                text=f"สมัครวันนี้รับโบนัส {number}", way=Way.PUBLIC, channel="site", given_at=uow.now,
                state=OpinionState.HELD, held_for="no_form", burst="script",
            )
            for number in range(count)
        ]  # fmt: skip
        enter(uow.session, round_, posts)


def _found(run: Run, labels: Sequence[str]) -> Iterator[Row]:
    """Yield how many of a campaign are in its largest set, and how many others are in these sets."""
    campaigns = [labels[one::_CYCLE] for one in range(len(_DEMANDS))]
    largest = dict(Counter(its).most_common(1)[0] for its in campaigns)
    found = sum(largest.values())
    yield run.row("opinions/copies/recall", 100 * found / sum(map(len, campaigns)), unit="%")
    yield run.row("opinions/copies/strangers", sum(label in largest for label in labels) - found, unit="opinions")
