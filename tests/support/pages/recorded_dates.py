"""Reads the message that a refused form shows at a date or time."""

from lxml import html


def message_at(response, input_name):
    """Return the error beside the input of this name."""
    assert response.status_code == 422
    root = html.fromstring(response.text)
    has_error = ".//*[contains(@class, 'field-error')]"
    (field,) = root.xpath(f"//input[@name=$name]/ancestor::*[{has_error}][1][not(self::form)]", name=input_name)
    return " ".join(" ".join(field.xpath(f"{has_error}//text()")).split())
