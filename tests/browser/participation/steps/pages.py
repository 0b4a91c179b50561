"""Page helpers that the participation steps share."""


def press(page, selector="main .btn-primary:visible"):
    with page.expect_navigation():
        page.locator(selector).first.click()
