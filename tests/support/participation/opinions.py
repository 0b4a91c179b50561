"""Builds a consultation round in which Lampang's draft is public and the meeting is ten days away."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.participation.opinions.answers import groups
from saanphaen.workflows.participation.opinions.intake import public_submission
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import Round, get_round
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import Disposition, OpinionChannel
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS, add_content_object, chapter, content_of
from tests.support.product import Product
from tests.support.speedups.database_cache import fill_once

ROUND = f"{LAMPANG}/1"
CHAPTER = "สภาพทั่วไป"
ISSUE = "น้ำเพื่อการเกษตร"
WEIR = "โครงการฝายแม่วัง"
ROAD = "โครงการถนนสายวัฒนธรรม"


def open_hearing(database_url, folder, **settings) -> Product:
    """Open a product whose round `ROUND` takes opinions; the caller closes it."""

    def prepare():
        with closing(Product(database_url, folder)) as product:
            to_the_hearing(product)

    fill_once(database_url, "hearing", prepare)
    return Product(database_url, folder, prepared=True, **settings)


def to_the_hearing(product: Product) -> None:
    write_draft(product)
    publish_draft(product)


def write_draft(product: Product) -> None:
    product.open_cycle(["TH-52"])
    product.act(LAMPANG, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(LAMPANG, "close_collection", {"comment": "ปิดรับตามกำหนด"})
    product.act(LAMPANG, "analysis", {"summary": "วิเคราะห์"})
    product.act(LAMPANG, "survey", {"respondents": 10, "summary": "สำรวจ"})
    add_content_object(product, chapter(CHAPTER, "จังหวัดมีฝาย 12 แห่ง", "หน้าแล้งน้ำไม่พอใช้"))
    add_content_object(product, Issue(name=ISSUE))
    for name in (WEIR, ROAD):
        money = (Money(year=2028, satang=200_000_000),)
        add_content_object(
            product, Activity(name="ก่อสร้าง", money=money), add_content_object(product, Project(name=name))
        )


def publish_draft(product: Product) -> None:
    product.act(LAMPANG, "draft", {"edition": 1})
    invited = product.engine.task(product.task(LAMPANG, "plan_meeting").id).variables["suggested"]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(LAMPANG, "plan_meeting", meeting)
    product.act(LAMPANG, "sign_invitation", {}, "sign")


@contextmanager
def round_transaction(product: Product, position: str = WRITERS) -> Iterator[tuple[UnitOfWork, Round]]:
    with product.engine.unit_of_work(product.holder(position).actor) as uow:
        yield uow, get_round(uow.session, ROUND)


def uid_of(product: Product, name: str) -> str:
    return next(uid for uid, item in content_of(product).items.items() if item.body.name == name)


def enter_opinions(product: Product, *texts: str, **fields) -> list[int]:
    """Record opinions, by default from the public site, and return their ids."""
    with round_transaction(product) as (uow, round_):
        values = {"way": OpinionChannel.PUBLIC, "channel": "site", "given_at": uow.now} | fields
        return [
            opinion.id
            for opinion in add_opinions(uow.session, round_, [NewOpinion(text=text, **values) for text in texts])
        ]


def group_opinions(product: Product, topic: str, ids, disposition: str | None = None, reason="งบประมาณปีนี้มีจำกัด") -> int:
    """Put opinions into a group, answered where a disposition is given; returns its id."""
    with round_transaction(product) as (uow, round_):
        group = groups.get_or_create_group(uow, round_, topic).id
        groups.move_to_group(uow, round_, group, Opinion.id.in_(ids))
        if disposition:
            groups.answer_group(uow, round_, group, groups.GroupAnswer(Disposition(disposition), reason, "แขวงทางหลวง"))
        return group


def stored_opinion_values(product, column, ids):
    with product.engine.reading() as read:
        return [getattr(read.session.get(Opinion, opinion_id), column) for opinion_id in ids]


def correct_opinion_text(product, opinion_id, text):
    with round_transaction(product) as (uow, round_):
        public_submission.correct(uow.session, round_, uow.session.get(Opinion, opinion_id), text, moment=uow.now)
