"""Measures the job that prints a 300-page book with 60 tables and 40 images: `python -m tests.benchmarks.plan_book`."""

from __future__ import annotations

import io
import logging
import os
import random
import re
import tempfile
import time
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import structlog
from PIL import Image

from tests.benchmarks.databases import STORES
from tests.support.drafting import LAMPANG, bring_to_draft
from tests.support.product import Product
from tests.support.rich_chapter import numbered, paragraph
from web.core.composition import EXTENSION
from workflows.content import commands, queries
from workflows.content.images import add_image
from workflows.content.kinds import Section
from workflows.files.reencoding import reencode
from workflows.papers.books import Bindery, ask_for_book, book_beside
from workflows.richtext.blocks import Block, BlockKind, Run
from workflows.richtext.grid import table_of

TARGET_SECONDS = 30
CHAPTERS = 20  # each with three tables and two images
WORDS = ("จังหวัด", "พัฒนา", "เกษตร", "ประชาชน", "แหล่งน้ำ", "ส่งเสริม", "การ", "และ", "ชุมชน", "รายได้", "ท่องเที่ยว", " ")


def picture(chance, kind):
    """Return a distinct 1600 by 1200 image: a smooth JPEG like a photograph, or a PNG with flat areas like a map."""
    small, file = Image.frombytes("RGB", (160, 120), chance.randbytes(160 * 120 * 3)), io.BytesIO()
    small.resize((1600, 1200), Image.Resampling.BICUBIC if kind == "jpeg" else Image.Resampling.NEAREST).save(
        file, kind
    )
    return reencode(file.getvalue())


def blocks_of(chance, images):
    def text(words):
        return "แผน" + "".join(chance.choices(WORDS, k=words))

    for years in (3, 5, 8):
        yield paragraph(text(4), kind=BlockKind.HEADING)
        yield from (paragraph(text(100)) for _ in range(17))
        yield Block(runs=(Run(text=text(20)), Run(footnote=text(10))))
        yield from (numbered(text(10), level=at % 3) for at in range(6))
        rows = [[text(4), *(f"{chance.randrange(10**8):,}" for _ in range(years))] for _ in range(25)]
        table = table_of([["รายการ", *map(str, range(2563, 2563 + years))], *rows], header_rows=1)
        yield Block(kind=BlockKind.TABLE, table=table, caption=text(5), source=text(3))
    yield from (Block(kind=BlockKind.IMAGE, image=replace(one, width=80), caption=text(5)) for one in images)


def measure(product):
    chance, engine, store = random.Random(1), product.engine, product.app.extensions[EXTENSION].files
    bring_to_draft(product)
    for _ in range(CHAPTERS):
        encoded = [picture(chance, kind) for kind in ("jpeg", "png")]
        with engine.unit_of_work() as uow:
            blocks = enumerate(blocks_of(chance, [add_image(uow, store, LAMPANG, one) for one in encoded]))
            commands.add(
                uow, LAMPANG, Section(name="ข้อมูล", blocks=tuple(replace(one, id=f"b{at}") for at, one in blocks))
            )
    with engine.unit_of_work() as uow:
        ask_for_book(uow, queries.content_file(uow, LAMPANG, None)[1])
    started, used = time.perf_counter(), sum(os.times()[:4])
    Bindery(engine, site="", files=store).print_due()
    seconds, used = time.perf_counter() - started, sum(os.times()[:4]) - used
    with engine.reading() as read:
        book = book_beside(read.session, queries.content_file(read, LAMPANG, None)[1])
        pages = len(re.findall(rb"/Type\s*/Page\b", book.pdf))
        assert pages >= 300, (pages, book.troubles)
    print(
        f"book/pdf-and-word: {pages} pages, {3 * CHAPTERS} tables and {2 * CHAPTERS} images in {seconds:.1f} s,"
        f" {used:.1f} s of CPU (target {TARGET_SECONDS} s: {'met' if seconds <= TARGET_SECONDS else 'MISSED'})"
    )


def main():
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    with (
        STORES["sqlite"]() as store,
        tempfile.TemporaryDirectory() as folder,
        closing(Product(store.database(), Path(folder))) as product,
    ):
        measure(product)


if __name__ == "__main__":
    main()
