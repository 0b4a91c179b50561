"""Reads the message that a form shows at a date or time, and answers its question."""

from lxml import html

from tests.support.pages.edit_forms import OpenForm


def message_at(response, input_name):
    """Return the error beside the input of this name."""
    assert response.status_code == 422
    root = html.fromstring(response.text)
    has_error = ".//*[contains(@class, 'field-error')]"
    (field,) = root.xpath(f"//input[@name=$name]/ancestor::*[{has_error}][1][not(self::form)]", name=input_name)
    return " ".join(" ".join(field.xpath(f"{has_error}//text()")).split())


def question_at(response, input_name):
    """Return the question beside the input of this name."""
    assert response.status_code == 422
    field = "//input[@name=$name]/ancestor::*[contains(@class, 'has-question')][1]"
    return " ".join(html.fromstring(response.text).xpath(f"string({field})", name=input_name).split())


def tick_and_send(browser, asked, changes=None):
    """Check that a questioned form is not saved when it is only sent again, then tick its box and send it."""
    again = OpenForm(browser, asked, "sure").send(changes)
    assert again.status_code == 422
    (mark,) = html.fromstring(again.text).xpath("//input[@type='checkbox'][@name='sure']/@value")
    return OpenForm(browser, again, "sure").send({"sure": mark, **(changes or {})})
