"""Reads the text of official letters from their Word files."""

from __future__ import annotations

import io
import zipfile

from lxml import etree
from sqlalchemy import select

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.plans.documents.official_letters.printing import build_letter_order, list_plan_letters
from saanphaen.workflows.plans.models import Document


def docx_text(docx: bytes) -> str:
    """Return the paragraphs of a file, one a line."""
    with zipfile.ZipFile(io.BytesIO(docx)) as file:
        body = etree.fromstring(file.read("word/document.xml"))
    return "\n".join(" ".join(paragraph.itertext()) for paragraph in body.iter("{*}p") if any(paragraph.itertext()))


def letters_of_all(engine: ProcessEngine) -> dict[str, str]:
    """Print every letter of every plan, and return the last of each kind."""
    with engine.reading() as read:
        letters = (
            letter for plan in read.session.scalars(select(Document)).all() for letter in list_plan_letters(read, plan)
        )
        return {letter.kind: docx_text(build_letter_order(read, letter).print("docx")[0]["docx"]) for letter in letters}
