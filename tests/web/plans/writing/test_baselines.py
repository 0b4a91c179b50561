"""Picking, updating and following a baseline on the pages, and what each reader sees."""

from __future__ import annotations

from decimal import Decimal

import pytest

from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.plans.content.baselines.catalogue import CatalogueValue
from saanphaen.workflows.plans.content.baselines.commands import set_baseline_from_catalogue, unlink
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Issue
from saanphaen.workflows.plans.content.objects.values import Baseline
from tests.support.data.catalogue import NAME, SOURCE, UNIT
from tests.support.data.statistics import imported
from tests.support.organization.demo_people import browser_of
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.drafting import LAMPANG as PLAN_KEY
from tests.support.plans.plan_pages import files_of, send
from tests.support.plans.working_copy import FINDINGS, sign, to_signature
from tests.support.plans.writing import DESK, WRITERS, add_content_object, content_of, form_in, save_object_form
from tests.support.plans.writing_pages import LINK, OFFERED, PICK, TARGETS, record


@pytest.fixture
def planner(drafting):
    return browser_of(drafting, WRITERS)


@pytest.fixture
def uid(drafting, planner):
    record(drafting, {"2024": 4000, "2025": 4321})
    uid = add_content_object(
        drafting, Indicator(name=f"{NAME}ต่อปี", values=TARGETS), add_content_object(drafting, Issue(name="ท่องเที่ยว"))
    )
    (value,) = fetch_texts(planner, f"{DESK}/{uid}", OFFERED)
    assert OpenForm(planner, f"{DESK}/{uid}", containing="/baseline").send({"value": value}).status_code == 303
    return uid


def test_linking_says_whether_the_baseline_changed(drafting, planner, uid):
    record(drafting, {"2025": 5000})
    (value,) = fetch_texts(planner, f"{DESK}/{uid}", OFFERED)
    with drafting.engine.unit_of_work(drafting.holder(WRITERS).actor) as uow:
        assert [set_baseline_from_catalogue(uow, PLAN_KEY, uid, value) for _time in range(2)] == [True, False]


def test_a_value_in_another_unit_than_the_targets_is_taken_only_after_the_unit_is_changed(drafting, planner):
    record(drafting, {"2025": 4321})
    uid = add_content_object(drafting, Indicator(name=NAME, unit="พันคน", values=TARGETS))
    (value,) = fetch_texts(planner, f"{DESK}/{uid}", OFFERED)

    refused = OpenForm(planner, f"{DESK}/{uid}", containing="/baseline").send({"value": value})
    assert (refused.status_code, "พันคน" in refused.text) == (422, True)
    assert content_of(drafting).items[uid].body.baseline is None

    save_object_form(planner, uid, {"unit": UNIT})
    OpenForm(planner, f"{DESK}/{uid}", containing="/baseline").send({"value": value})
    assert content_of(drafting).items[uid].body.baseline.value == 4321


@pytest.mark.parametrize(
    ("typed", "published", "differs"),
    [
        ("%", "ร้อยละ", False),
        ("ล้าน บาท ", "ล้านบาท", False),
        ("บาท/คน", "บาทต่อคน", False),
        ("บาท/คน", "บาท", True),
        ("ร้อยละ", "คน", True),
    ],
)
def test_another_spelling_is_not_another_unit(typed, published, differs):
    value = CatalogueValue(Measure(unit=published), None, None)
    assert value.has_other_unit_than(Indicator(unit=typed, values=TARGETS)) is differs


def test_unlinking_says_whether_there_was_a_link(drafting, uid):
    with drafting.engine.unit_of_work(drafting.holder(WRITERS).actor) as uow:
        assert [unlink(uow, PLAN_KEY, uid) for _time in range(2)] == [True, False]


def test_staff_follow_a_sealed_number_and_reviewers_read_its_source_as_text(drafting, planner, uid):
    (source,) = fetch_texts(planner, f"{DESK}/{uid}", LINK)
    assert fetch_texts(planner, f"{DESK}/{content_of(drafting).items[uid].parent}", LINK) == [source]
    agency = browser_of(drafting, "agency@TH-52-AGRI")
    assert ["9,876" in one.get(source).text for one in (planner, agency)] == [True, False]
    send(planner)
    to_signature(drafting)
    sign(drafting)
    edition = next(f"/plans/{LAMPANG}/files/{one.id}/content" for one in files_of(drafting) if one.role == "content")
    record(drafting, {"2025": 4567})
    (value,) = fetch_texts(planner, f"{FINDINGS}?kind=baseline_revised", OFFERED)
    OpenForm(planner, f"{DESK}/{uid}", containing="/baseline").send({"value": value})
    assert content_of(drafting).items[uid].body.baseline.value == 4567

    reviewer = browser_of(drafting, "nesdc@TH")
    for page in (edition, f"{edition}/summary"):
        assert fetch_texts(planner, page, LINK) == [source]
        text = reviewer.get(page).text
        assert [one in text for one in ("4,321", SOURCE, "4,567", "/data/measures")] == [True, True, False, False]
    assert "4,321" in planner.get(source).text
    (use,) = set(fetch_texts(agency, source, "//a[contains(@href, 'to=')]/@href"))
    assert agency.get(use).location == f"{edition}#object-{uid}"
    newest = [one for one in files_of(drafting) if one.role == "content"][-1]
    (changes,) = fetch_texts(planner, f"/plans/{LAMPANG}/files/{newest.id}/content/compare?about={uid}", "//main")
    assert ("4,321" in changes, "4,567" in changes) == (True, True)


