"""Sends a page's form from two windows, and reads the confirmations that follow."""

from lxml import html

from tests.support.pages.edit_forms import OpenForm

DONE, NOT_DONE = "done", "due"


def open_form(browser, page, containing="", name="csrf_token", **options):
    """Return the first form of a page whose action contains a text, and that has an input of this name."""
    return OpenForm(browser, page, name, containing=containing, **options)


def confirmations(form, changes=None):
    """Submit a form, and return the tone and the text of each message on the page that follows."""
    response = form.browser.post(form.action, form.filled(changes), follow_redirects=True)
    assert response.status_code == 200, html.fromstring(response.text).xpath("normalize-space(//main)")[:600]
    notices = html.fromstring(response.text).xpath("//*[@id='messages']/*[contains(@class, 'notice')]")
    return [(notice.get("class").rpartition("-")[2], " ".join(notice.text_content().split())) for notice in notices]


def tones(form, changes=None):
    """Submit a form, and return the tones of the messages that follow."""
    return [tone for tone, _text in confirmations(form, changes)]


def button(browser, page, name):
    """Return the input that the first button of this name on a page sends."""
    return {name: html.fromstring(browser.get(page).text).xpath("//button[@name=$name]/@value", name=name)[0]}


def assert_confirms_once(browser, page, containing="", changes=None, **options):
    """Open a form twice and send both copies. Only the first may be confirmed, and the second must say so."""
    first, second = (open_form(browser, page, containing, **options) for _window in range(2))
    assert [tones(first, changes), tones(second, changes)] == [[DONE], [NOT_DONE]]
