"""The catalogue, the profile, the indicator page, its map and its downloads."""

from __future__ import annotations

import csv
import datetime as dt
import io
from contextlib import closing
from dataclasses import replace
from decimal import Decimal

import pytest
from lxml import html
from openpyxl import load_workbook

from saanphaen.engine import SYSTEM
from saanphaen.web.core.text.periods import period_label
from saanphaen.web.data.pages import sentences, views
from saanphaen.web.data.uses import MeasureUse
from saanphaen.workflows.data.decisions import undo_batches
from saanphaen.workflows.data.measures import MeasureDescription, add_measure
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.observations import ObservationOrigin
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.install import search_indexer
from tests.support.data.catalogue import NOW, SOURCE, Catalogue, observations, record_values
from tests.support.product import Product


class Site:
    """Lampang's planner reads the pages in English."""

    def __init__(self, product):
        self.product = product
        self.act_as("province_strategy@TH-52")

    def act_as(self, position):
        self.browser = self.product.browser(self.product.holder(position).actor.id)
        self.browser.post("/preferences/language", {"language": "en"})

    def record(self, values, **fields):
        with self.product.engine.unit_of_work() as uow:
            series = record_values(uow.session, values, **fields)
            self.url = f"/data/measures/{series.measure_id}"
            return series.id

    def open(self, url=""):
        answer = self.browser.get(url if url.startswith(("/data", "/search")) else self.url + url)
        assert answer.status_code == 200
        self.page = html.fromstring(answer.text)
        return self

    def texts(self, path):
        return [" ".join(one.text_content().split()) for one in self.page.xpath(path)]

    def text(self, mark):
        return " ".join(self.texts(f"//*[@data-{mark}]"))

    def bars(self, code):
        return self.texts(f"//*[@data-comparison='{code}']//tbody//th")


