"""Damaged documents: each is refused with a reason, or read and proposed for a plan, in time; no other error ends it.

50 of them run with all tests; `make fuzz` runs 20,000 (FUZZ_RUNS=n any other number, FUZZ_SEED=n others).
"""

from __future__ import annotations

import io
import os
import random
import re
import time
from zipfile import ZIP_DEFLATED, ZipFile

from saanphaen.web.cli.language import use_language
from saanphaen.web.core.text.imports.word_documents import describe_unreadable_document
from saanphaen.web.plans.projects.importing.store import dump_text
from saanphaen.web.plans.projects.importing.word_preview import summarise_text_import
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices, propose_text
from saanphaen.workflows.plans.content.objects.tree import Content
from tests.support.files.fuzzing import LONGEST, SEED, damaged
from tests.support.files.word_files import BOLD, PICTURE, document, p, r, table
from tests.support.files.word_text import GALLERY, TEXT, begun, bold, field
from tests.support.plans.word_chapter import thai_chapter
from tests.support.plans.word_import import BOOK, CHAPTERS
from tests.unit.plans.content.plans import FRAME

RUNS = int(os.environ.get("FUZZ_RUNS", "50"))
ITEM = '<w:numPr><w:ilvl w:val="1"/><w:numId w:val="1"/></w:numPr>'
LEVELS = "".join(
    f'<w:lvl w:ilvl="{at}"><w:start w:val="1"/><w:numFmt w:val="{way}"/><w:lvlText w:val="%1.%2"/></w:lvl>'
    for at, way in enumerate(("upperRoman", "thaiLetters"))
)
OF_AN_OFFICE = document(
    bold("สารบัญ"),
    p("บทที่ ๑ ข้อมูล\t1"),
    p(begun("TOC"), "ก", field("end")),
    bold("บทที่ ๑"),
    bold("ข้อมูล", size=40),
    f"<w:sdt><w:sdtPr><w:docPartObj>{GALLERY}</w:docPartObj></w:sdtPr><w:sdtContent>{TEXT}</w:sdtContent></w:sdt>",
    p("ว่าง", style=2),
    p("ข้อ", said=ITEM),
    p(PICTURE, r("น้ํา", BOLD), f"<w:del>{r('เก่า')}</w:del>", "โทร 054 265 014"),
    p(f'<w:r><w:footnoteReference w:id="2"/><w:pict><w:txbxContent>{TEXT}</w:txbxContent></w:pict></w:r>'),
    table(
        ("อำเภอ", ">งบ (ล้านบาท)"),
        ("^", "2567", "2568"),
        ("งาว", "1.5", table(("ก", "ข"))),
        ("เถิน", "2", "-"),
        ("รวม", "4", ""),
    ),
    numbering=f'<w:abstractNum w:abstractNumId="1">{LEVELS}</w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="1"/></w:num>',
    footnotes=f'<w:footnote w:id="2">{TEXT}</w:footnote>',
)
RICH = thai_chapter()
ODD = (
    "",
    "0",
    "-1",
    "9",
    "199",
    "999999",
    "9" * 40,
    "๑",
    "²",
    "1e999",
    "nan",
    "|",
    " ",
    "%9",
    "•",
    "restart",
    "บทที่ 1",
    "รวม",
)
PLACES = (re.compile(r'(?<=")[^"<>=]*(?="[ />])'), re.compile(r"(?<=>)[^<>]+(?=</w:t>)"))
"""Values of attributes, and texts."""
WHOLE = re.compile(r"<(w:(?:r|p|tc|tr|lvl))>(?:(?!<\1>).)*?</\1>|<[^<>]*/>")


def changed(xml: str, chance: random.Random) -> str:
    """Return XML that mostly stays well-formed: with odd values and texts, and elements lost, doubled or misplaced."""
    for _ in range(chance.randint(1, 12)):
        pattern = chance.choice((*PLACES, WHOLE))
        if found := list(pattern.finditer(xml)):
            one, other = chance.choice(found), chance.choice(found)[0]
            piece = chance.choice((one[0] * 2, other, "" if pattern is WHOLE else chance.choice(ODD)))
            xml = xml[: one.start()] + piece + xml[one.end() :]
    return xml


def damaged_file(chance: random.Random) -> bytes:
    content, way = chance.choice((OF_AN_OFFICE, RICH, BOOK)), chance.random()
    if way < 0.05:
        return damaged(content, chance)
    written = io.BytesIO()
    with ZipFile(io.BytesIO(content)) as old, ZipFile(written, "w", ZIP_DEFLATED) as new:
        names = [name for name in old.namelist() if not name.endswith(("png", "odttf"))]
        unlucky = chance.choice((chance.choice(names), "word/document.xml", "word/document.xml"))
        for name in old.namelist():
            part = old.read(name)
            if name == unlucky:
                part = damaged(part, chance) if way < 0.15 else changed(part.decode(), chance).encode()
            new.writestr(name, part)
    return written.getvalue()


def is_read(content: bytes, into: str | None) -> bool:
    try:
        text = read_text(content)
    except FileUnreadable as error:
        describe_unreadable_document(error, "a.docx")
        return False
    plan, choices = Content(FRAME, CHAPTERS), TextImportChoices(into=into)
    proposal = propose_text(plan, text, choices, share=None, as_printed=lambda *_asked: CHAPTERS[0].body.blocks)
    assert dump_text(text)
    assert summarise_text_import(proposal)
    assert not any(one.is_too_long for one in proposal.chapters), "the plan would refuse a chapter"
    return True


def test_a_damaged_document_is_read_or_refused_in_time() -> None:
    read = 0
    with use_language("th"):
        for number in range(RUNS):
            chance = random.Random(f"{SEED}:{number}")
            content, began = damaged_file(chance), time.process_time()
            try:
                read += is_read(content, chance.choice((None, "data")))
            except Exception as fault:
                raise AssertionError(f"document {SEED}:{number}: {fault!r}") from fault
            assert time.process_time() - began < LONGEST, number
    assert read > RUNS / 2, "most damage is to get past the parser"
