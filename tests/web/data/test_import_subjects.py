"""The preview says what it understood, and the catalogue keeps different subjects apart."""

import json

import pytest
from click.testing import CliRunner
from lxml import html

from saanphaen.web.cli.importing.read import command
from saanphaen.workflows.data.imports import reading
from saanphaen.workflows.data.imports.exporting import exported_rows
from tests.support.data.statistics import form_of, imported, upload
from tests.support.imports.account import send_account
from tests.support.organization.demo_people import PLANNER
from tests.support.plans.data_requests import texts_at_xpath
from tests.support.product import Product


@pytest.fixture
def product(database_url, tmp_path):
    product = Product(database_url, tmp_path / "data")
    yield product
    product.close()


def crop(title, lampang=1234, nan=900, year=2567):
    if not title:
        return f"จังหวัด,ปี,ผลผลิต (ตัน)\nลำปาง,{year},{lampang}\nน่าน,{year},{nan}\n"
    return f"{title} : ผลผลิต ปี {year}\nจังหวัด,ผลผลิต (ตัน)\nลำปาง,{lampang}\nน่าน,{nan}\n"


def lampang(product):
    with product.engine.reading() as read:
        return {(row.name, row.period): row.value for row in exported_rows(read.session, area="TH-52")}


def sentences(page):
    return [" ".join(text.split()) for text in texts_at_xpath(page, "//*[@data-examples]/ul/li")]


def question(page):
    return texts_at_xpath(page, "//@data-sheet-question | //@data-account-question")


def correct(user, url, form="data-examples", **choices):
    form = html.fromstring(user.get(url).text).xpath(f"//form[@{form}]")[0]
    entries = dict(form.form_values()) | {f"choice:{key}": value for key, value in choices.items()}
    assert user.post(form.action, entries).status_code == 303
    return user.get(url)


def test_a_clean_file_opens_with_sentences_and_asks_nothing(product):
    planner = product.browser(PLANNER)

    page = planner.get(upload(planner, crop("กระเทียม")).location)

    assert all(words in sentences(page)[0] for words in ("2567", "ผลผลิต (กระเทียม)", "1,234 ตัน", "B3"))
    assert "sheet_cell=B3" in texts_at_xpath(page, "//*[@data-examples]/ul//@href")[0]
    assert not question(page)
    planner.post(*form_of(page))
    imported(planner, crop("ข้าว", 5000, 6000))
    assert lampang(product) == {("ผลผลิต (กระเทียม)", "2024"): 1234, ("ผลผลิต (ข้าว)", "2024"): 5000}


def test_the_question_about_two_years_quotes_both_cells(product):
    planner = product.browser(PLANNER)
    url = upload(planner, f"ปี 2566*\n{crop('กระเทียม')}* ค่าพยากรณ์\n").location

    page = planner.get(url)

    assert question(page) == ["period_doubtful"]
    assert "A1 “ปี 2566*”; A2 “กระเทียม : ผลผลิต ปี 2567”" in page.text
    assert "สถานะของตัวเลข (*)" in planner.get(f"{url}?sheet_edit=1").text


def test_a_sentence_names_its_month(product):
    planner = product.browser(PLANNER)

    assert "ธันวาคม 2565" in sentences(planner.get(upload(planner, crop("", year="2565-12")).location))[0]


def test_the_same_title_keeps_its_unit_and_is_asked_for_its_name(product):
    planner = product.browser(PLANNER)
    url = upload(planner, crop("กระเทียม")).location

    page = correct(planner, url, subject="กระเทียมสด", period="2566", **{"unit:ตัน": "กก."})
    assert all(words in sentences(page)[0] for words in ("2566", "ผลผลิต (กระเทียมสด)", "1,234 กก."))
    planner.post(*form_of(page))
    imported(planner, crop("ข้าว", 5000, 6000))
    url = upload(planner, crop("กระเทียม", 1300, year=2568)).location
    assert "ผลผลิต (กระเทียม)" in sentences(planner.get(url))[0]
    page = correct(planner, url, "data-sheet-question", subject="กระเทียมสด")
    assert "1,300 กก." in sentences(page)[0]
    planner.post(*form_of(page))

    assert lampang(product) == {
        ("ผลผลิต (กระเทียมสด)", "2023"): 1234,
        ("ผลผลิต (กระเทียมสด)", "2025"): 1300,
        ("ผลผลิต (ข้าว)", "2024"): 5000,
    }


