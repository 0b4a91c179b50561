"""The project page parses and preserves input, including concurrent edits by two users."""

from __future__ import annotations

import datetime as dt
import math
from decimal import Decimal
from itertools import combinations

import pytest
from lxml import html

from saanphaen.web.plans.projects.maps import MapMarker, district_seat_position, draw_provinces, is_within_provinces
from saanphaen.workflows.plans.content.objects.kinds import Activity, Guideline, Issue, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Code, Kind, Link, Money, Party, Place, Stage, Typed
from tests.support.imports.project_lists import agency
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import texts_at
from tests.support.plans.writing import form_in
from tests.support.plans.writing_pages import PAGE, Window, plan
from tests.support.product import Product


def test_what_is_typed_goes_into_its_object_once(drafting: Product) -> None:
    left = (Typed(field="money.2031", text="รอสำรวจ"), Typed(field="source", text="งบจังหวัด"))
    plan(
        drafting,
        Item(uid="i", body=Issue(name="น้ำ")),
        Item(uid="g", parent="i", body=Guideline(name="เก็บน้ำ")),
        Item(uid="s", body=ProjectSet(name="ชุด")),
        Item(uid="p", body=Project(name="ฝาย", typed=left)),
    )
    planner, office = drafting.browser(PLANNER), agency(drafting)
    window = Window(planner)
    new = window.activities[0]
    years = [f"{new}:money.{year}/0" for year in range(2028, 2033)]
    assert window.values[years[3]] == "รอสำรวจ"

    window.save(
        {
            **dict(zip(years, ("๒,๕๐๐,๐๐๐", "2,500,000.-", "2.5 ล้านบาท", "-", "ราวล้านหนึ่ง"), strict=True)),
            f"{new}:name": "ก่อสร้าง",
            "total": "8 ล้าน",
            "first_year": "๒๕๗๑",
            "last_year": "ปีหน้า",
            "set": "s",
            "guideline/0": "g",
            "unit/0": office,
            "partners/0": "ชมรมชาวนา",
            "reason": "น้ำแล้ง\r\nทุกปี",
            "place/0": "ต.ปงแสนทอง อ.เมืองลำปาง",
            "place/0/at": "99.49 18.29",
            "place/2": "บ้านลับแล",
            "place/2/at": "ริมห้วย",
            "place/3": "อ.งาว",
            "place/3/at": "13.75, 100.5",
            "code.emenscr/0": " ลป ๐๐๑๗-71-0001",
            "code.egp/0": "67019000123",
            "code.egp/2": "67019000456",
            "code.emenscr/0/at": "๑ ต.ค. ๗๐",
            "code.egp/2/at": "ต้นปี",
            f"{new}:expense": "งบลงทุน",
        }
    )
    assert [window.values[key] for key in ("first_year", "place/1", "place/2/at")] == ["2571", "", "ริมห้วย"]
    content = plan(drafting)
    assert content.items["p"].parent == "s"
    assert content.items["p"].body == Project(
        name="ฝาย",
        reason="น้ำแล้ง\nทุกปี",
        first_year=2028,
        stated_total=800_000_000,
        links=(Link(kind=Kind.GUIDELINE, uid="g"),),
        typed=(Typed(field="last_year", text="ปีหน้า"), Typed(field="code.egp", text="67019000123\n67019000456 @ ต้นปี")),
        parties=(Party(name=office, unit="TH-52-AGRI"), Party(name="ชมรมชาวนา", part="takes_part")),
        codes=(
            Code(scheme="emenscr", value="ลป 0017-71-0001", since=dt.date(2027, 10, 1)),
            Code(scheme="egp", value="67019000123"),
            Code(scheme="egp", value="67019000456"),
        ),
        places=(
            Place(text="ต.ปงแสนทอง อ.เมืองลำปาง", area="520108", latitude=Decimal("99.49"), longitude=Decimal("18.29")),
            Place(text="บ้านลับแล @ ริมห้วย"),
            Place(text="อ.งาว", area="5205", latitude=Decimal("13.75"), longitude=Decimal("100.5")),
        ),
    )
    money = tuple(
        Money(year=year, satang=250_000_000, source="งบจังหวัด", expense="งบลงทุน") for year in (2028, 2029, 2030)
    )
    assert content.items[new].body == Activity(
        name="ก่อสร้าง", money=money, typed=(Typed(field="money.2032", text="ราวล้านหนึ่ง"),)
    )
    assert (window.save({}), plan(drafting).items) == ("", content.items), "saved again, nothing changes"
    again = [
        Window(planner).values[key] for key in ("code.egp/1", "code.egp/1/at", "code.emenscr/0/at", f"{new}:expense")
    ]
    assert again == ["67019000456", "ต้นปี", "1/10/2570", "งบลงทุน"]
    own, elsewhere = html.fromstring(planner.get(PAGE).text).xpath("//*[@hx-include='#name']/@hx-get")
    plan(drafting, Item(uid="q", body=Project(name="ฝายน้ำล้นบ้านป่าตาล")))
    window.save({"name": "โครงการฝายน้ำล้นบ้านป่าตาน"})
    alike = texts_at(planner.get(f"{own}&name=ฝายน้ำล้นบ้านป่าตาน"), "//li/a")
    assert (alike, planner.get(f"{elsewhere}&name=ฝายน้ำล้น").text.strip()) == (["ฝายน้ำล้นบ้านป่าตาล"], "")
    assert texts_at(drafting.browser(drafting.holder("governor@TH-52").actor.id).get(PAGE), "//*[@data-part]") == []
    assert drafting.browser(drafting.holder("nesdc@TH").actor.id).get(PAGE).status_code == 403


