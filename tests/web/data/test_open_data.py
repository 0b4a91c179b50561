"""An owner releases a measure, the public reads it in every format, and the owner withdraws it."""

import csv
import io
import json
import re
from decimal import Decimal

import pytest
from lxml import etree, html

from saanphaen.engine import NotAuthorized
from saanphaen.web.public.data import dcat
from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import calculate_figures
from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.observations import ObservationOrigin
from saanphaen.workflows.data.releases import commands, preview
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.plans.content.baselines.catalogue import calculated_values, released_calculations
from tests.support.data.catalogue import NAME, SOURCE, Catalogue, months, observations, record_values
from tests.support.data.open_data import EMAIL, fetch, fields_of, record, release
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import DONE_THEN_NOT, tone
from tests.support.plans.data_requests import texts_at_xpath
from tests.support.product import Product

FORM, PAGE, CATALOGUE = "/data/measures/1/release", "/p/data/1", "/p/data/catalog.rdf"
FORMATS = (PAGE, f"{PAGE}.csv", f"{PAGE}.json")


@pytest.fixture
def product(database_url, tmp_path):
    product = Product(database_url, tmp_path)
    yield product
    product.close()


def previewed(owner, email=EMAIL):
    return owner.post(FORM, fields_of(owner.get(FORM)) | {"v:contact_email": email})


def rows(product, *columns):
    table = csv.DictReader(io.StringIO(fetch(product, f"{PAGE}.csv").data.decode("utf-8-sig")))
    return [tuple(row[name] for name in columns) for row in table]


@pytest.mark.both_databases
def test_only_what_the_owner_previewed_is_public_until_it_is_withdrawn(product):
    record(product, {"2020": 0, "2021": None, "2022": 1200})
    record(product, {"2023": 1300}, status="provisional")
    owner = product.browser(PLANNER)
    shown = previewed(owner)
    assert html.fromstring(shown.text).xpath("//*[@data-value]/text()") == ["0", "ไม่มีข้อมูล", "1,200"]
    assert EMAIL in html.fromstring(shown.text).xpath("string(//main//dl)")
    assert {fetch(product, url).status_code for url in FORMATS} == {404}

    assert [tone(owner, owner.post(FORM, fields_of(tab))) for tab in (shown, previewed(owner))] == DONE_THEN_NOT
    record(product, {"2022": 1250, "2024": 1400})
    assert 'data-released="behind"' in owner.get(FORM).text
    outdated = owner.post(FORM, dict(fields_of(shown)) | {"form_token": "of another tab"})
    assert (outdated.status_code, EMAIL in outdated.text) == (409, True)
    assert rows(product, "value", "status") == [("0", "final"), ("", "no_data"), ("1200", "final")]
    assert all(text in fetch(product, PAGE).text for text in ("1,200", SOURCE, "CC BY 4.0"))
    assert "/p/data?unit=TH-52" in html.fromstring(fetch(product, "/p/TH-52").text).xpath("//main//@href")
    assert [NAME in fetch(product, f"/p/data?{it}").text for it in ("q=เที่ยว", "q=%25", "unit=TH-51")] == [
        True,
        False,
        False,
    ]

    release(product, provisional=True)
    assert rows(product, "value", "status")[2:4] == [("1250", "final"), ("1300", "provisional")]
    owner.post("/withdraw/open_data/1", {"reason": "ตัวเลขคลาดเคลื่อน"})
    assert {fetch(product, url).status_code for url in FORMATS} == {404}
    assert NAME not in fetch(product, "/p/data").text + fetch(product, CATALOGUE).text
    log = product.browser(product.holder("auditor@TH").actor.id).get("/audit/open-data").text
    assert (log.count(f"{NAME} · "), "ตัวเลขคลาดเคลื่อน" in log) == (3, True)


def test_files_are_exact_safe_and_cacheable_and_keep_their_urls(product):
    number = "-123456789012.123456"
    record(product, {"2022": number, "2023": None}, unit="บาท", dimensions={"value": "=1+1"}, fiscal=True)
    release(product)
    assert fetch(product, f"{PAGE}.csv").data.startswith(b"\xef\xbb\xbf")
    assert rows(product, "value", "dimension_value", "period_kind", "year_be")[0] == (
        number,
        "'=1+1",
        "fiscal_year",
        "2565",
    )
    data = json.loads(fetch(product, f"{PAGE}.json").data, parse_float=Decimal)
    assert [one["value"] for one in data["values"]] == [Decimal(number), None]
    etags = {url: {"If-None-Match": fetch(product, url).headers["ETag"]} for url in (*FORMATS, CATALOGUE)}
    assert {fetch(product, url, **etag).status_code for url, etag in etags.items()} == {304}

    with product.engine.unit_of_work() as uow:
        Catalogue(uow.session).edit(name="ดุลการค้า")
    release(product)
    assert all("ดุลการค้า" in fetch(product, url, **etag).text for url, etag in etags.items())
    assert {fetch(product, url).status_code for url in (f"{PAGE}?series=9", f"/p/data/{10**30}.csv")} == {404}