@pytest.mark.both_databases
def test_the_subject_of_an_untitled_table_is_asked_again(product):
    planner = product.browser(PLANNER)
    planner.post(*form_of(correct(planner, upload(planner, crop("")).location, subject="ข้าว")))

    page = planner.get(upload(planner, crop("", 5000, 6000)).location)

    assert "ข้าว" not in sentences(page)[0]
    assert (question(page), texts_at_xpath(page, "//form[@data-import]")) == (["corrected_before"], [])
    assert "ข้าว" not in texts_at_xpath(page, "//form[@data-sheet-question]//input[@type='radio']/@value")


def test_the_answer_about_a_remembered_subject_keeps_two_crops_apart(product):
    planner = product.browser(PLANNER)
    planner.post(*form_of(correct(planner, upload(planner, crop("ข้อมูล")).location, subject="มะม่วง")))
    url = upload(planner, crop("ข้อมูล", 1300, 950)).location

    assert question(correct(planner, url, **{"unit:ตัน": "ตัน"})) == ["corrected_before"]
    planner.post(*form_of(correct(planner, url, "data-sheet-question", subject="สับปะรด")))

    assert lampang(product) == {("ผลผลิต (มะม่วง)", "2024"): 1234, ("ผลผลิต (สับปะรด)", "2024"): 1300}


def test_the_import_button_previews_a_typed_correction_instead_of_losing_it(product):
    planner = product.browser(PLANNER)
    url = upload(planner, crop("ลำไย")).location
    page = planner.get(url)
    action, entries = form_of(page)
    assert set(texts_at_xpath(page, "//input[starts-with(@name, 'choice:')]/@form")) == set(
        texts_at_xpath(page, "//*[@data-import]/@id")
    )

    assert planner.post(action, entries | {"choice:period": "ปีหน้า"}).status_code == 422
    planner.post(action, entries | {"choice:subject": "ลำไยนอกฤดู", "choice:period": ""})
    assert lampang(product) == {}
    action, entries = form_of(planner.get(url))
    planner.post(action, entries | {"choice:subject": "ลำไยนอกฤดู", "choice:period": ""})

    assert lampang(product) == {("ผลผลิต (ลำไยนอกฤดู)", "2024"): 1234}


def test_each_measure_keeps_its_own_unit_in_the_next_edition(product):
    planner = product.browser(PLANNER)
    table = "จังหวัด,ปี,POP,HH\nลำปาง,{year},700,300\nน่าน,{year},400,100\n"
    url = upload(planner, table.format(year=2565)).location
    planner.post(*form_of(correct(planner, url, **{"unit:none": "คน", "unit:none/HH": "ครัวเรือน"})))

    imported(planner, table.format(year=2566))

    with product.engine.reading() as read:
        rows = {(row.name, row.unit, row.period) for row in exported_rows(read.session, area="TH-52")}
    assert rows == {(*measure, year) for measure in (("POP", "คน"), ("HH", "ครัวเรือน")) for year in ("2022", "2023")}


def test_the_user_decides_between_the_area_of_the_title_and_that_of_the_rows(product):
    planner = product.browser(PLANNER)
    url = upload(planner, "โรงงาน จังหวัดลำปาง\nปี,จังหวัด,จำนวน\n2566,ลำพูน,10\n2567,ลำพูน,12\n").location

    assert question(planner.get(url)) == ["areas_differ"]
    planner.post(*form_of(correct(planner, url, "data-sheet-question", area="TH-52")))

    assert lampang(product) == {("โรงงาน", "2023"): 10, ("โรงงาน", "2024"): 12}


