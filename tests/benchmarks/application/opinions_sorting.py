"""Measures near-duplicate detection and topic suggestions on 5,000 generated opinions.

A fifth of the opinions belong to ten campaigns, in which each copy has a random village number and three typos. The
texts use few phrases, so the results show that detection works, but not how well it works on real opinions. This module
also creates the flood of 10,000 spam posts for the moderation benchmark.
"""

from __future__ import annotations

import datetime as dt
import random
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Final

from sqlalchemy import select

from saanphaen.workflows.participation.opinions.answers import groups
from saanphaen.workflows.participation.opinions.classification.comparison_job import Comparer
from saanphaen.workflows.participation.opinions.classification.topic_suggestions import build_topic_model
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionChannel, OpinionState
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.opinions_round import ConsultationSimulator

_CAMPAIGN_TEXTS: Final = (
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
_PATTERN_LENGTH: Final = 5 * len(_CAMPAIGN_TEXTS)


def generate_campaign_opinions(count: int, at: dt.datetime) -> list[NewOpinion]:
    """Generate opinions that rotate through ten topics.

    Of every fifty, ten are near copies of a campaign's text. The others contain only a few words of it.
    """
    rng = random.Random(2578)
    opinions: list[NewOpinion] = []
    for number in range(count):
        demand = _CAMPAIGN_TEXTS[number % len(_CAMPAIGN_TEXTS)]
        if number % _PATTERN_LENGTH < len(_CAMPAIGN_TEXTS):
            fragments = list(f"{demand} หมู่ {rng.randrange(1, 20)}")
            for position in rng.sample(range(len(demand)), 3):
                fragments[position] = rng.choice(("", "ก", "า", fragments[position] * 2))
        else:
            start = rng.randrange(len(demand) - 20)
            fragments = [
                content_plans.random_project_name(rng),
                demand[start : start + 20],
                content_plans.random_project_name(rng),
            ]
        opinions.append(NewOpinion(text="".join(fragments), way=OpinionChannel.PAPER, channel="list", given_at=at))
    return opinions


def measure_classification(run: BenchmarkRun, hearings: ConsultationSimulator, key: str) -> Iterator[Measurement]:
    """Detect the near copies in a round, sort its first 2% into topics, and suggest topics for the rest."""
    with hearings.round_transaction(key) as (_uow, round_):
        round_id = round_.id
    times = Timings()
    times.time_call(lambda: Comparer(hearings.engine).compare(round_id))
    yield run.row("opinions/copies", times.p95)
    with hearings.round_transaction(key) as (uow, round_):
        # Near copies share the same label in `alike`.
        query = select(Opinion.id, Opinion.text, Opinion.alike).filter_by(consultation_id=round_id, channel="list")
        ids, texts, labels = zip(*uow.session.execute(query.order_by(Opinion.id)), strict=True)
        sorted_count = max(len(ids) // 50, len(_CAMPAIGN_TEXTS))
        topic_count = len(_CAMPAIGN_TEXTS)
        topics = [
            groups.get_or_create_group(uow, round_, f"เรื่องที่ {topic_index}").id for topic_index in range(topic_count)
        ]
        for topic_index, topic in enumerate(topics):
            groups.move_to_group(uow, round_, topic, Opinion.id.in_(ids[topic_index:sorted_count:topic_count]))
        proposed: list[list[int]] = []
        times = Timings()
        times.time_call(
            lambda: proposed.extend(map(build_topic_model(uow.session, round_).closest_topics, texts[sorted_count:]))
        )
    yield from _duplicate_accuracy_rows(run, labels)
    yield run.row("opinions/topics", times.p95)
    correct_count = sum(
        topics[number % topic_count] in suggestions for number, suggestions in enumerate(proposed, sorted_count)
    )
    yield run.row("opinions/topics/recall", 100 * correct_count / len(proposed), unit="%")


def add_held_spam(hearings: ConsultationSimulator, key: str, count: int) -> None:
    """Add `count` spam posts from one script, all held for moderation."""
    with hearings.round_transaction(key) as (uow, round_):
        posts = [
            NewOpinion(
                text=f"สมัครวันนี้รับโบนัส {number}",
                way=OpinionChannel.PUBLIC,
                channel="site",
                given_at=uow.now,
                state=OpinionState.HELD,
                # The posts lack a form token, and their common `burst` groups them for moderation.
                held_for="no_form",
                burst="script",
            )
            for number in range(count)
        ]
        add_opinions(uow.session, round_, posts)


def _duplicate_accuracy_rows(run: BenchmarkRun, labels: Sequence[str]) -> Iterator[Measurement]:
    """Yield the share of copies that are in their campaign's largest set, and the false matches in those sets."""
    campaigns = [labels[offset::_PATTERN_LENGTH] for offset in range(len(_CAMPAIGN_TEXTS))]
    largest = dict(Counter(campaign_labels).most_common(1)[0] for campaign_labels in campaigns)
    detected_count = sum(largest.values())
    yield run.row("opinions/copies/recall", 100 * detected_count / sum(map(len, campaigns)), unit="%")
    yield run.row(
        "opinions/copies/strangers", sum(label in largest for label in labels) - detected_count, unit="opinions"
    )
