"""Sends a page's forms as a browser does, also after a colleague has saved the same record."""

from lxml import html


class OpenForm:
    """The form of a page that has an input of this name. `containing` picks one of several by its action."""

    def __init__(self, browser, page, name, *, containing=""):
        response = browser.get(page) if isinstance(page, str) else page
        root = html.fromstring(response.text)
        for unused in root.xpath("//template | //noscript"):
            unused.drop_tree()
        forms = root.xpath("//form[.//*[@name=$name]][contains(@action, $part)]", name=name, part=containing)
        assert forms, f"The page has no form with the input {name}."
        self.browser = browser
        self.action = forms[0].get("action") or response.request.full_path.rstrip("?")
        self.values = {}
        for input_name, value in forms[0].form_values():
            if input_name != "csrf_token":
                self.values.setdefault(input_name, []).append(value)

    def __getitem__(self, name):
        return self.values[name][0]

    def send(self, changes=None):
        """Submit the form with these changes. None removes an input."""
        values = self.values | (changes or {})
        return self.browser.post(self.action, {name: value for name, value in values.items() if value is not None})


def assert_keeps_a_colleagues_value(browser, page, name, theirs, mine, *, containing="", also=None):
    """Save `theirs` into one input, and check what two older copies of the form do. Afterwards `mine` is saved.

    `also` fills in other inputs that the form needs, such as a reason. The result is the page that showed the conflict.
    """
    first, untouched, edited = (OpenForm(browser, page, name, containing=containing) for _copy in range(3))
    also = also or {}
    assert first.send(also | {name: theirs}).status_code in {302, 303}
    saved = OpenForm(browser, page, name, containing=containing)[name]
    assert saved != untouched.values.get(name, [""])[0]

    untouched.send(also)
    assert OpenForm(browser, page, name, containing=containing)[name] == saved

    refused = edited.send(also | {name: mine})
    assert refused.status_code == 409
    assert OpenForm(browser, page, name, containing=containing)[name] == saved
    again = OpenForm(browser, refused, name, containing=containing)
    assert again[name] == mine

    assert again.send().status_code in {302, 303}
    assert OpenForm(browser, page, name, containing=containing)[name] != saved
    return refused
