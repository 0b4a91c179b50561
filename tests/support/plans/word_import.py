"""Proposes the text of Word files, including an exported plan book, as changes to chapters."""

from __future__ import annotations

from saanphaen.web.plans.projects.importing.store import dump_text, load_text
from saanphaen.workflows.core.richtext.blocks import Block, Run
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices, TextProposal, propose_text
from saanphaen.workflows.plans.content.imports.paragraphs import text_of
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.plan_book.word import as_word_book
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from tests.support.files.word_files import document, p, table
from tests.support.imports.list_files import rewritten
from tests.support.plans.printing import ODD, SEALED, as_file, blocks
from tests.support.plans.word_chapter import NUMBERING, map_png, picture
from tests.unit.plans.content.plans import FRAME, plan

TITLE = p("บท", style=1)
MAP = {"map.png": map_png()}
SMALL = table(("ก", "ข"), ("1", "2"))
IMAGE = p(picture("map.png"))
WIDE = [" | ".join([name, *[cell] * 12]) for name, cell in (("อำเภอ", "ปี"), ("เถิน", "1,234,567"))]
TEXT = ("#หัวข้อ", "ฝนดี", "+หนึ่ง", "+สอง", "+สาม", "-ข้าว", "1. พิมพ์เลขเอง", " ", *WIDE, "ที่มา", "ก | ข", "งาว | ")
BOLD = Block(id="bold", runs=(Run(text="1.1 ", bold=True), Run(text="หนา ", bold=True), Run(text="เอน", italic=True)))


def proposed(file: bytes, *chapters) -> TextProposal:
    text = load_text(dump_text(read_text(file)))
    return propose_text(
        Content(FRAME, chapters), text, TextImportChoices(), share=None, as_printed=lambda *_asked: None
    )


def imported(*body: str, **parts) -> tuple[Block, ...]:
    return proposed(document(TITLE, *body, **{"related": MAP, "numbering": NUMBERING} | parts)).changes[0].text.blocks


def chapter(uid: str, parent: str | None, name: str, *text: Block) -> Item[Section]:
    return Item(uid=uid, parent=parent, revision=1, body=Section(name=name, blocks=text))


CHAPTERS = (
    chapter("data", None, "ข้อมูล", *blocks(*TEXT)),
    chapter("empty", "data", "ว่าง"),
    chapter("third", "empty", "ชั้นสาม"),
    chapter("fourth", "third", ODD, BOLD, *blocks("#ในชั้นสี่", "ลึก")),
    chapter("issues", None, "ประเด็นการพัฒนา", *blocks("เกริ่น")),
)


LAID_OUT = lay_out_book(as_file(plan(*CHAPTERS, without="chapter")), SEALED, DocumentStyle())


BOOK = as_word_book(LAID_OUT, DocumentStyle(), [1] * len(LAID_OUT.entries))


def back(*edits: tuple[str, str], into=CHAPTERS, book=BOOK, source=CHAPTERS, **choices) -> TextProposal:
    text = read_text(rewritten(book, *((old.encode(), new.encode()) for old, new in edits)))
    was = {chapter.uid: chapter.body.blocks for chapter in source}
    return propose_text(
        Content(FRAME, into),
        text,
        TextImportChoices(**choices),
        share=None,
        as_printed=lambda chapter, _noted: was[chapter.uid],
    )


def texts(proposal: TextProposal) -> dict[str, list[str]]:
    return {
        f"{change.number} {change.item.body.name}": list(map(text_of, change.text.blocks))
        for change in proposal.changes
    }
