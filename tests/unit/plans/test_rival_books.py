"""Several plan books in one edition cause a warning, except for a PDF with its source file."""

from __future__ import annotations

import pytest

from saanphaen.workflows.core.files.kinds import DOCX, PDF, XLSX
from saanphaen.workflows.plans.editions.duplicate_files import multiple_book_names
from saanphaen.workflows.plans.models import PlanFile

TYPES = {"pdf": PDF, "docx": DOCX, "xlsx": XLSX}


@pytest.mark.parametrize(
    ("names", "are_rivals"),
    [
        ((), False),
        (("แผน.docx",), False),
        (("แผน.docx", "แผน.pdf"), False),
        (("แผน.docx", "แผน.xlsx"), True),
        (("แผนเก่า.docx", "แผน.pdf"), True),
        (("แผน.docx", "แผน.pdf", "ตาราง.xlsx"), True),
    ],
)
def test_several_books_are_rivals_but_for_a_pdf_beside_its_source(names: tuple[str, ...], are_rivals: bool) -> None:
    files = [PlanFile(role="plan", name=name, media_type=TYPES[name.rpartition(".")[2]]) for name in names]

    assert multiple_book_names(files) == (names if are_rivals else ())
