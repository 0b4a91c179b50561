"""An administrator imports a reference tree, a planner links to it, and the import is undone."""

import datetime as dt
import io

import pytest
from lxml import html

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.checks.blocking_rules import open_findings
from saanphaen.workflows.plans.content.objects.kinds import Issue
from saanphaen.workflows.plans.content.objects.values import Alignment
from saanphaen.workflows.plans.references.importing import withdraw_version
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.references.stored_imports import lock_trees
from saanphaen.workflows.plans.references.trees import all_versions, trees_for
from tests.support.command import Command
from tests.support.imports.import_cases import ADMIN
from tests.support.imports.import_pages import TREE_FORM, TREE_ROWS, TREE_URL
from tests.support.imports.list_files import workbook
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import send_edit_form
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.drafting import bring_to_draft
from tests.support.plans.working_copy import FINDINGS, WRITER
from tests.support.product import Product


@pytest.fixture
def drafting(database_url, tmp_path):
    product = Product(database_url, tmp_path / "data")
    bring_to_draft(product)
    yield product
    product.close()


def upload(admin, rows=TREE_ROWS, **fields):
    file = rows if isinstance(rows, bytes) else workbook(*rows)
    return admin.post(TREE_URL, {**TREE_FORM, **fields, "file": (io.BytesIO(file), "tree.xlsx")})


def form_of(admin, url):
    return next(dict(one.form_values()) for one in html.fromstring(admin.get(url).text).forms if one.action == TREE_URL)


def imported(admin, rows=TREE_ROWS):
    url = upload(admin, rows).location
    admin.post(TREE_URL, form_of(admin, url))
    assert admin.get(url).status_code == 200
    return url


def versions(product):
    with product.engine.reading() as read:
        return len(all_versions(read.session))


def test_a_plan_keeps_its_link_through_imports_and_undos(drafting):
    admin, planner = drafting.browser(ADMIN), drafting.browser(PLANNER)
    with drafting.engine.unit_of_work(drafting.holder(WRITER).actor) as uow:
        above = f"{FINDINGS}/above?uid={commands.add(uow, PLAN, Issue(name='เกษตร')).item.uid}"
    first = imported(admin)
    imported(admin)
    assert versions(drafting) == 1
    assert "nesd:1.1" in fetch_texts(planner, above, "//input[@name='node']/@value")
    assert send_edit_form(planner, above, {"node": "nesd:1.1"}).status_code == 303

    second = imported(admin, TREE_ROWS[:2])
    assert "ข้าวอินทรีย์" in fetch_texts(planner, above, "//*[@data-chain]")[0]
    assert [admin.post(f"{url}/undo", {}).status_code for url in (first, second, first)] == [409, 303, 409]

    send_edit_form(planner, above, {"remove": "nesd:1.1"})
    assert admin.post(f"{first}/undo", {}).status_code == 303
    assert send_edit_form(planner, above, {"node": "nesd:1.1"}).status_code == 422
    imported(admin)
    assert versions(drafting) == 1


def test_a_link_keeps_its_name_when_a_later_plan_reuses_the_code(drafting):
    admin, planner, code = drafting.browser(ADMIN), drafting.browser(PLANNER), "หมุดหมายที่ 1"
    with drafting.engine.unit_of_work(drafting.holder(WRITER).actor) as uow:
        uid = commands.add(uow, PLAN, Issue(name="เกษตร", alignments=(Alignment(tree="nesd", node=code),))).item.uid
    above, old = f"{FINDINGS}/above?uid={uid}", shipped_trees()["nesd"].nodes[code].name

    def seen():
        with drafting.engine.reading() as read:
            found = open_findings(read, queries.edition_content(read, PLAN))
        reported = [one.text for one in found if one.code == "node_dropped"]
        return fetch_texts(planner, above, "//*[@data-chain]//*[@class='file-what']/span[1]"), reported

    for new in ("พลังงานสะอาด", "เมืองน่าอยู่"):
        imported(admin, (TREE_ROWS[0], (code, new)))
        assert seen() == ([f"{code} {old}"], [f"{code} {old}"])
        send_edit_form(planner, above, {"node": f"nesd:{code}"})
        assert seen() == ([f"{code} {new}"], [])
        old = new


