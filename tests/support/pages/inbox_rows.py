"""Reads the text of the rows in task lists."""

from __future__ import annotations

import re
from collections import Counter
from html import unescape

from tests.support.web import Browser


def strip_markup(markup: str) -> str:
    """Return the text of HTML without its tags."""
    return " ".join(unescape(re.sub(r"<[^>]+>", " ", markup)).split())


def inbox_row_texts(browser: Browser, query: str) -> list[str]:
    """Return the step, subject and assignee of each row on all pages of a task list."""
    lines = []
    address = f"/tasks?{query}"
    while address:
        page = browser.get(address).text
        rows = re.findall(r"<li[^>]*data-task-row.*?</li>", page, re.DOTALL)
        lines.extend(strip_markup(row.partition('<div class="row-when')[0]) for row in rows)
        following = re.search(r'<a(?=[^>]*rel="next")[^>]*href="([^"]+)"', page)
        address = unescape(following[1]) if following else ""
    return lines


def duplicate_inbox_rows(browser: Browser) -> list[str]:
    """Return the row texts that occur more than once in a list of open tasks."""
    lists = (Counter(inbox_row_texts(browser, f"tab={tab}")) for tab in ("mine", "takeable", "waiting"))
    return [line for counted in lists for line, times in counted.items() if times > 1]
