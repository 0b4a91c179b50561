"""Reads the confirmations with which a page answers a form."""

from lxml import html

from tests.support.pages.edit_forms import OpenForm

DONE, NOT_DONE = "done", "due"  # The tones after a form that acts, and after one that finds nothing left to do.
DONE_THEN_NOT = [DONE, NOT_DONE]


def flashed(browser, response):
    """Follow a form's redirect, and return the tone and the text of each message on the next page."""
    assert response.status_code == 303, response.status_code
    with browser.client.session_transaction() as session:
        messages = list(session.get("_flashes", ()))
    page = html.fromstring(browser.get(response.location, follow_redirects=True).text).text_content()
    assert all(text in page for _tone, text in messages)
    return messages


def tone(browser, response):
    return flashed(browser, response)[0][0]


def open_form(browser, page, containing="", name="csrf_token", **options):
    """Return the first form of a page whose action contains a text, and that has an input of this name."""
    return OpenForm(browser, page, name, containing=containing, **options)


def confirmations(form, changes=None):
    """Submit a form, and return the tone and the text of each message on the page that follows."""
    return flashed(form.browser, form.send(changes))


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


def tones_of_two_tabs(browser, page, name, changes=None, **which):
    """Open a form twice, send both with the same changes, and return the tones of the two answers."""
    forms = [OpenForm(browser, page, name, **which) for _tab in range(2)]
    return [tone(browser, form.send(changes)) for form in forms]


def refusal_keeps(response, text):
    """Return whether a form was refused, and shows the typed text again in an input."""
    values = html.fromstring(response.text).xpath("//input/@value | //textarea/text()")
    return response.status_code in {409, 422} and text in [value.strip() for value in values]
