"""Text matching suggests links to national plans and detects duplicate projects."""

import pytest

from saanphaen.workflows.imports.readers.kinds.projects.duplicates import find_duplicates, project_identity
from saanphaen.workflows.plans.content.objects.kinds import Issue, Project
from saanphaen.workflows.plans.content.objects.values import Party
from saanphaen.workflows.plans.content.similarity.similar_pairs import areas_of, find_similar_pairs
from tests.support.organization.demo_people import browser_of
from tests.support.pages.edit_forms import send_edit_form
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.working_copy import FINDINGS
from tests.support.plans.writing import WRITERS, add_content_object, content_of


def test_national_links_are_suggested_until_a_person_confirms_them(drafting):
    planner = browser_of(drafting, WRITERS)
    page = f"{FINDINGS}/above?uid={add_content_object(drafting, Issue(name='เศรษฐกิจสร้างสรรค์ (การท่องเที่ยว)'))}"
    suggested = "//*[@data-suggested]//input[not(@checked)]/@value"

    assert fetch_texts(planner, page, suggested) == ["strategy:ด้านที่ 2", "master:ประเด็นที่ 5"]
    send_edit_form(planner, page, {"node": "master:ประเด็นที่ 5"})
    assert fetch_texts(planner, page, suggested) == ["strategy:ด้านที่ 2"]


def test_only_the_same_college_counts_a_project_twice(drafting):
    colleges = ("วิทยาลัยเทคนิคปัว", "วิทยาลัยเทคนิคน่าน", "วิทยาลัยเทคนิคน่าน")
    uids = [add_content_object(drafting, Project(name="จัดการอาชีวะ", parties=(Party(name=name),))) for name in colleges]
    assert [[pair.first.uid, pair.later.uid] for pair in find_similar_pairs(content_of(drafting))] == [uids[1:]]


@pytest.mark.parametrize(
    ("first", "second", "is_repeat"),
    [
        (("ถนน", "อบต.ปอน"), ("ถนน", "เทศบาลตำบลงอบ"), False),
        (("ถนน", "อบต.ปอน"), ("ถนน", "องค์การบริหารส่วนตำบลปอน"), True),
        (("ถนน", "อบต.ปอน"), ("ถนน", "แขวงทางหลวงชนบท"), True),
        (("อาหารกลางวัน", "โรงเรียนบ้านดอน"), ("อาหารกลางวัน", "โรงเรียนบ้านดอย"), False),
        (("ก่อสร้างถนนบ้านนาคาพร้อมราง", ""), ("ก่อสร้างถนนบ้านนาฝาพร้อมราง", ""), False),
    ],
)
def test_works_at_different_institutions_or_villages_are_not_repeats(first, second, is_repeat):
    projects = [project_identity(name, "", None, areas_of("TH-55"), office) for name, office in (first, second)]
    assert any(find_duplicates(projects)) == is_repeat