@pytest.mark.parametrize("status", ["final", "provisional"])
def test_a_small_district_does_not_follow_from_the_province(product, status):
    record(product, {"2022": 3}, area="5201", status=status)
    for area, number in {"5202": 777, "5203": 900, "TH-52": 1680}.items():
        record(product, {"2022": number}, area=area)
    release(product)
    assert [row for row in rows(product, "area", "value") if row[1]] == [("TH-52", "1680"), ("5203", "900")]
    assert "777" not in html.fromstring(fetch(product, f"{PAGE}?series=2").text).text_content()
    release(product, hide_small=False)
    assert ("777",) in rows(product, "value")


def test_every_format_marks_invented_data_and_names_no_staff(product):
    with product.engine.reading() as read:
        name = split_title(read.session.get(Person, PLANNER).name)[1].removesuffix(" (สมมติ)")
    origin = ObservationOrigin(
        Channel.IMPORT, f"สำรวจ {name}", "https://example.org/?key=secret", "secret.xlsx", invented=True
    )
    record(product, {"2021": 10, "2022": 20}, origin=origin, dimensions={"กลุ่ม": "เด็กชายวัยเรียน"})
    release(product, office="province_strategy@TH-52", notes=f"สอบถาม {name}")
    for url in (*FORMATS, CATALOGUE, "/p/data"):
        text = fetch(product, url).text
        assert "ข้อมูลสมมติ" in text
        assert not [word for word in (name, PLANNER, "secret") if word in text]
    assert rows(product, "กลุ่ม", "invented")[0] == ("เด็กชายวัยเรียน", "true")


def test_the_catalogue_is_paged_and_has_the_required_fields(product, monkeypatch):
    monkeypatch.setattr(dcat, "PAGE_SIZE", 2)
    names = ["น้ำ <b> & ดิน", "ป่า", "ฝน"]
    for name in names:
        release(product, record(product, {"2022-01": 10}, name=name), notes="ก\x0bข")
    url, found = f"{CATALOGUE}?unit=TH-52", []
    while url:
        page = etree.fromstring(fetch(product, url).data)
        found.append([one.text for one in page.iterfind(".//dcat:Dataset/dct:title", page.nsmap)])
        url = page.findtext(".//hydra:nextPage", namespaces=page.nsmap)
    titles = [f"{name} (Lampang dataset {number})" for number, name in enumerate(names, 1)]
    assert found == [titles[:2], titles[2:]]
    required = {etree.QName(one).localname: one.text for one in page.iterfind(".//gdc:*", page.nsmap) if one.text}
    assert (len(required), required["update_frequency_unit"], required["geo_coverage"]) == (13, "เดือน", "จังหวัด")
    files = page.xpath("//dcat:downloadURL/@rdf:resource", namespaces=page.nsmap)
    assert [fetch(product, one).mimetype for one in files] == ["text/csv", "application/json"]


def ckan_accepts_tag(tag):
    """Apply the rules of `tag_length_validator` and `tag_name_validator` in CKAN 2.12's logic/validators.py."""
    return 2 <= len(tag) <= 100 and all(character.isalnum() or character in " -_." for character in tag)


def ckan_name(title):
    """Apply the rules of `munge_title_to_name` in CKAN 2.12's lib/munge.py to a short title."""
    words = (re.sub(r"\W", "", word, flags=re.ASCII) for word in re.split(r"[ .:/-]", title.lower()))
    return "-".join(filter(None, words))


def test_a_standard_ckan_accepts_the_tags_and_derives_distinct_names(product):
    keywords = ["จังหวัดลำปาง", "ขยะ", "PM2.5", "x", "R&D", "a" * 101]
    release(product, record(product, {"2022": 10}, name="ป่า"), keywords=",".join(keywords))
    release(product, record(product, {"2022": 10}, name="น้ำ"))

    page = etree.fromstring(fetch(product, CATALOGUE).data)

    def texts(path):
        return page.xpath(f"//dcat:Dataset/{path}/text()", namespaces=page.nsmap)

    assert all(map(ckan_accepts_tag, texts("dcat:keyword")))
    assert set(texts("dcat:keyword")) == {*filter(ckan_accepts_tag, keywords), "Lampang"}
    assert sorted(map(ckan_name, texts("dct:title"))) == ["lampang-dataset-1", "lampang-dataset-2"]
    assert ["จังหวัดลำปาง" in description for description in texts("dct:description")] == [True, True]
    assert ",".join(keywords) in texts("gdc:tag_string")


