"""Signs a browser in without opening the sign-in page."""

from urllib.parse import urljoin

from saanphaen.web.core.http.cookies import COOKIE_NAME


def open_as(page, office, login, url):
    """Sign in through the office's test client, give its session to the page, and open the URL."""
    cookie = office.browser(login).client.get_cookie(COOKIE_NAME)
    page.context.add_cookies([{"name": COOKIE_NAME, "value": cookie.value, "url": urljoin(url, "/")}])
    page.goto(url)
