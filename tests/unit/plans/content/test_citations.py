"""A cited baseline in sealed files, copies, lists and the plan book."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal

import pytest

from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.plans.content.new_plan.copying import detach_with_parts, shift_years
from saanphaen.workflows.plans.content.objects.citations import baseline_from
from saanphaen.workflows.plans.content.objects.codec import dumps, to_plain, validated_body
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.objects.values import Baseline, Citation, MeasureLink, Place
from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.plan_book.word import as_word_book
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from tests.support.imports.list_files import workbook
from tests.support.plans.content_files import exported, lay
from tests.support.plans.printing import SEALED, as_file
from tests.unit.plans.content.plans import plan

CITED = Citation(series=2, period="2025", period_kind="year", version=3, value=Decimal("1.50"), source="สศก.")
LINK = MeasureLink(catalogue="TH-52", id=1, series=2, name="ผลผลิต", unit="ร้อยละ")


def linked(**cited):
    return plan(indicator={"measure": LINK, "baseline": baseline_from(replace(CITED, **cited))})


def test_an_unlinked_indicator_is_encoded_without_the_link_fields():
    body = validated_body(Indicator(name="a", source="b", baseline=Baseline(value=Decimal(5), year=2025)))
    assert dumps(to_plain(body)) == '{"baseline":{"value":"5","year":2025},"name":"a","source":"b"}'


def test_the_next_plan_and_a_cluster_keep_the_citation():
    sealed = read_file(as_file(linked()))
    for body in (shift_years(sealed.items["indicator"].body, 5), detach_with_parts(sealed, "indicator")[0].body):
        assert (validated_body(body).measure, validated_body(body).citation) == (LINK, CITED)


def test_a_returned_workbook_and_imported_results_keep_the_citation():
    assert lay(linked(), exported(linked())).items == []
    rows = [("ตัวชี้วัด", "หน่วย", "2566", "2567"), (linked().items["indicator"].body.name, "ร้อยละ", 8, 9)]
    body = validated_body(lay(linked(), workbook(*rows)).after.items["indicator"].body)
    assert (body.values[0].actual, body.citation) == (8, CITED)


def test_the_printed_source_does_not_come_back_from_word_as_chapter_text():
    book = lay_out_book(as_file(linked()), SEALED, DocumentStyle())
    assert "ที่มาของค่าฐาน" not in repr(read_text(as_word_book(book, DocumentStyle(), [1] * len(book.entries))))


def test_another_area_ends_the_link():
    body = validated_body(replace(linked().items["indicator"].body, place=Place(area="5205")))
    assert (body.measure, body.citation, body.source, body.baseline.value) == (None, None, "", CITED.value)


@pytest.mark.parametrize(
    ("period", "kind", "printed"),
    [
        ("2025", "year", "(ปี 2568)"),
        ("2025-Q2", "fiscal_quarter", "(ไตรมาส 2 ปีงบประมาณ 2568)"),
        ("2025-12", "month", "(ธันวาคม 2568)"),
        ("2025-12-05", "day", "(5 ธันวาคม 2568)"),
    ],
)
def test_the_book_prints_the_period_and_the_source(period, kind, printed):
    book = repr(
        lay_out_book(as_file(linked(period=period, period_kind=kind)), SEALED, DocumentStyle(digits=Digits.ARABIC))
    )
    assert printed in book
    assert "ที่มาของค่าฐาน “ผลผลิตข้าวอินทรีย์เพิ่มขึ้นร้อยละ 6”: ผลผลิต จาก สศก." in book