def test_every_catalogue_has_the_one_publisher_that_dcat_ap_requires(product):
    for query, name in (("", "ประเทศไทย"), ("?unit=TH-52", "จังหวัดลำปาง")):
        page = etree.fromstring(fetch(product, CATALOGUE + query).data)
        assert page.xpath("dcat:Catalog/dct:publisher/*/foaf:name/text()", namespaces=page.nsmap) == [name]


def test_refusals_name_their_cause_and_keep_the_form(product, monkeypatch):
    record(product, {"2021": 2, "2022": 3})
    owner = product.browser(PLANNER)
    for email, cause in (("nobody", "โปรดกรอกอีเมล"), (EMAIL, "ไม่มีตัวเลขที่เผยแพร่ได้")):
        refused = previewed(owner, email)
        assert (refused.status_code, cause in refused.text, fields_of(refused)["v:contact_email"]) == (422, True, email)
    monkeypatch.setattr(preview, "MAX_VALUES", 1)
    assert "200,000" in previewed(owner).text
    for office, error in (("governor@TH-52", NotAuthorized), ("province_strategy@TH-51", MeasureNotFound)):
        with pytest.raises(error):
            release(product, office=office)


def test_the_form_asks_for_a_missing_source_and_remembers_the_contact(product):
    record(product, {"2022": 10}, source="")
    release(product, record(product, {"2022": 10}, name="ป่า"))
    owner = product.browser(PLANNER)
    fields = fields_of(owner.get(FORM))
    assert owner.post(FORM, fields).status_code == 422
    owner.post(FORM, fields_of(owner.post(FORM, fields | {"v:default_source": "กรมป่าไม้"})))
    assert rows(product, "source") == [("กรมป่าไม้",)]


@pytest.mark.both_databases
def test_the_breakdown_is_sorted_by_size_and_the_legend_names_hidden_values(product):
    for group, number in {"ก": 90, "ข": 1000, "ค": 200}.items():
        record(product, {"2021": 2, "2022": number}, dimensions={"กลุ่ม": group})
    release(product)

    page = fetch(product, PAGE)
    assert texts_at_xpath(page, "//*[contains(@class, 'chart-bars')]//td") == ["1,000", "200", "90"]
    assert (
        texts_at_xpath(page, "//*[@class='chart-legend']/li")
        == texts_at_xpath(page, "//*[contains(@class, 'chart-line')]//td")[:1]
    )


def test_measures_are_named_and_released_together_or_not_at_all(product):
    for name in ("HH", "income", "={{{left_out}}"):
        record(product, {"2022": 3, "2023": 900}, name=name, unit="")
    record(product, {"2023": 900}, name="ของภูเก็ต", catalogue="TH-83")
    owner, url = product.browser(PLANNER), "/data/releases?measures=1,2,3,4"
    assert "ของภูเก็ต" not in owner.get(url).text
    form = fields_of(owner.get(url)) | {"v:contact_email": EMAIL}
    del form["v:use_3"]
    assert ">income: " in owner.post(url, form).text
    assert owner.post(url, form).status_code == 422
    form |= {"v:name_1": "จำนวนครัวเรือน", "v:unit_1": "ครัวเรือน", "v:name_2": "จำนวนครัวเรือน", "v:unit_2": "ครัวเรือน"}
    assert owner.post(url, form).status_code == 422
    form |= {"v:name_2": "รายได้", "v:unit_2": "ล้านบาท"}
    outdated = fields_of(owner.post(url, form))
    record(product, {"2024": 950}, name="income", unit="")
    assert (owner.post(url, outdated).status_code, fetch(product, PAGE).status_code) == (409, 404)

    confirmed = fields_of(owner.post(url, form))
    assert [owner.post(url, confirmed).status_code for _click in range(2)] == [303, 303]
    assert [fetch(product, f"/p/data/{one}").status_code for one in range(1, 5)] == [200, 200, 404, 404]
    with product.engine.unit_of_work() as uow:
        about = commands.find_release(uow.session, 1).description
    assert {about.name, about.terms.notes, about.terms.tags[0]} == {"จำนวนครัวเรือน"}
    assert (about.unit, about.hidden) == ("ครัวเรือน", 1)


def test_measures_beyond_one_form_follow_in_the_next(product):
    ids = [record(product, {"2023": 900}, name=f"ข้อมูล {at}") for at in range(41)]
    owner, url = product.browser(PLANNER), f"/data/releases?measures={','.join(map(str, ids))}"
    shown = owner.post(url, fields_of(owner.get(url)) | {"v:contact_email": EMAIL})
    following = owner.get(owner.post(url, fields_of(shown)).location)
    assert [key for key in fields_of(following) if key.startswith("v:use_")] == ["v:use_41"]