def test_an_edition_keeps_a_tree_that_is_withdrawn_after_its_seal(drafting):
    imported(drafting.browser(ADMIN), b'[{"id": 1, "name": "Farming"}]')
    with drafting.engine.unit_of_work() as uow:
        withdraw_version(uow.session, all_versions(uow.session)[0], now=uow.now + dt.timedelta(days=1))
        assert "nesd" in trees_for(uow.session, "TH-52", 2028, (), known_at=uow.now).versions
        assert "nesd" not in trees_for(uow.session, "TH-52", 2028, ()).versions


def test_bad_fields_open_questions_outdated_previews_and_planners_import_nothing(drafting):
    admin, planner = drafting.browser(ADMIN), drafting.browser(PLANNER)
    for wrong in ({"year": "x"}, {"tree": ""}, {"tree": "region"}, {"area": "NORTH"}, {"source": ""}, {"rows": b"[{"}):
        refused = upload(admin, **wrong)
        assert (refused.status_code, TREE_FORM["title"] in refused.text) == (422, True)
    url = upload(admin, (*TREE_ROWS, (1.1, "ยาง"))).location
    admin.post(TREE_URL, {"import_id": "1"})
    assert versions(drafting) == 0

    admin.post(f"{url}/choices", {"choice:cell:A4@รายชื่อ": "1.10"})
    outdated = form_of(admin, url)
    done = imported(admin)
    admin.post(TREE_URL, outdated)
    assert {planner.get(url).status_code, planner.post(f"{done}/undo", {}).status_code} == {403}
    with pytest.raises(NotAuthorized), drafting.engine.unit_of_work(drafting.holder(WRITER).actor) as uow:
        lock_trees(uow)
    assert versions(drafting) == 1


@pytest.mark.both_databases
def test_unknown_headings_and_an_incomplete_row_are_corrected_on_the_page(drafting):
    admin = drafting.browser(ADMIN)
    url = upload(admin, (("กก", "ขข"), *TREE_ROWS[1:], (2, None)), tree="master").location
    assert fetch_texts(admin, url, "//*[@data-unrecognised]")
    admin.post(f"{url}/choices", {"choice:column:A@รายชื่อ": "tree_code", "choice:column:B@รายชื่อ": "name"})
    question = html.fromstring(admin.get(url).text).xpath("//form[.//input[@value='rejected']]")[0]
    admin.post(question.action, dict(question.form_values()) | {"choice:row:4@รายชื่อ": "rejected"})

    assert fetch_texts(admin, url, "//@data-goal") == ["dropped"] * 23 + ["new"] * 2
    assert fetch_texts(admin, url, "//a[contains(@href, 'sheet_role=rejected')]")[0] == "ไม่นำเข้า 1 แถว"
    admin.post(TREE_URL, form_of(admin, url))
    assert [admin.get(f"{url}/{page}").status_code for page in ("undo", "rejected")] == [200, 200]
    assert versions(drafting) == 1


def test_the_command_reads_the_same_file_and_lists_built_in_trees(drafting, tmp_path):
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    file = tmp_path / "tree.xlsx"
    file.write_bytes(workbook(*TREE_ROWS))
    options = (
        str(file),
        "--tree",
        "nesd",
        "--title",
        TREE_FORM["title"],
        "--source",
        TREE_FORM["source"],
        "--from",
        "2571",
    )

    assert "1.1 · ข้าวอินทรีย์ · below 1" in command("references", "import", *options, "--dry-run").output
    assert "Imported 2 nodes" in command("references", "import", *options).output
    imported(drafting.browser(ADMIN))
    lines = command("references", "list").stdout.splitlines()
    assert [line.split()[0] for line in lines] == ["strategy", "master", "nesd", "nesd"]
    assert lines[2].endswith("built in, until 2570")
    assert command("imports", "undo", "1").exit_code == 0
    assert versions(drafting) == 0