@pytest.mark.parametrize("fields", [{"baseline": "5"}, {"baseline": ""}, {"baseline_year": "2560"}, {"unit": "พันคน"}])
def test_typing_over_a_baseline_removes_its_source_from_the_plan_and_the_open_form(drafting, planner, uid, fields):
    form = form_in(planner.get(f"{DESK}/{uid}"), uid) | fields
    answer = planner.post(f"{DESK}/{uid}", form, headers={"Accept": "application/json"}).json
    body = content_of(drafting).items[uid].body
    assert (answer["values"]["source"], body.source, body.citation) == ("", "", None)
    assert fetch_texts(planner, f"{DESK}/{uid}", LINK) == []


def test_a_form_opened_before_an_update_keeps_the_new_link(drafting, planner, uid):
    form = form_in(planner.get(f"{DESK}/{uid}"), uid)
    record(drafting, {"2026": 5000})
    OpenForm(planner, f"{DESK}/{uid}", containing="/baseline").send(
        {"value": fetch_texts(planner, f"{DESK}/{uid}", OFFERED)[0]}
    )
    planner.post(f"{DESK}/{uid}", form | {"formula": "นับ"})
    body = content_of(drafting).items[uid].body
    assert (body.formula, body.citation.period) == ("นับ", "2026")
    assert "5,000" in planner.get(f"{DESK}/changes").text
    save_object_form(planner, uid, {"source": "สำรวจเอง"})
    OpenForm(planner, f"{DESK}/{uid}", containing="/baseline").send({"unlink": "1"})
    body = content_of(drafting).items[uid].body
    assert (body.source, body.measure, body.baseline) == ("สำรวจเอง", None, Baseline(value=Decimal(5000), year=2026))


def test_a_new_indicator_starts_from_an_earlier_period_of_a_district(drafting, planner):
    record(drafting, {"2025": 100})
    record(drafting, {"2023": None, "2024": 7, "2025": 8}, area="5205")
    foreign = record(drafting, {"2025": 9}, catalogue="TH-50", name="ของเชียงใหม่")
    assert "ของเชียงใหม่" not in planner.get(f"{PICK}?measure={foreign.measure_id}&series={foreign.id}").text
    assert fetch_texts(planner, f"{PICK}?q=ข้าว", OFFERED) == []
    page = f"{PICK}?q=ท่องเที่ยว"
    for _level in ("series", "periods"):
        page = fetch_texts(planner, page, "//*[@data-choice]//a[@class='small']/@href")[-1]
    form = form_in(planner.get(page), "/baseline") | {"value": fetch_texts(planner, page, OFFERED)[-1]}
    assert planner.post(PICK, form).location == planner.post(PICK, form).location
    (item,) = content_of(drafting).every(Indicator)
    assert (item.body.area, item.body.baseline.value, item.body.baseline.year) == ("5205", 7, 2024)


def test_a_baseline_sealed_before_the_import_is_a_link_only_where_the_catalogue_agrees(drafting, planner):
    for number in (4321, 4322):
        add_content_object(
            drafting, Indicator(name=NAME, unit=UNIT, baseline=Baseline(value=Decimal(number), year=2025))
        )
    add_content_object(
        drafting, Indicator(name=f"{NAME} หญิง", unit=UNIT, baseline=Baseline(value=Decimal(2000), year=2025))
    )
    send(planner)
    drafting.act(LAMPANG, "draft", {"edition": 1})
    record(drafting, {"2025": 4321})
    record(drafting, {"2025": 2000}, dimensions={"เพศ": "หญิง"}, label=f"{NAME} หญิง")
    file = next(one for one in files_of(drafting) if one.role == "content")
    assert fetch_texts(planner, f"/plans/{LAMPANG}/files/{file.id}/content", "//a[@data-baseline]") == [
        "4,321 (พ.ศ. 2568)",
        "2,000 (พ.ศ. 2568)",
    ]


def test_the_grand_total_is_offered_listed_and_named_by_an_undo(drafting, planner):
    rows = (f"รวม,2567,จำนวนประชากร,{part},คน" for part in ("ชาย,190", "หญิง,220", "รวม,410"))
    url = imported(planner, "\n".join(["อำเภอ,ปี,รายการ,เพศ,จำนวน,หน่วย", "เถิน,2567,จำนวนประชากร,ชาย,9,คน", *rows]))
    uid = add_content_object(drafting, Indicator(name="จำนวนประชากร", unit="คน"))
    (value,) = fetch_texts(planner, f"{DESK}/{uid}", OFFERED)
    assert fetch_texts(planner, f"{PICK}?uid={uid}", OFFERED) == [value]
    OpenForm(planner, f"{DESK}/{uid}", containing="/baseline").send({"value": value})

    assert fetch_texts(planner, f"{DESK}?list=indicator", "//a[@data-baseline]") == ["410"]
    assert fetch_texts(planner, f"{url}/undo", "//*[@data-warning]//a/@href") == [f"{DESK}/{uid}"]


def test_an_older_page_does_not_replace_a_baseline_that_a_colleague_has_typed(drafting, planner, uid):
    page = f"{PICK}?uid={uid}&q=ท่องเที่ยว"
    older = OpenForm(planner, page, "value")
    chosen = {"value": fetch_texts(planner, page, OFFERED)[0]}
    save_object_form(planner, uid, {"baseline": "77"})

    assert older.send(chosen).status_code == 409
    assert content_of(drafting).items[uid].body.baseline.value == 77
    assert OpenForm(planner, page, "value").send(chosen).status_code == 303
    assert content_of(drafting).items[uid].body.baseline.value == 4321
