"""The places: few for everybody, folded groups for administrators, all of them behind "More" on a phone."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.support.web import Office
from web.core.navigation import ON_A_PHONE, PLACES


@pytest.fixture
def office(sqlite_url: str) -> Iterator[Office]:
    office = Office(sqlite_url)
    yield office
    office.close()


OTHERS = [place for place in PLACES if place.endpoint != "audit.index"]
"""All places but the auditor's own."""


def rail(page: str) -> str:
    return page.split('<nav class="rail"')[1].split("</nav>", maxsplit=1)[0]


def test_an_officer_sees_their_own_places_without_groups(office: Office) -> None:
    shown = rail(office.browser("somchai").get("/tasks").text)

    assert "<details" not in shown
    assert all(f'data-goto="{place.key}"' in shown for place in OTHERS if place.group is None)
    assert len(re.findall("data-goto", shown)) <= 8
    assert "งานของฉัน" in shown
    in_english = office.browser("somchai")
    in_english.post("/preferences/language", {"language": "en"})
    assert "My work" in rail(in_english.get("/tasks").text)


def test_an_administrator_finds_every_place_once_and_the_present_group_open(office: Office) -> None:
    page = office.browser("admin").get("/users").text

    assert all(rail(page).count(f'data-goto="{place.key}"') == 1 for place in OTHERS)
    assert len(re.findall(r"<details[^>]* open", rail(page))) == 1
    assert len({place.key for place in OTHERS}) == len(OTHERS)


def test_the_list_of_all_places_says_what_one_does_there(office: Office) -> None:
    page = office.browser("admin").get("/places").text

    assert page.count("data-row-link") == len(OTHERS) > ON_A_PHONE
    assert "แผนภาพกระบวนการที่ใช้อยู่" in page
