"""A long table of a task's form has pages, which keep the rows that they do not show."""

from contextlib import closing

from lxml import html
from werkzeug.datastructures import MultiDict

from saanphaen.web.core.task_forms import row_pages
from tests.support.core.task_forms import date_fields
from tests.support.plans.task_steps import PLANNER, begin, to_the_draft
from tests.support.product import Product

NAMES = "//tbody[@data-list-rows]//*[starts-with(@name, 'v:invitations:')][contains(@name, ':name')]"


def sent(page: str) -> dict[str, list[str]]:
    (form,) = html.fromstring(page).xpath('//form[contains(@action, "/complete")][.//*[@data-list]]')
    for template in form.xpath(".//template"):
        template.drop_tree()
    return MultiDict([(name, value.removeprefix("\n")) for name, value in form.form_values()]).to_dict(flat=False)


def shown_names(page: str) -> list[str]:
    return [(cell.value or "").strip() for cell in html.fromstring(page).xpath(NAMES)]


def test_a_table_keeps_the_rows_of_its_other_pages_and_opens_the_page_with_an_error(sqlite_url, tmp_path, monkeypatch):
    monkeypatch.setattr(row_pages, "PAGE_SIZE", 2)
    with closing(Product(sqlite_url, tmp_path)) as product:
        key = to_the_draft(product)
        product.act(key, "draft", {"edition": 1})
        planner, task = begin(product, key, "plan_meeting", PLANNER)
        url, turn = f"/tasks/{task}/complete", "list_page:v:invitations"
        sectors = ("central", "regional", "local", "state", "civil", "business")
        typed = {"v:invitations:row": [f"n{number}" for number in range(6)], "v:place": "ศาลา"}
        for number, sector in enumerate(sectors):
            typed |= {f"v:invitations:n{number}:sector": sector, f"v:invitations:n{number}:name": f"กลุ่ม {number}"}
        typed |= date_fields("meeting_date", product.day(21)) | {"v:channel": "onsite"}

        first = planner.post(url, sent(planner.get(f"/tasks/{task}").text) | typed | {turn: "1"}).text
        third = planner.post(url, sent(first) | {"v:invitations:n1:name": "", turn: "3"}).text
        refused = planner.post(url, sent(third) | {"v:invitations:n5:name": "หอการค้า"}).text
        assert list(map(shown_names, (first, third, refused))) == [
            ["กลุ่ม 0", "กลุ่ม 1"],
            ["กลุ่ม 4", "กลุ่ม 5"],
            ["กลุ่ม 0", ""],
        ]
        assert product.open(key) == ["plan_meeting"]

        # Another window changes a row that this page carries hidden.
        planner.post(url, sent(refused) | {"v:invitations:n2:name": "เทศบาล", turn: "2"})
        merged = planner.post(url, sent(refused) | {"v:invitations:n1:name": "อำเภอ"}).text
        assert product.open(key) == ["plan_meeting"]

        planner.confirm(url, sent(merged))
        invited = product.engine.variables(product.task(key, "sign_invitation").instance_id)["meeting"]["invitations"]
        assert [row["name"] for row in invited] == ["กลุ่ม 0", "อำเภอ", "เทศบาล", "กลุ่ม 3", "กลุ่ม 4", "หอการค้า"]
        assert tuple(row["sector"] for row in invited) == sectors
