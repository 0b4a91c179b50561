"""Operates the demo's toolbar and inbox in a browser."""

from __future__ import annotations

from playwright.sync_api import expect

from tests.support.pages.browser import submit_task


def click(page, name, role="button"):
    page.get_by_role(role, name=name).first.click()


def open_start_page(page, address):
    """Open the start page in English, although the tests' browser asks for Thai."""
    page.goto(address)
    if page.locator("html").get_attribute("lang") != "en":
        click(page, "English")
    expect(page.locator("html")).to_have_attribute("lang", "en")


def switch_to(page, person):
    page.locator(".demo-toolbar").get_by_role("button", name=person).click()
    expect(page.locator(".demo-toolbar [aria-current]")).to_have_text(person)
    expect(page.locator("html")).to_have_attribute("lang", "en")


def open_sample_proposal(page):
    click(page, "Change a diagram")
    switch_to(page, "Admin 2")
    click(page, "My work", "link")
    click(page, "Add a legal review", "link")


def complete_first_task(page):
    # The inbox may still be loading its preview, which would replace the button under the pointer.
    page.goto(page.locator("[data-row-link]").first.evaluate("link => link.href"))
    task = page.locator("[data-task]").get_attribute("data-task")
    submit_task(page, page.locator(".outcome .btn-primary"))
    expect(page.locator("#messages .notice-done")).to_be_visible()
    expect(page.locator(f"#task-form-{task}")).to_have_count(0)
