"""A written plan for a release's fixture: two sealed editions, printed papers and letters, and a published consultation.

`write` runs once, in the release itself. It returns what the release stored, which later versions must still return.
"""

from __future__ import annotations

import hashlib
import tempfile
from contextlib import closing
from pathlib import Path
from typing import Any, Final

from sqlalchemy import select

from saanphaen.workflows.install import open_engine
from saanphaen.workflows.participation.opinions.intake.public_text import release_as_proposed
from saanphaen.workflows.plans.content.queries import content_file, edition_content
from saanphaen.workflows.plans.documents.book_jobs import BookRenderer, ask_for_book
from saanphaen.workflows.plans.documents.models import GeneratedDocument
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer
from tests.support.participation.answers import with_effects
from tests.support.participation.opinions import enter_opinions, group_opinions, round_transaction, to_the_hearing
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.plans.writing import add_content_object, chapter
from tests.support.product import Product

EXPECTED: Final = "documents.json"
PLANNER: Final = "demo-th52-planner"
REPORT: Final = f"/p/TH-52/{CYCLE}/1/report"
RELEASED, UNRELEASED, DECLINED = "ขอให้ซ่อมฝายก่อนฤดูแล้ง", "ฝายท้ายหมู่บ้านรั่วมาสองปี", "ขอสนามบินแห่งใหม่"
ANSWERS: Final = {"การซ่อมฝาย": "เพิ่มบทว่าด้วยการบำรุงรักษาฝายแล้ว", "ท่าอากาศยาน": "อยู่นอกอำนาจหน้าที่ของจังหวัด"}
AMENDMENT: Final = "การบำรุงรักษาฝาย"
LETTERS: Final = ("invitation", "minutes")


def write(url: str) -> dict[str, Any]:
    """Take Lampang's plan from an empty database to the governor's signature; return the hashes of what was stored."""
    open_engine(url, migrate=True).close()
    with tempfile.TemporaryDirectory() as folder, closing(Product(url, Path(folder))) as product:
        _consult(product)
        product.act(LAMPANG, "committee_resolution", {"meeting_no": "2/2569", "meeting_date": product.day()}, "approve")
        return {
            "moment": product.clock.now().isoformat(),
            "open": product.open(LAMPANG),
            "editions": editions(product),
            "downloads": downloads(product, _print(product)),
        }


def editions(product: Product) -> list[dict[str, Any]]:
    """Return the seal of each edition, and the objects and amounts that are read from its content."""
    found = []
    with product.engine.reading() as read:
        for number in (1, 2):
            edition, file = content_file(read, LAMPANG, number)
            content = edition_content(read, LAMPANG, number).content
            objects = {
                uid: [type(item.body).__name__, item.body.name, item.parent, sum(content.money(uid).values())]
                for uid, item in content.items.items()
            }
            found.append({"state": edition.state, "seal": edition.hash, "content": file.sha256, "objects": objects})
    return found


def downloads(product: Product, paths: list[str]) -> dict[str, str]:
    """Download files as the planner; return their hashes by path."""
    planner, hashes = product.browser(PLANNER), {}
    for path in paths:
        with planner.get(path) as answer:
            assert answer.status_code == 200, path
            hashes[path] = hashlib.sha256(answer.data).hexdigest()
    return hashes


def _consult(product: Product) -> None:
    to_the_hearing(product)
    ids = enter_opinions(product, RELEASED, UNRELEASED, DECLINED)
    product.clock.advance(days=10)
    product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "opinions": [], "summary": "ที่ประชุมขอให้ดูแลฝาย"})
    product.clock.advance(days=21)
    product.engine.run_due()
    for (topic, reason), members, how in zip(
        ANSWERS.items(), (ids[:2], ids[2:]), ("accepted", "declined"), strict=True
    ):
        group_opinions(product, topic, members, how, reason)
    with round_transaction(product) as (uow, round_):
        release_as_proposed(uow, round_, ids[:1])
    product.act(LAMPANG, "answer")
    add_content_object(product, chapter(AMENDMENT, "ซ่อมฝายทุกแห่งก่อนฤดูแล้ง"))
    product.act(LAMPANG, "amend_draft", {"edition": 2})
    with_effects(product.engine, LAMPANG)
    product.act(LAMPANG, "publish_answers", {}, "publish")


def _print(product: Product) -> list[str]:
    """Print the book; return the paths of the second edition's files and of the letters, which a download stores."""
    RemainingFormRenderer(product.engine, site="").print_due()
    with round_transaction(product) as (uow, _round):
        file = content_file(uow, LAMPANG, 2)[1]
        ask_for_book(uow, file)
        forms = sorted(
            uow.session.scalars(select(GeneratedDocument.format).where(GeneratedDocument.file_id == file.id))
        )
        path = f"/plans/{LAMPANG}/files/{file.id}"
    BookRenderer(product.engine, site="").print_due()
    return [
        path,
        *(f"{path}/papers/{form}" for form in (*forms, "book-pdf", "book-docx")),
        *(f"/plans/{LAMPANG}/letters/{kind}.{suffix}" for kind in LETTERS for suffix in ("pdf", "docx")),
    ]