def test_two_who_write_at_once_lose_nothing(drafting: Product) -> None:
    parts = (Money(year=2028, satang=100, source="ก"), Money(year=2028, satang=200, source="ข"))
    spent = Money(year=2028, satang=50, stage=Stage.SPENT)
    plan(
        drafting,
        Item(uid="p", body=Project(name="ฝาย")),
        Item(uid="q", body=Project(name="อื่น")),
        Item(uid="a", parent="p", body=Activity(name="สร้าง", money=(*parts, spent))),
    )
    planner = drafting.browser(PLANNER)
    one, other = Window(planner), Window(planner)

    one.save({"reason": "ของคนแรก", "a:money.2028/1": "5"})
    typed = {"reason": "ของคนที่สอง", "outcome": "น้ำพอใช้"}
    plain = other.send(typed, "text/html")
    assert (plain.status_code, texts_at(plain, "//*[@id='reason']")) == (409, ["ของคนที่สอง"])
    assert len(texts_at(plain, "//*[@data-clashes]//*[@data-side='theirs']")) == 1
    both = html.fromstring(other.save(typed))
    assert [side.text_content() for side in both.find_class("writing-version")] == ["ของคนที่สอง", "ของคนแรก"]
    assert (plan(drafting).items["p"].body.outcome, other.values["a:money.2028/1"]) == ("น้ำพอใช้", "5")
    assert other.save({}, choose=both.xpath("//button/@value")[0]) == ""
    content = plan(drafting)
    assert content.items["p"].body.reason == "ของคนที่สอง"
    assert [(its.satang, its.source) for its in content.items["a"].body.money] == [(100, "ก"), (500, "ข"), (50, "")]

    for base in ('{"q:name": ""}', '{"kind": ""}', '{"a:money.0001": ""}', "[]", '{"set": ""}'):
        answer = planner.post(PAGE, {"base": base, "q:name": "x", "set": "q"}, headers={"Accept": "application/json"})
        assert (400 <= answer.status_code < 500, plan(drafting).items) == (True, content.items), base
    assert "6 บาท" in texts_at(planner.get(f"{PAGE}/remove"), "//*[@class='lead-sentence']")[0]
    asked = form_in(planner.get(f"{PAGE}/remove"), "/remove")
    other.save({"a:money.2028/1": "7"})
    assert "ระบบยังไม่ได้ลบ" in planner.get(planner.post(f"{PAGE}/remove", asked).location).text
    planner.post(f"{PAGE}/remove", form_in(planner.get(f"{PAGE}/remove"), "/remove"))
    gone = one.send({"output": "พิมพ์ค้างไว้"}, "text/html")
    assert (list(plan(drafting).items), gone.status_code, "พิมพ์ค้างไว้" in gone.text) == (["q"], 409, True)


@pytest.mark.parametrize(
    ("province", "latitude", "longitude"),
    [("TH-57", 19.91, 99.83), ("TH-34", 15.24, 104.85), ("TH-95", 6.54, 101.28), ("TH-83", 7.89, 98.39)],
)
def test_coordinates_fall_into_their_province_in_every_corner_of_the_drawing(province, latitude, longitude) -> None:
    assert (
        is_within_provinces([province], latitude, longitude),
        is_within_provinces(["TH-52"], latitude, longitude),
    ) == (True, False)
    assert district_seat_position(f"{province[3:]}01") is not None


def test_no_district_covers_the_number_of_another() -> None:
    drawn = draw_provinces(
        {"TH-52": (0, "")}, [MapMarker(district_seat_position(str(code)), "", "9", 3) for code in range(5201, 5214)]
    )

    assert min(math.dist(one.at, other.at) for one, other in combinations(drawn.marks, 2)) > 5.7 * drawn.unit


def test_an_implausible_amount_waits_for_its_confirmation_while_the_rest_is_saved(drafting: Product) -> None:
    plan(drafting, Item(uid="p", body=Project(name="ฝาย")), Item(uid="a", parent="p", body=Activity(name="สร้าง")))
    window = Window(drafting.browser(PLANNER))
    field = "a:money.2028/0"

    def baht() -> list[int]:
        return [money.satang // 100 for money in plan(drafting).items["a"].body.money]

    def answers(typed: dict[str, str]) -> list[str]:
        return html.fromstring(window.save(typed)).xpath("//button/@value")

    without_script = window.send({field: "2000000000", "reason": "น้ำแล้ง"}, "text/html")
    assert "2,000,000,000" in texts_at(without_script, "//*[@data-amount-question]")[0]
    assert (baht(), plan(drafting).items["p"].body.reason) == ([], "น้ำแล้ง")
    assert [window.save({field: text}) for text in ("2", "2 ล้าน")] == ["", ""]

    _confirm, discard = answers({field: "20 ล้าน"})
    assert (window.save({}, choose=discard), window.values[field]) == ("", "2,000,000")
    confirm, _discard = answers({field: "2000000000"})
    assert "3,000,000,000" in window.save({field: "3000000000"}, choose=confirm)
    assert baht() == [2_000_000]
    assert (window.save({field: "2000000000"}, choose=confirm), baht()) == ("", [2_000_000_000])