@pytest.mark.parametrize(("url", "name"), [(FORM, "v:name"), ("/data/releases?measures=1", "v:name_1")])
def test_an_older_release_form_does_not_undo_a_colleagues_rename(product, url, name):
    record(product, {"2023": 12})
    planner = product.browser(product.holder("province_strategy@TH-52").actor.id)
    preview = OpenForm(planner, url, name).send({"v:contact_email": EMAIL, name: "ชื่อของฉัน"})
    assert OpenForm(planner, "/data/measures/1/edit", "v:name").send({"v:name": "ชื่อของเพื่อน"}).status_code == 303

    refused = planner.post(url, fields_of(preview))

    assert (refused.status_code, "“ชื่อของเพื่อน”" in refused.text) == (409, True)
    assert fetch(product, PAGE).status_code == 404
    again = OpenForm(planner, refused, name)
    assert again[name] == "ชื่อของฉัน"
    assert planner.post(url, fields_of(again.send())).status_code == 303
    assert "ชื่อของฉัน" in fetch(product, PAGE).text


def test_an_older_preview_does_not_publish_withdrawn_data_again(product):
    record(product, {"2023": 12})
    release(product)
    planner = product.browser(product.holder("province_strategy@TH-52").actor.id)
    preview = OpenForm(planner, FORM, "v:name").send({"v:notes": "คำอธิบายใหม่"})
    assert planner.post("/withdraw/open_data/1", {"reason": "ตัวเลขผิด"}).status_code == 303

    refused = planner.post(FORM, fields_of(preview))

    assert (refused.status_code, "ตัวเลขผิด" in refused.text) == (409, True)
    assert fetch(product, PAGE).status_code != 200


def test_the_source_of_a_file_is_entered_once(product):
    with product.engine.unit_of_work() as uow:
        rows = [observations({"2023": 900}, name=name)[0] for name in ("ข้าว", "ลำไย", "กาแฟ")]
        later, *chosen = Catalogue(uow.session).record(rows, "").measure_ids
    planner = product.browser(PLANNER)
    url = f"/data/releases?measures={later},{chosen[0]},{chosen[1]}"
    form = fields_of(planner.get(url))
    (source,) = (name for name in form if name.startswith("v:default_source"))
    del form[f"v:use_{later}"]

    planner.post(url, fields_of(planner.post(url, form | {"v:contact_email": EMAIL, source: "กรมการข้าว"})))

    assert all("กรมการข้าว" in fetch(product, f"/p/data/{measure_id}").text for measure_id in chosen)
    assert fields_of(planner.get(f"/data/measures/{later}/release"))["v:default_source"] == "กรมการข้าว"


def test_a_public_sum_uses_only_released_numbers(product):
    record(product, months(2022, 10) | months(2023, 10) | {"2023-05": 2})
    release(product)
    record(product, {"2022-01": 50})
    with product.engine.reading() as read:
        formula = Formula(Catalogue(read.session).series.id, "year", "sum")
        figures = calculate_figures(read.session, [formula], released=True)[formula]
    assert [(figure.year, figure.number) for figure in figures if figure.is_complete] == [("2022", 120)]
    for public in ([], [160]):
        with product.engine.reading() as read:
            cited = [value.citation for value in calculated_values(read.session, [formula])[formula]]
            assert [citation.value for citation in released_calculations(read.session, cited)] == public
        release(product)


@pytest.mark.parametrize(("result", "number"), [("value", 240), ("growth", 100), ("per_head", 4)])
def test_a_cited_calculation_stays_public_after_a_revision_but_not_after_a_withdrawal(product, result, number):
    visitors = months(2021, 10) | months(2022, 10) | months(2023, 10) | {"2023-05": 130}
    with product.engine.unit_of_work() as uow:
        series = record_values(uow.session, visitors, now=uow.now)
        people = record_values(uow.session, {"2022": 60, "2023": 60}, now=uow.now, name="ประชากร")
        formula = Formula(series.id, "fiscal_year", "sum", result, people.id if result == "per_head" else 0)
        citation = calculated_values(uow.session, [formula])[formula][0].citation
        measure_id, population_id = series.measure_id, people.measure_id

    def public():
        with product.engine.reading() as read:
            return [cited.value for cited in released_calculations(read.session, [citation])]

    release(product, measure_id)
    assert public() == ([] if formula.population_id else [number])
    release(product, population_id)
    release(product, record(product, {"2023-01": 50}))
    release(product, record(product, {"2022": 80, "2023": 80}, name="ประชากร"))
    assert public() == [number]

    with product.engine.unit_of_work() as uow:
        commands.withdraw(uow, measure_id, reason="ตัวเลขผิด")
    release(product, measure_id)
    assert public() == []
