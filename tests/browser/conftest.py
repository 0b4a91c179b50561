"""Fixtures that share one Chromium, one server URL and a few pages, and give each test its own office."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.support.pages.browser import one_address, running_chromium, served
from tests.support.plans.drafting import prepare_drafting
from tests.support.speedups.browser_page_pool import BrowserPagePool, new_page
from tests.support.web import Office


@pytest.fixture(scope="package")
def chromium() -> Iterator[Browser]:
    """A running browser; a busy machine may take its time to show what it shows in the end."""
    expect.set_options(timeout=20_000)
    with running_chromium() as browser:
        yield browser


@pytest.fixture(scope="package", autouse=True)
def pages(chromium: Browser) -> Iterator[BrowserPagePool]:
    """The pages that tests are lent, and the address at which they find what is served."""
    with one_address() as address:
        yield BrowserPagePool(chromium, address)


@pytest.fixture(scope="package")
def prepared(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A database in which Lampang drafts its plan."""
    return prepare_drafting(sqlite_template, tmp_path_factory.mktemp("drafting"))


@pytest.fixture(autouse=True)
def revalidate_public_pages(monkeypatch):
    """Tests share browser pages and one address, so a cached public page would show the previous test's data."""
    monkeypatch.setattr(import_module("saanphaen.web.public.blueprint"), "CACHE_SECONDS", 0)


@pytest.fixture
def office(sqlite_url: str) -> Iterator[Office]:
    """The office in demo mode, so that one click signs in."""
    office = Office(sqlite_url, demo=True)
    yield office
    office.close()


@pytest.fixture
def address(request: pytest.FixtureRequest) -> Iterator[str]:
    """Where the product is served, if the test uses it; else the office."""
    with served(request.getfixturevalue("product" if "product" in request.fixturenames else "office").app) as url:
        yield url


@pytest.fixture
def desk(pages: BrowserPagePool) -> Iterator[Page]:
    """A page in the size of a desk."""
    with pages.lent("desk") as page:
        yield page


@pytest.fixture
def other_desk(pages: BrowserPagePool) -> Iterator[Page]:
    """The desk of a second person."""
    with pages.lent("desk") as page:
        yield page


@pytest.fixture
def phone(pages: BrowserPagePool) -> Iterator[Page]:
    """A page in the size of a phone."""
    with pages.lent("phone") as page:
        yield page


@pytest.fixture
def own_page(chromium: Browser) -> Iterator[Callable[..., Page]]:
    """Opens a page that no other test gets: one without scripts, or whose clock or line is changed."""
    with ExitStack() as opened:

        def open_page(size: str, **options: Any) -> Page:
            page = new_page(chromium, size, **options)
            opened.enter_context(closing(page.context))
            return page

        yield open_page
