"""The README's tour, the diagrams and the dialogs work in Firefox and WebKit."""

from __future__ import annotations

import pytest

DONE = "#messages .notice-done"


def choose_language(visitor, language):
    if visitor.run("return document.documentElement.lang") != language:
        visitor.follow({"en": "English", "th": "ไทย"}[language])


def start_at(visitor, stop, language="en"):
    choose_language(visitor, "en")
    visitor.open("/sign-in")
    visitor.follow(stop, "[data-tour-stop]")
    choose_language(visitor, language)


def complete_first_task(visitor):
    visitor.open(visitor.run("return arguments[0].pathname", visitor.find("[data-row-link]")))
    visitor.follow(selector=".outcome .btn-primary")
    if visitor.run("return document.querySelector('[data-confirm]')"):
        visitor.follow(selector="[data-confirm]")


def photograph_both_widths(visitor, name):
    for width in (360, 1280):
        visitor.resize(width)
        visitor.photograph(f"{name}-{width}")


def test_work_an_inbox(visitor):
    start_at(visitor, "Work an inbox")
    visitor.find("[data-inbox-pane] article", "Set the meeting date and invitees")
    complete_first_task(visitor)
    visitor.follow("Governor", ".demo-toolbar button")
    complete_first_task(visitor)

    assert visitor.find(DONE, "the outcome “Sign” is recorded")


def test_change_a_diagram(visitor):
    start_at(visitor, "Change a diagram")
    visitor.find("[data-map-step=plan_meeting]")
    visitor.follow("Change this process")
    visitor.find("[data-editor][data-state=ready]")
    visitor.photograph("editor-1280")
    visitor.click("a[data-show-view=diagram]")
    visitor.click_shape("[data-canvas] .djs-shape[data-element-id=plan_meeting] .djs-hit")
    visitor.click("[data-step-act=tools]")
    visitor.find(".bio-properties-panel-header-label", "Set the meeting date and invitees")
    visitor.fill("[data-entry-id=due-days] input", "9")
    assert visitor.run("return document.documentElement.scrollHeight <= innerHeight"), "The editor must fit its window."
    # bpmn-js needs newer methods of Set for this.
    visitor.run("""
        const { modeler } = window.saanphaenEditor;
        modeler.get("modeling").moveElements([modeler.get("elementRegistry").get("plan_meeting")], { x: 0, y: 5 });
    """)
    visitor.follow("Finish editing")
    visitor.find("main", "9 working days")
    visitor.fill("[name='v:note']", "More time to plan the meeting")
    visitor.follow("Propose for approval", "form[action$=propose] button")
    visitor.follow("Admin 2", ".demo-toolbar button")
    visitor.follow(selector="form[action$=approve] button[type=submit]")

    assert visitor.find(DONE)


def test_watch_a_deadline_escalate(visitor):
    start_at(visitor, "Watch a deadline escalate")
    visitor.follow("Advance to the next escalation")
    visitor.find(".demo-emails [aria-current]", "Escalated to a superior")
    visitor.follow(selector=".demo-email button")
    visitor.follow("Give the time")

    assert visitor.find(DONE)


def test_a_diagram_is_drawn_and_wraps_thai_between_words(visitor):
    start_at(visitor, "Change a diagram", "th")
    visitor.follow(selector=".view-switch a[href$='view=diagram']")
    visitor.run("arguments[0].scrollIntoView({behavior: 'instant'})", visitor.find("[data-diagram]"))
    label = visitor.find("[data-diagram][data-state=ready] [data-element-id=plan_meeting] .djs-label")
    photograph_both_widths(visitor, "diagram")

    lines = visitor.run("return [...arguments[0].children].map((line) => line.textContent)", label)
    assert lines == ["กำหนดวันประชุม", "และผู้รับเชิญ"]


@pytest.mark.parametrize("width", [1280, 360])
def test_the_dialog_adds_a_project(visitor, width):
    start_at(visitor, "Read a draft plan", "th")
    visitor.open(visitor.run("return document.querySelector('main a[href$=\"/projects\"]').pathname"))
    visitor.resize(width)
    visitor.photograph(f"projects-{width}")
    visitor.click("[popovertarget=add-project]", "เพิ่มโครงการ")
    visitor.click("#add-project button", "ยกเลิก")
    visitor.wait_until_gone("#add-project")
    visitor.click("[popovertarget=add-project]", "เพิ่มโครงการ")
    visitor.fill("#add-project [name=name]", f"Canal {width}")
    visitor.photograph(f"add-project-{width}")
    visitor.follow(selector="#add-project [value=project]")

    assert visitor.find("h1", f"Canal {width}")


def test_the_search_and_the_shortcuts_open_their_dialogs(visitor):
    start_at(visitor, "Work an inbox", "th")
    visitor.find("[data-inbox-pane] article")
    photograph_both_widths(visitor, "inbox")
    visitor.click("[data-dialog=shortcuts-help]")
    visitor.click("#shortcuts-help [data-dialog-close]")
    visitor.wait_until_gone("#shortcuts-help")
    visitor.click("#search")

    assert visitor.find("dialog.search-dialog")


@pytest.mark.parametrize(("name", "path"), [("start", "/sign-in"), ("public", "/p")])
def test_a_supported_browser_is_not_called_too_old(visitor, name, path):
    visitor.open(path)
    photograph_both_widths(visitor, name)

    assert visitor.run("return getComputedStyle(document.body, '::before').content") == "none"
