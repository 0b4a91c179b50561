"""The pages and `content import` ask about a file's second version, and its withdrawal restores the first."""

import io
import json
import shlex
from dataclasses import replace

import pytest

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Project, Section
from tests.support.command import Command
from tests.support.files.word_files import document, p
from tests.support.imports.list_files import workbook
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import find_elements, texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing import content_of, save_object_form, texts_of

HEADS = ("ชื่อโครงการ", "ปี 2571 (บาท)")
WEIR, POND, PIPE = ("ก่อสร้างฝาย", 2_300_000), ("ขุดสระ หมู่ที่ 3", 1_740_000), ("วางท่อส่งน้ำ", 980_000)
CORRECTED = ("เพิ่มแหล่งน้ำต้นทุน", 1_800_000)


@pytest.fixture
def planner(drafting):
    return drafting.browser(PLANNER)


@pytest.fixture
def run(drafting, tmp_path):
    return Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)


@pytest.fixture
def import_file(run, tmp_path):
    def import_(content, *options):
        (tmp_path / "file").write_bytes(content)
        return run("content", "import", str(tmp_path / "file"), "--plan", PLAN, "--language", "en", *options)

    return import_


def chapters(economy="เศรษฐกิจ", income="รายได้ 1,600 บาท"):
    return document(p("ข้อมูล", style=1), p("สังคม", style=2), p("สงบ"), p(economy, style=2), p("ทำนา"), p(income))


def bodies(product):
    return {uid: item.body for uid, item in content_of(product).items.items()}


def named(product, kind):
    return {item.body.name: item.uid for item in content_of(product).every(kind)}


def preview(browser, path, content):
    return browser.get(browser.post(f"{LAMPANG}/{path}", {"file": (io.BytesIO(content), "file")}).location)


def send(browser, page, act="", **entries):
    (form,) = find_elements(page, "//form[@id='take']")
    return browser.get(browser.post(form.action, dict(form.form_values()) | {"act": act} | entries).location)


def answer(page, number):
    """Return the form entry of the page's only open question, with one of its answers."""
    radio = find_elements(page, "//*[@data-pair][not(.//*[@checked])]//input")[number]
    return {radio.name: radio.get("value")}


def printed_options(result):
    return [shlex.split(line.split("  ")[1]) for line in result.stderr.splitlines() if line.startswith("  --")]


def test_a_row_that_took_a_projects_place_is_asked_about_and_a_later_edit_is_kept(drafting, planner, run):
    send(planner, preview(planner, "import", workbook(HEADS, WEIR, POND, PIPE)), "all")
    pond = named(drafting, Project)[POND[0]]
    first = bodies(drafting)

    asked = preview(planner, "import", workbook(HEADS, WEIR, CORRECTED, PIPE))
    assert texts_at(asked, "//*[@data-pair]//tbody/tr[2]/td") == ["1,740,000", "1,800,000"]
    send(planner, asked, "all")
    assert bodies(drafting) == first
    done = send(planner, send(planner, asked, "answer", **answer(asked, 0)), "all")

    assert (named(drafting, Project)[CORRECTED[0]], content_of(drafting).money(pond)) == (pond, {2028: 180_000_000})
    assert named(drafting, Activity).keys() == named(drafting, Project).keys() == {WEIR[0], CORRECTED[0], PIPE[0]}
    undone = run("imports", "undo", done.request.path.rpartition("/")[2])
    assert undone.exit_code == 0, undone.output
    assert bodies(drafting) == first

    project = content_of(drafting).items[pond]
    with drafting.engine.unit_of_work(drafting.holder("province_strategy@TH-52").actor) as uow:
        commands.change(uow, PLAN, pond, replace(project.body, name="สระกลาง"), revision=project.revision)
    asked = preview(planner, "import", workbook(HEADS, WEIR, CORRECTED, PIPE))
    shown = send(planner, asked, "answer", **answer(asked, 0))
    assert find_elements(shown, "//input[@name='override'][@value='1']")
    send(planner, shown, "all")
    assert (named(drafting, Project)["สระกลาง"], content_of(drafting).money(pond)) == (pond, {2028: 180_000_000})


def test_any_new_row_can_be_paired_with_any_missing_project(drafting, planner, import_file):
    import_file(workbook(HEADS, POND))
    shown = preview(planner, "import", workbook(HEADS, PIPE, CORRECTED))
    assert not find_elements(shown, "//*[@data-pair]")
    choices = {
        select.name: select.value_options[-1] for select in find_elements(shown, "//*[@data-pair-by-hand]//select")
    }

    send(planner, send(planner, shown, "answer", **choices), "all")

    projects = named(drafting, Project)
    assert (projects.keys(), projects[CORRECTED[0]]) == ({PIPE[0], CORRECTED[0]}, choices["pair-gone"])


def test_the_command_stores_no_list_until_the_option_that_it_prints_answers(drafting, import_file):
    import_file(workbook(HEADS, WEIR, POND))
    first, second = bodies(drafting), workbook(HEADS, (WEIR[0], 5_000_000), CORRECTED)

    refused = import_file(second, "--json")
    same, different = printed_options(refused)
    report = json.loads(refused.stdout)
    assert (refused.exit_code, report["done"], different) == (1, False, ["--same", "3=new"])
    assert list(report["open_pairs"][0]["options"]) == [" ".join(same), " ".join(different)]
    for mistyped in ("3=nothing", "9=new", "3"):
        assert "[invalid_choice]" in import_file(second, "--same", mistyped).stderr
    assert bodies(drafting) == first

    assert [import_file(second, *same).exit_code for _repeat in range(2)] == [0, 0]
    assert named(drafting, Project).keys() == {WEIR[0], CORRECTED[0]}
    assert import_file(workbook(HEADS, WEIR, PIPE), "--same", "all=new").exit_code == 0
    assert len(named(drafting, Project)) == 3


