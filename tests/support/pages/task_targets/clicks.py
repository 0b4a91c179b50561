"""Completes a task in the browser and counts the clicks.

It also handles a claim button and confirmations inside the form, so that earlier releases can be measured.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping

from sqlalchemy import select

from saanphaen.workflows.notifications.models import Notification

_MAX_SUBMITS = 5


class NotCompleted(AssertionError):
    """The page refused the answers."""


class Clicks:
    """Counts presses of links, buttons, checkboxes and radio buttons, and separately the fields typed or selected."""

    def __init__(self, pages, task):
        self._pages = pages
        self._page = pages.page
        self._task = task
        self._form = pages.page.locator(f"#task-form-{task.id}")
        self.clicks = self.fields = 0

    def open_from_inbox(self):
        """Click the task's row, unless the previous task has already led here."""
        self._pages.sign_in(self._task)
        if self._form.is_visible():
            self._page.reload()  # the script may have uploaded an edition since
        else:
            self._page.goto(f"{self._pages.address}/tasks")
            self._navigate(self._page.locator(f"[data-task-row='{self._task.id}'] [data-row-link]"))

    def open_from_notification(self):
        """Follow the link that the email or push message contains, which counts as a click."""
        person = self._pages.sign_in(self._task)
        sent = select(Notification.id).filter_by(person_id=person, task_id=int(self._task.id))
        with self._pages.run.engine.reading() as read:
            number = read.session.scalar(sent)
        assert number is not None, f"{person} was not notified of {self._task.element_id}."
        self._page.goto(f"{self._pages.address}/notifications/{number}")
        self.clicks += 1

    def complete(self, outcome, answers):
        """Enter the answers that the form does not hold yet, submit it, and confirm until the engine has recorded it."""
        page = self._page
        if not self._form.locator(".outcome").count():
            self._navigate(page.locator("[data-claim] button"))
        for key, value in answers.items():
            self._enter(self._form, key, value)
        button = f"button[value={outcome}]" if outcome else "button[type=submit]"
        submit = self._form.locator(f".outcome {button}").first
        self._navigate(submit)
        for _ in range(_MAX_SUBMITS):
            if not self._pages.run.is_open(self._task):
                return
            if (confirm := page.locator("button[data-confirm], .preview .btn-primary")).count():
                self._navigate(confirm)
            elif (sure := page.locator("[type=checkbox][name=sure]")).count():
                self._click(sure)
                self._navigate(submit)
            else:
                break
        errors = " ".join(page.locator("[data-error-summary]").all_inner_texts())
        raise NotCompleted(f"{self._task.element_id} is still open: {' '.join(errors.split())}")

    def _click(self, control):
        control.click()
        self.clicks += 1

    def _navigate(self, control):
        with self._page.expect_navigation():
            self._click(control)

    def _enter(self, within, key, value):
        if isinstance(value, dt.date):
            for part, number in {"day": value.day, "month": value.month, "year": value.year + 543}.items():
                self._enter(within, f"{key}:{part}", number)
        elif isinstance(value, Mapping | list):
            self._enter_rows(key, value)
        elif value is not None:
            self._enter_field(within.locator(f"[name$=':{key}'], [name$='.{key}']"), value)

    def _enter_rows(self, key, value):
        """Fill a list: a mapping holds one answer for all given rows, and a list holds new rows."""
        group = self._form.locator(f"[data-list]:has([name^='v:{key}:'])")
        rows = group.locator("[data-list-row]")
        if isinstance(value, Mapping):
            if (mark_all := group.locator("[name$=':mark-all']")).count():
                self._navigate(mark_all)
            value = [value["*"]] * rows.count()
        for index, answers in enumerate(value):
            if index == rows.count():
                self._click(group.locator("[data-list-add]"))
            for name, answer in answers.items():
                self._enter(rows.nth(index), name, answer)

    def _enter_field(self, field, value):
        kind = field.first.evaluate("field => field.type")
        if kind == "radio":
            code = str(value).lower() if isinstance(value, bool) else value
            field = field.and_(self._page.locator(f"[value='{code}']"))
            value = True
        is_choice = kind in {"radio", "checkbox"}
        if field.is_checked() == value if is_choice else field.input_value() == str(value):
            return
        for summary in field.locator("xpath=ancestor::details[not(@open)]/summary").all():
            self._click(summary)
        if is_choice:
            self._click(field)
        else:
            (field.select_option if kind == "select-one" else field.fill)(str(value))
            self.fields += 1
