"""`make screenshots`: regenerate the pictures of the manual and the user guide from a fresh demo.

Each scene is a function that brings the browser from the demo's start page to one screen, and its name becomes the
file's name. The guide's scenes run in both languages, so they find controls without using their labels.
"""

from __future__ import annotations

from io import BytesIO
from pathlib import Path
from urllib.parse import urljoin

from PIL import Image
from playwright.sync_api import expect

from tests.support.pages.browser import running_chromium
from tests.support.pages.demo_controls import click, complete_first_task, open_sample_proposal
from tests.support.simulation.demo import running_demo

ROOT = Path(__file__).resolve().parents[1]
WIDTH = 1280
HEIGHT = 800
PLAN = "/plans/FY2571-NEW/TH-52"
# The positions of some stops in the demo's tour.
INBOX_STOP = 0
PROCESS_STOP = 5
RANKING_STOP = 7
BUDGET_STOP = 8


def start_at(page, stop, path=""):
    with page.expect_navigation():
        page.locator("[data-tour-stop]").nth(stop).click()
    if path:
        page.goto(urljoin(page.url, path))


def follow(page, selector):
    page.goto(page.locator(selector).first.evaluate("link => link.href"))


def remove_toolbar(page):
    page.evaluate("document.querySelector('.demo-toolbar')?.remove()")


def end_window_below(page, selector):
    remove_toolbar(page)
    bottom = page.locator(selector).first.evaluate("element => element.getBoundingClientRect().bottom + scrollY")
    page.set_viewport_size({"width": WIDTH, "height": round(bottom) + 12})
    page.evaluate("scrollTo(0, 0)")


def tasks(page):
    start_at(page, INBOX_STOP)
    page.wait_for_load_state("networkidle")
    page.mouse.move(0, 0)
    end_window_below(page, ".task-columns")


def write_plan(page):
    start_at(page, INBOX_STOP, f"{PLAN}/content")


def edit_projects(page):
    start_at(page, INBOX_STOP, f"{PLAN}/projects")


def add_project(page):
    edit_projects(page)
    follow(page, "main a[href$='/overview']")
    page.goto(page.url.removesuffix("/overview"))


def answer_opinions(page):
    with page.expect_navigation():
        page.locator("button[value=demo-th50-planner]").first.dispatch_event("click")
    page.goto(urljoin(page.url, "/plans/FY2571-NEW/TH-50/opinions/1"))


def ranking(page):
    start_at(page, RANKING_STOP)


def report_progress(page):
    start_at(page, INBOX_STOP, "/budget/1/progress/report?project=2")


def monitoring(page):
    start_at(page, BUDGET_STOP)


def change_process(page):
    is_thai = page.locator("html").get_attribute("lang") == "th"
    start_at(page, PROCESS_STOP)
    page.locator("main .btn-primary:visible").first.click()
    page.wait_for_selector("[data-editor][data-state=ready]")
    page.locator(".window-bar [data-add-step]").click()
    dialog = page.locator("#step-dialog")
    dialog.locator("[name=role]").select_option("province_office_head")
    dialog.locator("[name=due_kind]").select_option("working-days")
    dialog.locator("[name=due]").fill("20")
    dialog.locator("[name=name]").fill("ตรวจสอบทางกฎหมาย" if is_thai else "Legal review")
    dialog.locator("[data-step-impact] .notice").wait_for()
    return dialog


def sign(page):
    start_at(page, BUDGET_STOP, "/tasks")
    follow(page, "[data-row-link]")
    while page.get_by_text("is still being checked").count():  # The English picture is taken first.
        page.reload()
    end_window_below(page, ".task-columns")


def whole_process(page):
    start_at(page, PROCESS_STOP)
    page.wait_for_selector("[data-map-step]")
    page.mouse.move(0, 0)
    end_window_below(page, ".process-map")


def deadline_impact(page):
    open_sample_proposal(page)
    page.set_viewport_size({"width": WIDTH, "height": 2 * HEIGHT})  # so that the top bar does not cover the panel
    return page.locator("#deadline-impact")


def slow_steps(page):
    start_at(page, PROCESS_STOP, "/analytics")
    page.wait_for_selector("[data-diagram][data-state=ready]")
    end_window_below(page, "[data-diagram]")


def escalation_email(page):
    click(page, "Watch a deadline escalate")
    click(page, "Advance to the next escalation")
    page.mouse.move(0, 0)
    page.set_viewport_size({"width": WIDTH, "height": 2 * HEIGHT})  # so that the top bar does not cover the email
    return page.locator(".demo-email")


def open_demo(browser, address, language):
    page = browser.new_page(locale=language, reduced_motion="reduce", viewport={"width": WIDTH, "height": HEIGHT})
    page.goto(address)
    return page


def capture(page, scene, file):
    """Save the element that the scene returns, or else the window. A palette keeps the file small."""
    language = page.locator("html").get_attribute("lang")
    subject = scene(page) or page
    page.wait_for_load_state("networkidle")
    expect(page.locator("html")).to_have_attribute("lang", language)
    remove_toolbar(page)
    picture = Image.open(BytesIO(subject.screenshot())).convert("RGB")
    file.parent.mkdir(parents=True, exist_ok=True)
    picture.quantize(128, Image.Quantize.MAXCOVERAGE, kmeans=1).save(file, optimize=True)
    page.close()
    print(f"Wrote {file.relative_to(ROOT)}")


def capture_for_guide(browser, address, *scenes):
    for scene in scenes:
        for language in ("en", "th"):
            file = ROOT / "web" / "static" / "help" / language / f"{scene.__name__.replace('_', '-')}.png"
            capture(open_demo(browser, address, language), scene, file)


def submit_invitation(page):
    """Give the governor something to sign."""
    start_at(page, INBOX_STOP)
    complete_first_task(page)
    page.close()


def main():
    with running_demo() as address, running_chromium() as browser:
        capture_for_guide(browser, address, tasks, write_plan, add_project, edit_projects, answer_opinions)
        capture_for_guide(browser, address, ranking, report_progress, monitoring, change_process)
        submit_invitation(open_demo(browser, address, "en"))
        capture_for_guide(browser, address, sign)
        for scene in (whole_process, deadline_impact, slow_steps, escalation_email):
            capture(open_demo(browser, address, "en"), scene, ROOT / "docs" / "images" / f"{scene.__name__}.png")


if __name__ == "__main__":
    main()
