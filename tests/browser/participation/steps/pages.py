"""Page helpers that the participation steps share."""

from tests.support.pages.browser import assert_accessible, flaws


def press(page, selector="main .btn-primary:visible"):
    with page.expect_navigation():
        page.locator(selector).first.click()


def inspect(page, name):
    for width in (360, 1280):
        page.set_viewport_size({"width": width, "height": 800})
        assert_accessible(page, name)
    assert flaws(page) == []
