"""Builds paragraphs and fields of Word documents, and returns what the text reader finds in them."""

from __future__ import annotations

from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from tests.support.files.word_files import BOLD, document, p, r

GALLERY = '<w:docPartGallery w:val="Table of Contents"/>'
TEXT = p("จังหวัดมีภูเขาล้อมรอบ พื้นที่ราบอยู่ตามลำน้ำสายหลัก")


def lines(*body: str, **parts: str) -> list[str]:
    passages = read_text(document(*body, **parts)).passages
    return [
        line
        for passage in passages
        for line in passage.lines or [f"{'#' * passage.level or passage.label} {passage.text}".strip()]
    ]


def headings(*body: str) -> list[str]:
    return [line for line in lines(*body) if line.startswith("#")]


def notes(*body: str, **parts: str) -> list[tuple[str, int, str]]:
    return [(note.code, note.block, note.text) for note in read_text(document(*body, **parts)).notes]


def bold(text: str, said: str = "", size: int = 0) -> str:
    return p(r(text, f'{BOLD}<w:szCs w:val="{size}"/>'), said=said)


def field(step: str) -> str:
    return f'<w:r><w:fldChar w:fldCharType="{step}"/></w:r>'


def begun(instruction: str) -> str:
    return f"{field('begin')}<w:r><w:instrText>{instruction}</w:instrText></w:r>{field('separate')}"
