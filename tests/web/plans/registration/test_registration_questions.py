"""A plan is not registered while one of its lists has an open question."""

from lxml import html

from tests.support.command import Command
from tests.support.imports.list_files import csv_text
from tests.support.organization.demo_people import browser_of
from tests.support.plans.registration import (
    PLANNER,
    by_command,
    fields_in_error,
    filled,
    plan_keys,
    send,
    upload,
    values_of,
)

LIST = csv_text(
    ("ลำดับ", "ชื่อโครงการ", "งบประมาณ 2566 (บาท)"), (1, "ฝาย", 900_000), (2, "ถนน", 700_000), ("", "รวมทั้งสิ้น", 2_345_000)
)


def test_the_form_asks_and_the_answer_applies_only_to_that_file(product):
    browser = browser_of(product, PLANNER)
    asked = send(browser, filled(projects=upload(LIST, "projects.csv")))
    assert (asked.status_code, fields_in_error(asked)) == (422, ["projects"])
    answered = values_of(asked) | {html.fromstring(asked.text).get_element_by_id("answer").name: "accept"}

    other = upload(LIST.replace("ฝาย", "สระ"), "projects.csv")
    assert browser.post("/plans/register", answered | {"projects": other}).status_code == 422
    assert browser.get(browser.post("/plans/register", answered).location).status_code == 200


def test_the_command_prints_the_option_that_answers(product, sqlite_url, tmp_path):
    cli, file = Command(sqlite_url, product.files.parent), tmp_path / "projects.csv"
    file.write_text(LIST, "utf-8")

    refused = by_command(cli, projects=file)
    assert (refused.exit_code, "--choose mismatch=accept" in refused.stderr, plan_keys(product)) == (1, True, [])
    assert by_command(cli, projects=file, choose="mismatch=accept").exit_code == 0
