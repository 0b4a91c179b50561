"""Likely duplicates across plans, and the provinces that a cluster's project serves."""

from __future__ import annotations

from dataclasses import replace

import pytest

from saanphaen.workflows.plans.content.checks.findings import Gap, list_open_findings
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.projects.served_provinces import provinces_in
from saanphaen.workflows.plans.content.similarity.across_plans import LocatedProject, Proximity, likely_duplicates
from saanphaen.workflows.plans.documents.forms import fill_forms
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from tests.support.plans.printing import SEALED
from tests.unit.plans.content.plans import FRAME, plan

CLUSTER = replace(FRAME, plan="FY2571-NEW/NU1", unit="NU1", level="cluster")
DREDGING = "โครงการขุดลอกแม่น้ำปิงช่วงรอยต่อ"


def sited(uid: str, name: str, area: str = "", *point: str) -> LocatedProject:
    return LocatedProject("NU1", uid, name, "", [area] if area else [], [point] if point else [])


def test_like_works_are_found_the_nearest_first_and_nothing_is_its_own_duplicate() -> None:
    own = sited("own", DREDGING, "501902", "18.628", "98.972")
    others = [
        sited("far", f"{DREDGING} ระยะที่ 2", "520801"),
        sited("road", "โครงการปรับปรุงถนนเลียบแม่น้ำปิง", "501902"),
        sited("other bank", "ขุดลอกแม่น้ำปิงรอยต่อ", "510105", "18.621", "98.969"),
        own,
        sited("same", "การขุดลอกแม่น้ำปิง ช่วงรอยต่อ", "501902"),
        sited("nameless", ""),
    ]

    found = likely_duplicates([own, sited("empty", "")], others)

    assert found == [[(4, Proximity.SAME), (2, Proximity.CLOSE), (0, Proximity.ELSEWHERE)], []]


def test_a_clusters_project_serves_what_it_names_and_where_it_lies_and_its_forms_say_so() -> None:
    alone, shared = plan(frame=CLUSTER), plan(frame=CLUSTER, project={"provinces": ("TH-51",)})

    def naming(content) -> list[str]:
        forms = fill_forms(file_of_items(content.frame, content.items.values()), SEALED, DocumentStyle())
        rows = (row for sheet in (*forms.summary, *forms.briefs) for table in sheet.tables for row in table.rows)
        return [line for row in rows for cell in row for line in cell.text.splitlines() if "ได้รับประโยชน์" in line]

    assert [Gap.ONE_PROVINCE in {one.code for one in list_open_findings(it)} for it in (alone, shared)] == [True, False]
    assert (naming(shared), naming(plan())) == (["จังหวัดที่ได้รับประโยชน์: จ.ลำพูน จ.ลำปาง"] * 2, [])
    assert provinces_in(["NU1", "5206"]) == ["TH-50", "TH-51", "TH-52", "TH-58"]


@pytest.mark.parametrize(
    ("name", "other", "is_alike"),
    [
        ("โครงการป้องกัน แก้ไขปัญหาไฟป่าและหมอกควัน โดยการมีส่วนร่วม", "ป้องกันไฟป่าและหมอกควันแนวเขตรอยต่อจังหวัด", True),
        ("ส่งเสริมการผลิตกาแฟคุณภาพอย่างยั่งยืน", "ยกระดับกาแฟคุณภาพแบบครบวงจร", True),
        ("ส่งเสริมและพัฒนาศักยภาพผู้สูงอายุ", "ส่งเสริมและพัฒนาศักยภาพการท่องเที่ยว", False),
        ("พัฒนาศักยภาพจังหวัด", "โครงการพัฒนาศักยภาพจังหวัด", True),
    ],
)
def test_stock_phrases_neither_hide_nor_make_a_duplicate(name, other, is_alike):
    assert any(likely_duplicates([sited("a", name)], [sited("b", other)])) == is_alike
