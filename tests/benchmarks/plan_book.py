"""Measures the job that prints a plan as a digitally sealed PDF and as Word.

The book has 300 pages, 60 tables and 40 images.
"""

from __future__ import annotations

import io
import os
import random
import time
from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from typing import Any

from PIL import Image
from pypdf import PdfReader

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.core.files.reencoding import reencode
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.core.richtext.blocks import Run as TextRun
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.storage.images import add_image
from saanphaen.workflows.plans.documents.book_jobs import BookRenderer, find_book_job
from saanphaen.workflows.plans.seals.verification import read_seal
from tests.benchmarks.measuring import (
    database_and_folder,
    seconds_since,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.plans.drafting import LAMPANG, bring_to_draft
from tests.support.plans.rich_chapter import numbered, paragraph
from tests.support.plans.seals import bring_to_signature, seal_of, sign_plan
from tests.support.product import Product

PAGES_PER_CHAPTER = 15
CHAPTERS = 20  # each with three tables and two images
WORDS = ("จังหวัด", "พัฒนา", "เกษตร", "ประชาชน", "แหล่งน้ำ", "ส่งเสริม", "การ", "และ", "ชุมชน", "รายได้", "ท่องเที่ยว", " ")


def _picture(rng: random.Random, kind: str) -> Any:
    """Return a distinct 1600 by 1200 image: a smooth JPEG like a photograph, or a PNG with flat areas like a map."""
    small = Image.frombytes("RGB", (160, 120), rng.randbytes(160 * 120 * 3))
    file = io.BytesIO()
    small.resize((1600, 1200), Image.Resampling.BICUBIC if kind == "jpeg" else Image.Resampling.NEAREST).save(
        file, kind
    )
    return reencode(file.getvalue())


def _blocks(rng: random.Random, images: Sequence[Any]) -> Iterator[Block]:
    def text(word_count: int) -> str:
        return "แผน" + "".join(rng.choices(WORDS, k=word_count))

    for years in (3, 5, 8):
        yield paragraph(text(4), kind=BlockKind.HEADING)
        yield from (paragraph(text(100)) for _ in range(17))
        yield Block(runs=(TextRun(text=text(20)), TextRun(footnote=text(10))))
        yield from (numbered(text(10), level=index % 3) for index in range(6))
        rows = [[text(4), *(f"{rng.randrange(10**8):,}" for _ in range(years))] for _ in range(25)]
        table = build_table([["รายการ", *map(str, range(2563, 2563 + years))], *rows], header_rows=1)
        yield Block(kind=BlockKind.TABLE, table=table, caption=text(5), source=text(3))
    yield from (Block(kind=BlockKind.IMAGE, image=replace(image, width=80), caption=text(5)) for image in images)


def _write_chapters(product: Product, chapters: int) -> None:
    rng = random.Random(1)
    store = product.app.extensions[EXTENSION].files
    bring_to_draft(product)
    for _ in range(chapters):
        encoded = [_picture(rng, kind) for kind in ("jpeg", "png")]
        with product.engine.unit_of_work() as uow:
            images = [add_image(uow, store, LAMPANG, picture) for picture in encoded]
            blocks = tuple(replace(block, id=f"b{index}") for index, block in enumerate(_blocks(rng, images)))
            commands.add(uow, LAMPANG, Section(name="ข้อมูล", blocks=blocks))


def _content_file(uow: UnitOfWork) -> Any:
    return queries.content_file(uow, LAMPANG, 1)[1]


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the job's time and the book's size. The job hardly uses the database, so it runs on SQLite alone."""
    if run.store.name != "sqlite":
        return
    chapters = run.full_or_quick(CHAPTERS, 1)
    with database_and_folder(run) as (database, folder), closing(Product(database, folder)) as product:
        _write_chapters(product, chapters)
        seal = seal_of(product)
        seal.create()
        bring_to_signature(product)
        sign_plan(product)
        began = time.perf_counter()
        cpu_before = sum(os.times()[:4])
        BookRenderer(product.engine, site="", files=product.app.extensions[EXTENSION].files, seal=seal).print_due()
        yield seconds_since(run, "plan-book", began)
        yield run.row("plan-book/cpu", sum(os.times()[:4]) - cpu_before, unit="s")
        with product.engine.reading() as read:
            book = find_book_job(read.session, _content_file(read))
            assert book is not None
            assert book.pdf, book.troubles
            assert read_seal(read.session, book.pdf, read.now).refusal is None
            pages = len(PdfReader(io.BytesIO(book.pdf)).pages)
            assert pages >= PAGES_PER_CHAPTER * chapters, (pages, book.troubles)
        yield run.row("plan-book/pages", pages, unit="pages")
