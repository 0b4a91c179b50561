"""A returned form opens as a summary. It submits what it showed, and a change of one answer loses no other."""

import io

import pytest
from lxml import html

from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.trip_requests import QUOTATION, TripRequest
from tests.support.security.permissions import PDF

ABROAD = {"type": "checkbox", "key": "abroad", "label": "Abroad"}
FARE = {"type": "number", "key": "fare", "label": "Air fare", "validate": {"required": True}}
HOTEL = {"type": "textfield", "key": "hotel", "label": "Hotel"}
TRAVELLERS = {
    "type": "dynamiclist",
    "key": "travellers",
    "path": "travellers",
    "label": "Travellers",
    "saanphaen": {"table": True},
    "components": [{"type": "textfield", "key": "name", "label": "Name"}],
}
SENT = {
    "v:comment": "Inspect\nthe weir",
    "v:hotel": "Wiang",
    "v:travellers:row": ["n0", "n1"],
    "v:travellers:n0:name": "Anong",
    "v:travellers:n1:name": "Bun",
}


@pytest.fixture
def trip(shared_product):
    fare = FARE | {"conditional": {"hide": "=abroad != true"}}
    trip = TripRequest(shared_product, ABROAD, fare, HOTEL, TRAVELLERS, QUOTATION)
    trip.send(SENT | {"v:quotation:file": (io.BytesIO(PDF), "offer.pdf")})
    trip.give_back()
    return trip


def open_summary(trip):
    return trip.browser.client.get(f"/tasks/{trip.task.id}")


def shown(trip):
    rows = html.fromstring(open_summary(trip).text).xpath("//*[@data-answer-summary]/dl/div")
    return {row.get("data-answer"): " ".join(" ".join(row.xpath("dd[1]//text()")).split()) for row in rows}


def change_form(trip, key):
    (url,) = html.fromstring(open_summary(trip).text).xpath(f"//*[@data-answer='{key}']//a/@href")
    return OpenForm(trip.browser, url, "changed_field")


def summary_form(trip):
    return OpenForm(trip.browser, open_summary(trip), "from_summary")


def test_the_summary_has_the_reason_and_submits_the_same_answers_again(trip):
    before = {key: trip.variables[key] for key in ("request", "hotel", "travellers", "quotation")}
    page = html.fromstring(open_summary(trip).text)
    (form,) = page.xpath("//form[.//*[@data-answer-summary]]")

    assert "Too dear" in page.xpath("string(//*[@data-returned])")
    assert len(form.xpath(".//button[not(@hidden)] | .//input[@type!='hidden'] | .//textarea | .//select")) == 1
    assert shown(trip) == {
        "abroad": "ไม่ใช่",
        "comment": "Inspect the weir",
        "hotel": "Wiang",
        "travellers": "Anong และอีก 1 รายการ Anong Bun",
        "quotation": "offer.pdf",
    }
    assert OpenForm(trip.browser, form.xpath("string(.//@href[../@data-whole-form])"), "v:abroad")["v:hotel"] == "Wiang"
    assert summary_form(trip).send().status_code == 303
    assert trip.task.element_id == "decide"
    assert {key: trip.variables[key] for key in before} == before


def test_each_change_keeps_the_other_answers(trip):
    change_form(trip, "hotel").send({"v:hotel": ""})
    change_form(trip, "travellers").send({"v:travellers:row": ["s1"], "v:travellers:s1:name": "Bun\r\nMee"})
    change_form(trip, "quotation").send({"v:quotation:file": (io.BytesIO(PDF + b" "), "cheaper.pdf")})

    assert shown(trip) == {
        "abroad": "ไม่ใช่",
        "comment": "Inspect the weir",
        "travellers": "Bun Mee",
        "quotation": "cheaper.pdf",
    }
    summary_form(trip).send()
    assert (trip.variables["hotel"], trip.variables["travellers"]) == (None, [{"name": "Bun Mee"}])
    assert "cheaper.pdf" in trip.page()


def test_a_change_asks_for_the_field_that_it_reveals_and_refuses_a_wrong_value(trip):
    asked = OpenForm(trip.browser, change_form(trip, "abroad").send({"v:abroad": "1"}).location, "changed_field")
    assert (shown(trip), asked["v:fare"]) == ({}, ""), "until then, the whole form opens"

    refused = asked.send({"v:fare": "much"})
    again = OpenForm(trip.browser, refused, "changed_field")
    assert (refused.status_code, again["v:fare"]) == (422, "much")
    assert html.fromstring(refused.text).xpath("//*[@data-error-summary]")
    again.send({"v:fare": "90000"})

    assert (shown(trip)["fare"], shown(trip)["hotel"]) == ("90,000", "Wiang")


def test_two_tabs_keep_both_changes_and_an_old_summary_submits_nothing(trip):
    old_summary = summary_form(trip)
    hotel, same_hotel, comment = (change_form(trip, key) for key in ("hotel", "hotel", "comment"))

    assert hotel.send({"v:hotel": "Asia"}).status_code == 303
    assert comment.send({"v:comment": "One night"}).status_code == 303
    conflict = same_hotel.send({"v:hotel": "Pin"})

    assert conflict.status_code == 409
    choice = html.fromstring(conflict.text).xpath("string(//*[@data-draft-choice])")
    assert [text for text in ("Asia", "Pin") if text not in choice] == []
    assert old_summary.send().status_code == 409
    assert (shown(trip)["hotel"], shown(trip)["comment"]) == ("Asia", "One night")


def test_a_change_after_the_task_has_ended_is_kept_for_its_author(trip):
    late = change_form(trip, "hotel")
    summary_form(trip).send()

    refused = late.send({"v:hotel": "Asia"})

    assert refused.status_code == 409
    assert "Asia" in html.fromstring(refused.text).xpath("string(//*[@data-kept])")
    assert trip.variables["hotel"] == "Wiang"


def test_a_cleared_answer_does_not_get_its_default_back(shared_product):
    trip = TripRequest(shared_product, HOTEL | {"defaultValue": "Wiang"})
    assert trip.form()["v:hotel"] == "Wiang"
    trip.send({"v:comment": "A day trip", "v:hotel": ""})
    trip.give_back()

    assert shown(trip) == {"comment": "A day trip"}
    summary_form(trip).send()
    assert trip.variables["hotel"] is None


def test_several_choices_and_a_date_with_a_time_are_readable(shared_product):
    options = [{"value": "air", "label": "Air fare"}, {"value": "car", "label": "Hired car"}]
    costs = {"type": "checklist", "key": "costs", "label": "Costs", "values": options}
    leaves = {"type": "datetime", "subtype": "datetime", "key": "leaves", "dateLabel": "Leaves"}
    trip = TripRequest(shared_product, costs, leaves)
    parts = {"day": "3", "month": "4", "year": "2570", "time": "09:30"}
    trip.send({"v:costs": ["air", "car"]} | {f"v:leaves:{part}": text for part, text in parts.items()})
    trip.give_back()

    assert shown(trip) == {"costs": "Air fare, Hired car", "leaves": "3 เมษายน 2570 09:30"}
