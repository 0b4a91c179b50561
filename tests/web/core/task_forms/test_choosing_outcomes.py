"""Task outcomes are never preselected, bulk outcomes are previewed, and rejected forms keep their input."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html

from saanphaen.workflows.plans.errors import RemarkRequired
from tests.support.plans.reviewing_bodies import MEETING, ReviewStory, fields_of
from tests.support.product import Product

FIRST, SECOND = "v:outcomes:s0", "v:outcomes:s1"


@pytest.fixture
def bodies(sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(sqlite_url, tmp_path)
    bodies = ReviewStory(product, tmp_path / "files")
    bodies.open_cycle("TH-50", "TH-52")
    for unit in ("TH-50", "TH-52"):
        bodies.to_review(unit)
    yield bodies
    product.close()


def test_a_refused_form_is_all_there_with_its_button_when_it_is_opened_again(bodies: ReviewStory) -> None:
    task = bodies.task("screen", plan="TH-52")

    refused = bodies.send(task, {"v:outcome": "approve_with_observations", "v:comment": "ดูแล้ว"})

    assert refused.status_code == 422
    asked = html.fromstring(refused.text).xpath("string(//form[@data-reason]//label)")
    assert "ข้อสังเกต (บรรทัดละหนึ่งข้อ)" in asked
    again = bodies.page(task)
    assert fields_of(again)["v:comment"] == "ดูแล้ว"
    assert "ท่านเลือก “เห็นชอบโดยมีข้อสังเกต” ไว้" in again.text
    bodies.post(task, "/draft", fields_of(again) | {"v:comment": "ดูอีกครั้ง"})
    assert "ท่านเลือก “เห็นชอบโดยมีข้อสังเกต” ไว้" in bodies.page(task).text


def test_one_outcome_for_all_is_seen_before_it_is_recorded_and_leaves_what_was_chosen(bodies: ReviewStory) -> None:
    for unit in ("TH-50", "TH-52"):
        bodies.do("screen", {}, "approve", plan=unit)
    task = bodies.task("regional_review")
    fresh = fields_of(bodies.page(task))
    assert fresh[f"{FIRST}:decision"] == fresh[f"{SECOND}:decision"] == fresh["v:outcomes:all"] == ""
    with pytest.raises(RemarkRequired):
        bodies.body("regional_review", "approve_with_observations")

    for_all = {"v:outcomes:all": "approve_with_observations", "v:outcomes:all-observations": "เพิ่มค่าฐาน"}
    bodies.send(task, {"v:outcomes:all": "agree"})
    for pressed in ({}, {"v:outcomes:set-all": "1"}, {}):
        again = bodies.send(task, MEETING | {"v:outcomes:all": "agree_in_principle"} | pressed)
        assert [fields_of(again)[f"{row}:decision"] for row in (FIRST, SECOND)] == ["agree", "agree"]
    assert 'name="v:outcomes:set-all" value="replace"' in again.text
    replaced = bodies.send(task, {"v:outcomes:all": "agree_in_principle", "v:outcomes:set-all": "replace"})
    assert [fields_of(replaced)[f"{row}:decision"] for row in (FIRST, SECOND)] == ["agree_in_principle"] * 2
    seen = bodies.send(task, MEETING | for_all | {f"{FIRST}:decision": "", f"{SECOND}:decision": "return"})

    assert "ให้ 1 จาก 2 แผนแล้ว" in seen.text
    kept = fields_of(bodies.page(task))
    assert [kept[f"{row}:decision"] for row in (FIRST, SECOND)] == ["approve_with_observations", "return"]
    assert [kept[f"{row}:observations"] for row in (FIRST, SECOND)] == ["เพิ่มค่าฐาน", ""]

    unreasoned = bodies.post(task, "/complete", kept)
    assert unreasoned.status_code == 422
    assert 'href="#field-10-s1"' in unreasoned.text
    assert bodies.send(task, {f"{SECOND}:comment": "ปรับเป้าหมาย"}).status_code == 303
    assert bodies.open("TH-52") == ["correct"]
