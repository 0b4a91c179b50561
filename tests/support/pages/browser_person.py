"""A person who signs in and works through tasks and paper records in a browser."""

from __future__ import annotations

from playwright.sync_api import expect

from tests.acceptance.story import A_PDF
from tests.support.pages.browser import ConsoleErrors, flaws
from tests.support.plans.paper_records import ADOPTED
from tests.support.web import PASSWORD


class Person:
    """Somebody in their own browser."""

    def __init__(self, page, address, login):
        self.page = page
        self.address = address
        self.complaints = ConsoleErrors(page)
        self.go("/sign-in")
        page.fill("[name=login]", login)
        page.fill("[name=password]", PASSWORD)
        self.press()

    def go(self, path):
        self.page.goto(self.address + path)

    def follow(self, selector):
        self.go(self.page.locator(selector).first.get_attribute("href"))

    def press(self, selector="main button.btn-primary:visible"):
        with self.page.expect_navigation():
            self.page.locator(selector).first.click()
        assert self.page.locator(".error-summary:visible").all_inner_texts() == []

    def fill(self, **answers):
        for key, value in answers.items():
            field = self.page.locator(f"[name='v:{key}']")
            if not isinstance(value, str):
                self.page.fill(f"[name='v:{key}:day']", str(value.day))
                self.page.select_option(f"[name='v:{key}:month']", str(value.month))
                self.page.fill(f"[name='v:{key}:year']", str(value.year + 543))
            elif field.evaluate("field => field.tagName") == "SELECT":
                field.select_option(value)
            else:
                field.fill(value)

    def attach(self, selector, name):
        file = {"name": name, "mimeType": "application/pdf", "buffer": A_PDF + f"%{name}\n".encode()}
        self.page.set_input_files(selector, file)

    def open_task(self, name):
        self.go("/tasks?tab=takeable")
        self.follow(f"a[data-task-link]:has-text('{name}')")

    def take(self, name, *, folded=False):
        self.open_task(name)
        if folded:
            self.page.click("[data-form-fold] > summary")
        expect(self.page.locator("form[data-draft]")).to_be_visible()

    def finish(self, outcome=""):
        self.press(f"form[data-draft] button[value='{outcome}']" if outcome else ".outcome button[type=submit]")
        if self.page.locator("[data-confirm]").count():
            self.press("[data-confirm]")
        expect(self.page.get_by_text("เลขอ้างอิง")).to_be_visible()

    def send_record(self, name):
        self.check(name)
        self.press("#command-form .btn-primary")

    def confirm(self, name):
        self.go("/")
        self.follow("main a[href*='/confirmations/']")
        self.check(f"confirm-{name}")
        self.press()

    def record_letter(self, number, *bodies, **answers):
        self.open_task("บันทึกผลการพิจารณาจากหนังสือ")
        self.check("letter-task")
        self.follow("[data-from-paper]")
        for body in bodies:
            self.page.locator(f"details:has([name='v:{body}_outcome']) > summary").click()
        self.fill(document_number=number, document_date=ADOPTED, **answers)
        self.attach("#file-scan", "หนังสือแจ้งผล.pdf")
        self.send_record("letter")

    def check(self, name):
        assert flaws(self.page) == [], name
