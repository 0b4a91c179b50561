"""A consultation of Lampang with invented invitees. Its meeting is ten days away."""

from __future__ import annotations

from contextlib import closing
from itertools import cycle

from saanphaen.workflows.participation.invitations.issuing import add_invitee
from saanphaen.workflows.participation.invitations.links import link_code
from saanphaen.workflows.participation.invitations.queries import list_invitees
from saanphaen.workflows.participation.opinions.rounds import get_round, round_of
from saanphaen.workflows.participation.stakeholders.commands import find_or_add
from saanphaen.workflows.plans.models import Consultation
from tests.support.participation.opinions import write_draft
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS
from tests.support.product import Product
from tests.support.speedups.database_cache import fill_once

MEETING = "/participation/TH-52/invitations/1"
EMAIL = "office@example.go.th"
THAI_KEYS = str.maketrans("1234567890/:.htpsi", "ๅ/-ภถ\u0e38\u0e36คตจฝซใ\u0e49ะยหร")
_KINDS = {"local": "องค์การบริหารส่วนตำบล", "civil": "กลุ่มเกษตรกร", "business": "ชมรมผู้ค้า", "regional": "สำนักงาน"}


def invented_invitees(count: int) -> list[dict[str, str]]:
    numbered = zip(range(1, count + 1), cycle(_KINDS.items()))
    return [{"sector": sector, "name": f"{kind}สมมติ {number:03}"} for number, (sector, kind) in numbered]


def invite(product: Product, count: int, key: str = LAMPANG) -> None:
    """Plan the meeting and sign its invitation."""
    meeting = {"meeting_date": product.day(10), "place": "หอประชุมจังหวัด", "channel": "onsite"}
    product.act(key, "plan_meeting", {**meeting, "invitations": invented_invitees(count)})
    product.act(key, "sign_invitation", {"document_number": "ลป 0017.2/ว 812"}, "sign")


def to_the_invitations(product: Product, count: int) -> None:
    """The register has an email address for the first invitee only."""
    write_draft(product)
    product.act(LAMPANG, "draft", {"edition": 1})
    with product.engine.unit_of_work() as uow:
        find_or_add(uow, "TH-52", **invented_invitees(1)[0], email=EMAIL)
    invite(product, count)


def open_invitations(database_url, folder, **settings) -> Product:
    """Open a product with six invitees. The caller closes it."""

    def prepare():
        with closing(Product(database_url, folder)) as product:
            to_the_invitations(product, 6)

    fill_once(database_url, "invitations", prepare)
    return Product(database_url, folder, prepared=True, **settings)


def invite_one(uow, document_id: int, secret: str) -> tuple[int, str]:
    """Give a plan a meeting without a process instance, and return its id and its invitee's code."""
    texts = dict.fromkeys(("place", "channel", "letter_number", "summary"), "")
    consultation = Consultation(
        document_id=document_id, round=1, opened_at=uow.now, meeting_date=uow.now.date(), **texts
    )
    uow.session.add(consultation)
    uow.session.flush()
    add_invitee(uow, round_of(uow.session, consultation.id), **invented_invitees(1)[0])
    return consultation.id, link_code(list_invitees(uow.session, consultation.id)[0].link, secret)


def links_of(product: Product, key: str = LAMPANG) -> list[str]:
    with product.engine.reading() as read:
        invited = list_invitees(read.session, get_round(read.session, key).id)
        return [f"/p/i/{link_code(invitee.link, product.app.secret_key)}" for invitee in invited]


def planner(product: Product):
    return product.browser(product.holder(WRITERS).actor.id)
