"""Sends a page's forms as a browser does, also after a colleague has saved the same record."""

from lxml import html

STATE_VERSION = "version:*"  # Every edit form has this input.


class OpenForm:
    """The form of a page that has an input of this name.

    `containing` picks one of several by its action, and `act` by the value of its input `act`.
    """

    def __init__(self, browser, page, name=STATE_VERSION, *, containing="", act=""):
        response = browser.get(page) if isinstance(page, str) else page
        root = html.fromstring(response.text)
        for unused in root.xpath("//template | //noscript"):
            unused.drop_tree()
        forms = root.xpath("//form[.//*[@name=$name]][contains(@action, $part)]", name=name, part=containing)
        forms = [form for form in forms if not act or ("act", act) in form.form_values()]
        assert forms, f"The page has no form with the input {name}."
        self.browser = browser
        self.action = forms[0].get("action") or response.request.full_path.rstrip("?")
        self.values = {}
        for input_name, value in forms[0].form_values():
            if input_name != "csrf_token":
                self.values.setdefault(input_name, []).append(value)

    def __getitem__(self, name):
        return self.values[name][0]

    def filled(self, changes=None):
        """Return the form's inputs with these changes. None removes an input."""
        return {name: value for name, value in (self.values | (changes or {})).items() if value is not None}

    def send(self, changes=None):
        """Submit the form with these changes."""
        return self.browser.post(self.action, self.filled(changes))


def send_edit_form(browser, page, changes=None, *, containing=""):
    """Open a page, and submit its edit form with these changes."""
    return OpenForm(browser, page, containing=containing).send(changes)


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
