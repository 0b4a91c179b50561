"""Reads the text of a page, or of the parts of it that an XPath selects."""

from __future__ import annotations

import re
from html import unescape

import lxml.html
from lxml import html
from werkzeug.test import TestResponse

from tests.support.web import Browser


def fetch_page(browser, url):
    answer = browser.get(url)
    assert answer.status_code == 200
    return lxml.html.fromstring(answer.text)


def element_texts(page, path):
    return [" ".join(element.text_content().split()) for element in page.xpath(path)]


def find_elements(page, path):
    return html.fromstring(page.text).xpath(path)


def fetch_texts(browser: Browser, address: str, path: str) -> list[str]:
    answer = browser.get(address)
    assert answer.status_code == 200
    found = html.fromstring(answer.text).xpath(path)
    return [match if isinstance(match, str) else " ".join(" ".join(match.itertext()).split()) for match in found]


def words_at(page: TestResponse, path: str) -> str:
    return " ".join(" ".join(part.text_content() for part in html.fromstring(page.text).xpath(path)).split())


def text_of(page: str, path: str) -> str:
    return " ".join(" ".join(part.text_content() for part in html.fromstring(page).xpath(path)).split())


def texts_at(answer, path: str) -> list[str]:
    return [" ".join(" ".join(element.itertext()).split()) for element in html.fromstring(answer.text).xpath(path)]


def texts_in(page: str, path: str) -> list[str]:
    return [" ".join(found.text_content().split()) for found in html.fromstring(page).xpath(path)]


def words(page: str) -> str:
    """Return what a page says, without its tags."""
    return re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", unescape(page)))