def test_a_corrected_heading_and_a_conflict_are_decided_in_the_preview(drafting, planner, import_file, run):
    import_file(chapters())
    uid = named(drafting, Section)["เศรษฐกิจ"]
    save_object_form(planner, uid, {"lines": "ทำนา\nรายได้ 1,631 บาท"})
    first = bodies(drafting)

    asked = preview(planner, "import/text", chapters("ด้านเศรษฐกิจ", "รายได้ 1,700 บาท"))
    conflict = send(planner, asked, "show", **answer(asked, 0))
    assert texts_at(conflict, "//*[@data-pair][2]//*[self::del or self::ins]") == ["1,631", "1,700"]
    send(planner, conflict)
    assert bodies(drafting) == first
    done = send(planner, conflict, **answer(conflict, 1))

    assert (named(drafting, Section)["ด้านเศรษฐกิจ"], texts_of(drafting, uid)) == (uid, ["ทำนา", "รายได้ 1,700 บาท"])
    assert bodies(drafting).keys() == first.keys()
    run("imports", "undo", done.request.path.rpartition("/")[2])
    assert bodies(drafting) == first


def test_any_new_heading_can_be_paired_with_any_missing_chapter(drafting, planner, import_file):
    import_file(chapters())
    shown = preview(planner, "import/text", document(p("ข้อมูล", style=1), p("อาชีพ", style=2), p("ค้าขาย")))
    choices = {
        select.name: select.value_options[-1] for select in find_elements(shown, "//*[@data-pair-by-hand]//select")
    }

    send(planner, send(planner, shown, "show", **choices))

    assert named(drafting, Section).keys() == {"ข้อมูล", "สังคม", "อาชีพ"}


def test_the_command_stores_no_text_until_the_options_that_it_prints_answer(drafting, planner, import_file):
    import_file(chapters())
    uid = named(drafting, Section)["เศรษฐกิจ"]
    save_object_form(planner, uid, {"lines": "ทำนา\nรายได้ 1,631 บาท"})
    first, second = bodies(drafting), chapters("ด้านเศรษฐกิจ", "รายได้ 1,700 บาท")

    same, _different = printed_options(import_file(second))
    refused = import_file(second, *same)
    keep_plan, _keep_file, _keep_both = printed_options(refused)
    assert "[invalid_choice]" in import_file(second, "--same", "4=nothing").stderr
    assert "[invalid_choice]" in import_file(second, *same, "--keep", "4=mine").stderr
    assert (refused.exit_code, bodies(drafting)) == (1, first)

    assert import_file(second, *same, *keep_plan).exit_code == 0
    assert (named(drafting, Section)["ด้านเศรษฐกิจ"], texts_of(drafting, uid)) == (uid, ["ทำนา", "รายได้ 1,631 บาท"])


def test_a_split_budget_takes_the_corrected_amount_in_the_preview_and_by_the_printed_option(
    drafting, planner, import_file
):
    import_file(workbook(HEADS, (WEIR[0], 3_000_000)))
    (whole,) = content_of(drafting).every(Activity)
    part = replace(whole.body, name="สำรวจ", money=(replace(whole.body.money[0], satang=100_000_000),))
    with drafting.engine.unit_of_work(drafting.holder("province_strategy@TH-52").actor) as uow:
        commands.add(uow, PLAN, part, parent=whole.parent)

    def baht():
        return [item.body.money[0].satang // 100 for item in content_of(drafting).every(Activity)]

    shown = preview(planner, "import", workbook(HEADS, (WEIR[0], 2_000_000)))
    (tick,) = find_elements(shown, "//input[@name='override'][@value='0']")
    send(planner, shown, "all", override=tick.get("value"))
    assert baht() == [1_500_000, 500_000]

    third = workbook(HEADS, (WEIR[0], 6_000_000))
    kept = import_file(third)
    assert (kept.exit_code, baht()) == (1, [1_500_000, 500_000])
    assert "[invalid_choice]" in import_file(third, "--keep", "9=file").stderr
    assert (import_file(third, *printed_options(kept)[0]).exit_code, baht()) == (0, [4_500_000, 1_500_000])


def test_a_renamed_indicator_is_paired_in_the_preview(drafting, planner, import_file):
    heads, figures = ("ตัวชี้วัด", "หน่วย", "2564", "2565", "2566"), ("คน", 48_500, 92_300, 97_100)
    import_file(workbook(heads, ("จำนวนนักท่องเที่ยว", *figures)))
    (uid,) = named(drafting, Indicator).values()

    asked = preview(planner, "import", workbook(heads, ("ผู้มาเยือนจังหวัด", *figures)))
    different = send(planner, asked, "answer", **answer(asked, 1))
    send(planner, send(planner, different, "answer", **answer(asked, 0)), "all")

    assert named(drafting, Indicator) == {"ผู้มาเยือนจังหวัด": uid}