@pytest.fixture
def site(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        yield Site(product)


@pytest.fixture
def on_both(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        yield Site(product)


@pytest.mark.both_databases
def test_a_value_is_compared_only_with_the_same_period_and_dimensions(on_both):
    site = on_both
    site.record({"2021": 90, "2022": 100})
    for area, number in {"TH-50": 120, "TH-51": 9, "TH-83": 150, "NORTH": 95, "TH": 110, "5201": 0}.items():
        site.record({"2022": number, "2023": 777}, area=area)
    site.record({"2022": None}, area="5202")
    site.record({"2022": 555}, area="TH-58", dimensions={"sex": "women"})
    site.record({"2022": 555}, area="TH-58", fiscal=True)

    assert site.open().text("change") == "Up 10 คน (11.1%) from 2021."
    assert site.text("rank").startswith("Ranks 3 of the 4 ")
    assert site.bars("neighbours") == ["Chiang Mai", "Lampang", "Lamphun", "North", "Whole country"]
    assert site.texts("//*[@data-comparison='parts']//tbody//td")[0] == "0"
    assert "No data" in site.text("comparison='parts'")
    assert site.open("/data/profile").text("wider") == "North 95 · Whole country 110"
    assert site.open("/map?period=2022").texts("//tbody//td[last()]") == ["150", "120", "100", "9"]
    assert site.open("/map?by=district").texts("//tbody//td[last()]") == ["777"]
    assert len(site.browser.get(f"{site.url}/export").text.splitlines()) == 1 + 17


def test_a_region_that_the_source_draws_differently_is_compared_under_its_name(site):
    site.record({"2022": 30}, catalogue="TH-94")
    site.record({"2022": 26}, catalogue="TH-94", area="", place="ภาคใต้", within="TH")
    site.record({"2022": 28}, catalogue="TH-94", area="", place="ภาคกลาง", within="TH")
    site.act_as("system_admin@TH")

    assert (site.open().bars("neighbours"), site.bars("parts")) == (["Pattani", "ภาคใต้"], [])
    assert site.open("/data/profile").text("wider") == "ภาคใต้ 26"


def test_a_much_larger_total_is_listed_without_a_bar(site):
    for area, number in {"TH-52": 7, "TH-50": 17, "TH": 660}.items():
        site.record({"2022": number}, area=area)

    assert site.open().bars("neighbours") == ["Chiang Mai", "Lampang"]
    assert site.texts("//*[@data-comparison]//dd") == ["660 คน"]


def test_the_page_leads_with_the_last_number_of_the_grand_total(site):
    site.record({"2022": 1}, dimensions={"route": "domestic", "way": "in"})
    site.record({"2022": 2}, dimensions={"route": "domestic", "way": "รวม"}, is_total=True)
    site.record({"2022": 5, "2023": None}, dimensions={"route": "รวม", "way": "รวม"}, is_total=True, missing="pending")

    assert (site.open().text("value"), site.text("awaited")) == ("5 คน", "2023: Awaiting data")
    assert len(site.bars("breakdown")) == 3


@pytest.mark.both_databases
def test_without_a_provincial_total_the_pages_name_the_area_and_add_nothing_up(on_both):
    site = on_both
    site.record({"2022": 900}, area="TH")
    assert "Whole country" in site.open("/data").text("measure")
    assert site.open("/data/profile").texts("//main//h2") == ["Regional and national figures"]
    site.record({"2022": 70}, area="", place="เทศบาลนครลำปาง", within="5201")
    assert "เทศบาลนครลำปาง" in site.open().text("headline")
    for area, number in {"5001": 5, "5202": 11, "5203": 22}.items():
        site.record({"2022": number}, area=area)

    assert "Mae Mo" in site.open().text("headline")
    assert site.open("/data/profile").texts("//article//strong") == ["11 คน", "22 คน"]


def test_a_total_lists_its_rows_when_the_districts_have_no_subtotals(site):
    site.record({"2022": 9}, dimensions={"town": "รวม"}, is_total=True)
    site.record({"2022": 4}, area="5202", dimensions={"town": "A"})
    site.record({"2022": 5}, area="5202", dimensions={"town": "B"})

    assert site.open().bars("parts") == ["Mae Mo · B", "Mae Mo · A"]


def test_switching_the_area_keeps_the_dimensions_and_a_period_that_fits(site):
    women = site.record({"2021": 1}, dimensions={"sex": "women"})
    other = site.record({"2021": 20}, area="TH-50")
    site.record({"2021": 8, "2022": 9}, area="TH-50", dimensions={"sex": "women"})

    assert site.open(f"?series={women}&area={other}&period=2021").text("value") == "8 คน"
    assert site.text("newer") == "Latest value: 9 คน (2022)"
    assert site.open(f"?series={women}&area={other}&period=2021-03").text("value") == "9 คน"
    assert site.open("?period=1999").text("value") == "No data"


def test_a_citation_shows_its_own_number_and_source_after_a_revision_and_an_undo(site):
    origin = ObservationOrigin(Channel.IMPORT, SOURCE, url="https://example.org/first")
    series = site.record({"2022": 10}, origin=origin)
    site.record({"2022": 12}, origin=replace(origin, url="https://example.org/second"))
    citation = f"?series={series}&period=2022&version="

    assert site.open(f"{citation}1").text("value") == "10 คน"
    assert site.page.xpath("//*[@data-source]//a/@href") == [origin.url]
    assert "The value in use is 12 คน" in site.text("superseded")
    assert not site.open(f"{citation}2").text("superseded")
    for batch in (2, 1):
        with site.product.engine.unit_of_work() as uow:
            undo_batches(uow.session, [batch], actor=SYSTEM, now=NOW)
    assert site.open(f"{citation}2").text("value") == "12 คน"
    assert "withdrawn" in site.text("superseded")
    assert {site.browser.get(f"{site.url}{citation}{version}").status_code for version in (9, 2**40, 2**70)} == {404}
    assert not site.open("/data").text("measure")
    assert "No values yet" in site.open("/data?state=archived").text("measure")


def test_a_disagreeing_source_is_shown_beside_the_value_in_use(site):
    site.record({"2022": 10})
    site.record({"2022": 14}, source="กรมการปกครอง")

    assert site.open().text("value") == "10 คน"
    assert "1 value" in site.text("disagreements")
    assert "14 คน From another source" in site.text("version='2'")
    assert "กรมการปกครอง" in site.text("version='2'")


def test_no_change_is_stated_across_a_new_method(site):
    site.record({"2021": "4.5", "2022": "3.25"}, unit="%")
    assert site.open().text("change") == "Down 1.25 percentage points from 2021."
    with site.product.engine.unit_of_work() as uow:
        Catalogue(uow.session).edit(method="Survey", method_since=dt.date(2022, 1, 1))

    assert not site.open().text("change")
    assert "New method" in site.text("history")


def test_targets_appear_only_with_the_series_that_the_plan_uses(site, monkeypatch):
    own, other = site.record({"2022": 68}), site.record({"2022": 70}, area="TH-50")
    targets = {2021: Decimal(70), 2028: Decimal(62), 2029: Decimal(56)}
    use = MeasureUse(
        "Plan",
        "Haze",
        "/plans",
        is_draft=False,
        edition=1,
        series_id=own,
        targets=targets,
        baseline=None,
        baseline_period="",
    )
    replaced, earlier = replace(use, targets={2028: Decimal(99)}), replace(use, targets={2020: Decimal(73)})
    monkeypatch.setattr(views.MEASURE_USES, "_implementation", lambda _read, _measure: [use, replaced, earlier])

    assert site.open().text("target") == "It is 6 คน above the target for fiscal year 2028 (62 คน)."
    assert {"56", "73", "99"}.intersection(site.texts("//*[@data-history]//td")) == {"56", "73"}
    assert not site.open(f"?series={other}").text("target")
    assert "Haze" in site.text("uses")


def test_the_catalogue_is_searched_filtered_and_paged(site):
    assert "no data yet" in site.open("/data").texts("//*[@class='empty']")[0]
    site.record({"2010": 1}, name="ผู้สูงอายุ ๖๐ ปี", origin=ObservationOrigin(Channel.MANUAL, invented=True))
    with site.product.engine.unit_of_work() as uow:
        year = str(site.product.day().year - 1)
        Catalogue(uow.session).record([observations({year: 1}, name=f"Crop {number}")[0] for number in range(51)])

    for query, count in {"": 50, "page=2": 2, "q=CROP+50": 1, "q=%25": 0, "q=อายุ60": 1, "state=expired": 1}.items():
        assert len(site.open(f"/data?{query}").texts("//*[@data-measure]")) == count, query
    assert (site.text("invented"), site.text("expired")) == ("Invented data", "Update overdue")
    search_indexer(site.product.engine).run_due()
    assert site.open("/search?q=crop&group=figures").text("summary") == "51 results."


def test_a_measure_without_values_opens_everywhere_and_is_found_by_its_owner(site):
    site.record({"2022": 1})
    with site.product.engine.unit_of_work() as uow:
        measure = add_measure(
            uow.session, "TH-52", MeasureDescription("Roads", "km", owner="TH-52-PAO"), actor=SYSTEM, now=NOW
        )
        site.url = f"/data/measures/{measure.id}"

    for url in ("", "/data/profile", "/data?owner=TH-52-PAO"):
        assert "No values yet" in site.open(url).texts("//main")[0]
    assert site.texts("//a[@data-row-link]") == ["Roads"]
    assert "no values to map" in site.open("/map").texts("//main")[0]


def test_another_provinces_data_stays_hidden_from_a_planner_but_not_from_an_administrator(site):
    foreign = site.record({"2022": 4321}, catalogue="TH-50")
    urls = [f"{site.url}{page}" for page in ("", "/map", "/export")] + ["/data?unit=TH-50", "/data/profile?unit=TH-50"]
    site.record({"2022": 1})
    urls += [f"{site.url}{page}={foreign}" for page in ("?series", "?area", "/map?series", "/export?series")]

    assert {site.browser.get(url).status_code for url in urls} == {404}
    site.act_as("system_admin@TH")
    assert "4,321" in site.open("/data").text("measure")


def test_downloads_tell_zero_from_no_data_and_keep_text_as_text(site):
    series = site.record({"2021": 0, "2022": None}, name="=1+1 <b>")
    url = f"{site.url}/export?series={series}&format="

    rows = csv.DictReader(io.StringIO(site.browser.get(f"{url}csv").data.decode("utf-8-sig")))
    assert [(row["Value"], row["Note"], row["Source"]) for row in rows] == [("0", "", SOURCE), ("", "No data", SOURCE)]
    sheet = load_workbook(io.BytesIO(site.browser.get(f"{url}xlsx").data)).active
    assert (sheet["A2"].data_type, sheet["F2"].value, sheet["F3"].value) == ("s", 0, None)
    assert site.open().texts("//h1") == ["=1+1 <b>"]


def test_thai_pages_name_periods_in_the_buddhist_era(office):
    periods = [("2022", "year"), ("2022-Q1", "fiscal_quarter"), ("2022-12", "month"), ("2024-02-29", "day")]
    with office.app.test_request_context():
        labels = [period_label(*one) for one in periods]

    assert labels == ["ปี 2565", "ไตรมาส 1 ปีงบประมาณ พ.ศ. 2565", "ธันวาคม 2565", "29 กุมภาพันธ์ 2567"]


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize(
    ("period", "kind", "age"),
    [
        ("2024", "year", "The period has not ended yet"),
        ("2024-02", "month", "Less than a month old"),
        ("2023", "fiscal_year", "5 months old"),
        ("2020", "year", "3 years old"),
    ],
)
def test_the_age_of_a_value_counts_from_the_end_of_its_period(period, kind, age):
    assert sentences.age(period, kind, dt.date(2024, 3, 1)) == age


def test_a_change_is_questioned_if_tenfold_and_has_a_percentage_only_if_valid(site):
    site.record({"2018": -5, "2019": 0, "2020": 2168, "2021": 28842, "2022": 14421})

    assert [site.open(f"?period={year}").text("change") for year in range(2019, 2023)] == [
        "Up 5 คน from 2018.",
        "Up 2,168 คน from 2019.",
        "Check both numbers: this differs more than tenfold from 2,168 คน in 2020.",
        "Down 14,421 คน (50.0%) from 2021.",
    ]


def test_a_part_does_not_pass_as_the_total(site):
    for town in ("ก", "ข"):
        site.record({"2022": 5}, dimensions={"อปท.": town, "ชนิด": "รวม"})
    assert "covers only “ก · รวม”" in site.open().text("part")

    site.record({"2022": 10}, dimensions={"อปท.": "รวม", "ชนิด": "รวม"})
    assert not site.open().text("part")
    assert site.text("headline").startswith("Lampang · รวม · 2022")
    assert site.open("/data/profile").texts("//main//h2") == [SOURCE]


def test_a_withdrawn_series_is_reachable_only_by_citation(on_both):
    site = on_both
    wrong = site.record({"2021": 776, "2022": 777}, dimensions={"row": "mislabelled"})
    site.record({"2022": 5}, dimensions={"row": "right"})
    (link,) = site.open(f"?series={wrong}").page.xpath("//a[@data-withdraw]/@href")
    assert "mislabelled" in site.browser.get(link).text
    for _click in range(2):
        assert site.browser.post(link, {"reason": "a slip"}).status_code == 303

    for url in ("/data", "/data/profile", site.url, f"{site.url}/export", f"{site.url}/value"):
        assert "mislabelled" not in site.browser.get(url).text
    assert site.open(f"?series={wrong}&period=2022&version=1").text("value") == "777 คน"
    assert "a slip" in site.text("version='2'")
    assert not site.text("version='3'")
    with site.product.engine.unit_of_work() as uow:
        catalogue = Catalogue(uow.session)
        again = catalogue.record({"2022": 777}, dimensions={"row": "mislabelled"})
        assert catalogue.numbers == {"2022": 777}
        undo_batches(uow.session, again.batch_ids, actor=SYSTEM, now=NOW)
        assert catalogue.numbers == {}


def test_search_does_not_call_a_reference_measure_overdue(site):
    site.record({"2010": 1}, name="Crop", origin=ObservationOrigin(Channel.MANUAL))
    search_indexer(site.product.engine).run_due()
    assert "Update overdue" in site.open("/search?q=crop&group=figures").page.text_content()
    with site.product.engine.unit_of_work() as uow:
        uow.session.query(Measure).update({"reference_only": True})
    assert "Update overdue" not in site.open("/search?q=crop&group=figures").page.text_content()