def test_figures_far_from_the_stored_ones_are_a_question(product):
    planner = product.browser(PLANNER)
    imported(planner, crop(""))
    assert not question(planner.get(upload(planner, crop("", 1250, 910)).location))

    other, revised = (upload(planner, crop("", 5000, 3000)).location for _ in range(2))
    assert question(planner.get(other)) == ["stored_figures"]
    planner.post(*form_of(correct(planner, other, subject="ข้าว")))
    assert lampang(product) == {("ผลผลิต", "2024"): 1234, ("ผลผลิต (ข้าว)", "2024"): 5000}
    planner.post(*form_of(send_account(planner, planner.get(revised), {"stored_figures": "accept"}, imports=False)))
    assert lampang(product)["ผลผลิต", "2024"] == 5000


def test_a_measure_with_an_older_name_is_matched_by_its_figures_or_by_the_user(product):
    planner = product.browser(PLANNER)
    imported(planner, crop(""))

    assert texts_at_xpath(planner.get(upload(planner, crop("กระเทียม")).location), "//*[@data-unchanged]")
    imported(planner, crop("ข้าว", 5000, 6000))
    url = upload(planner, crop("กระเทียม", 1300, year=2568)).location
    assert question(planner.get(url)) == ["older_name"]
    planner.post(*form_of(correct(planner, url, "data-sheet-question", older_name="same")))
    imported(planner, crop("กระเทียม", 1400, year=2569))

    assert lampang(product) == {
        ("ผลผลิต", "2024"): 1234,
        ("ผลผลิต", "2025"): 1300,
        ("ผลผลิต", "2026"): 1400,
        ("ผลผลิต (ข้าว)", "2024"): 5000,
    }


def test_a_catalogue_takes_only_its_own_rows_of_a_very_long_table(product, monkeypatch):
    monkeypatch.setattr(reading, "MAX_ROWS_READ_IN_FULL", 3)

    imported(product.browser(PLANNER), crop("กระเทียม"))

    with product.engine.reading() as read:
        assert [row.area for row in exported_rows(read.session)] == ["TH-52"]


def test_the_command_reports_each_inference_with_its_source(tmp_path):
    file = tmp_path / "garlic.csv"
    file.write_text(crop("กระเทียม"), encoding="utf-8")

    output = CliRunner().invoke(command, ["indicators", str(file), "--province", "TH-52", "--json", "--language", "en"])

    result = json.loads(output.stdout)
    assert result["examples"][0] == {
        "sheet": None,
        "cell": "B3",
        "what": "Lampang, B.E. 2567: ผลผลิต (กระเทียม) was 1,234 ตัน",
    }
    choices = {one["key"]: (one["value"], one["source"]) for one in result["interpretation"]["choices"]}
    assert [(choices[key][0], choices[key][1]["cell"]) for key in ("subject", "period", "unit:ตัน")] == [
        ("กระเทียม", "A1"),
        ("2024", "A1"),
        ("ตัน", "B2"),
    ]


def test_a_new_measure_is_renamed_in_place_and_its_name_is_not_remembered(product):
    planner = product.browser(PLANNER)
    url = upload(planner, crop("")).location

    def submit(**typed):
        page = planner.get(url)
        shown = {field.name: field.value for field in html.fromstring(page.text).xpath("//*[@data-measure]//input")}
        changes = {f"choice:measure_{aspect}:ผลผลิต": text for aspect, text in typed.items()}
        return planner.post(*form_of(page, **shown | changes))

    assert texts_at_xpath(planner.get(url), "//details[@data-measures][@open]//input/@value") == ["ผลผลิต", "ตัน"]
    assert submit(name="none").status_code == 422
    submit(name="ผลผลิตข้าว", unit="เกวียน")
    assert lampang(product) == {}
    assert "1,234 เกวียน" in sentences(planner.get(url))[0]
    submit()
    url = upload(planner, crop("", year=2568)).location
    submit()

    assert lampang(product) == {("ผลผลิตข้าว", "2024"): 1234, ("ผลผลิต", "2025"): 1234}
