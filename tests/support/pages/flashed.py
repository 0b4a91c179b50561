"""Reads the confirmations with which a page answers a form."""

from lxml import html

from tests.support.pages.edit_forms import OpenForm

DONE_THEN_NOT = ["done", "due"]  # The tones after a form that acts, and after one that finds nothing left to do.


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


def tones_of_two_tabs(browser, page, name, changes=None, **which):
    """Open a form twice, send both with the same changes, and return the tones of the two answers."""
    forms = [OpenForm(browser, page, name, **which) for _tab in range(2)]
    return [tone(browser, form.send(changes)) for form in forms]


def refusal_keeps(response, text):
    """Return whether a form was refused, and shows the typed text again in an input."""
    values = html.fromstring(response.text).xpath("//input/@value | //textarea/text()")
    return response.status_code in {409, 422} and text in [value.strip() for value in values]
