"""Finds the links and buttons that a page offers, and fills in a button's form with plausible values."""

from __future__ import annotations

import datetime as dt
import io
import re
from collections import defaultdict
from dataclasses import dataclass
from urllib.parse import urljoin, urlsplit

from lxml import html
from PIL import Image
from werkzeug.datastructures import MultiDict

# Sessions, outgoing connections and printed files have tests of their own.
LEFT_OUT = re.compile(
    r"^/(static|api|v2|demo|help|metrics|healthz|sign-|account\b|begin|forgotten|sessions|preferences|line|deliveries)"
    r"|^/(seals|check)|subscriptions|notifications/settings|service-accounts|second-factor|/sessions/"
    r"|\.(pdf|zip|docx|xlsx|png|svg|jpg|ics|js)\b|/book|/papers|=(pdf|docx|xlsx)|/(notice|minutes|pack)$"
)
_CONTROL = "*[self::input or self::select or self::textarea or self::button]"
_USABLE = "[not(@disabled or ancestor::fieldset[@disabled])]"
_LOOKUP_BUTTON = re.compile(r":(fill|search|find)$|_load$")
_KEPT_AS_SHOWN = re.compile(r"pasted|:search|:text$|:rest$|url|link|website")
_FUTURE_DATE = re.compile(r"due|until|end|meeting|deadline|close|closing|expect|last.day|start")
_BLAMED = "@aria-invalid='true' or contains(@class, 'has-error') or contains(@class, 'is-question')"
_VALUES_BY_LABEL = (
    (r"hh:mm|:time\b", ("09:30", "13:00")),
    (r"email", ("somebody@demo.example",)),
    (r"phone", ("053123456",)),
    (r"percent|%|weight|score", ("10", "55", "100")),
    (r"baht|amount|paid|committed|owed|budget", ("5000", "90000", "250000")),
    (r"\byear|period", ("2570", "2571", "2572")),
    (r"number|\bno\.", ("1/2570", "2/2570", "7/2569")),  # Few numbers, so that they collide.
)


def text_of(node):
    return " ".join(node.text_content().split())


@dataclass(frozen=True)
class Button:
    """A button that posts a form, with the controls that it sends."""

    url: str
    element: html.HtmlElement
    controls: tuple

    @property
    def label(self):
        """The first words of the button, without the name of its record."""
        visible = self.element.xpath(".//text()[not(ancestor::*[contains(@class, 'visually-hidden')])]")
        return " ".join(re.findall("[A-Za-z]+", " ".join(visible))[:3])


class OfferedPage:
    """A response, with what its page offers."""

    def __init__(self, url, response):
        self.url = url
        is_page = response.mimetype == "text/html" and response.data
        self.tree = html.fromstring(response.text if is_page else "<p/>")
        for node in self.tree.xpath("//template | //script | //svg"):
            node.drop_tree()
        self.main = (self.tree.xpath("//main") or [self.tree])[0]

    @property
    def links(self):
        """The text of each visible link to a page of this site, by its URL."""
        anchors = self.tree.xpath("//a[@href][not(starts-with(@href, '#'))][not(ancestor::*[@hidden])]")
        texts = {urljoin(self.url, anchor.get("href")).partition("#")[0]: text_of(anchor) for anchor in anchors}
        return {url: text for url, text in texts.items() if url.startswith("/") and not LEFT_OUT.search(url)}

    @property
    def buttons(self):
        """The enabled buttons that post a form."""
        return [button for form in self.main.xpath(".//form") for button in self._buttons_of(form)]

    @property
    def blames_a_field(self):
        return bool(self.main.xpath(f".//*[{_BLAMED} or contains(@class, 'field-error')][not(ancestor::*[@hidden])]"))

    def _buttons_of(self, form):
        controls = form.xpath(f".//{_CONTROL}[not(@form)]{_USABLE}")
        controls += self.tree.xpath(f"//{_CONTROL}[@form=$id]{_USABLE}", id=form.get("id", "-"))
        for control in controls:
            if control.tag != "button" or control.get("type", "submit") != "submit" or "hidden" in control.attrib:
                continue
            url = urljoin(self.url, control.get("formaction") or form.get("action") or "").partition("#")[0]
            is_post = (control.get("formmethod") or form.get("method", "get")).lower() == "post"
            if (
                is_post
                and not LEFT_OUT.search(urlsplit(url).path)
                and not _LOOKUP_BUTTON.search(control.get("name", ""))
            ):
                yield Button(url, control, tuple(controls))


class FormFiller:
    """Fills in the required fields of a form, the refused ones, and some others by chance."""

    def __init__(self, chance, today):
        self.chance = chance
        self.today = today

    def values(self, page, button):
        """Return what a browser sends when the button is pressed."""
        labels = {label.get("for"): text_of(label) for label in page.main.xpath(".//label[@for]")}
        sent = MultiDict()
        boxes = defaultdict(list)
        days = {}
        for control in button.controls:
            name = control.get("name")
            if not name or control.tag == "button":
                continue
            if control.get("type") in ("radio", "checkbox"):
                boxes[name].append(control)
            else:
                label = f"{name} {labels.get(control.get('id'), '')} {control.get('aria-label', '')}".lower()
                if (value := self._value(control, label, days)) is not None:
                    sent.add(name, value)
        for name, group in boxes.items():
            sent.setlist(name, [*sent.getlist(name), *(box.get("value", "on") for box in self._ticked(name, group))])
        if name := button.element.get("name"):
            sent.add(name, button.element.get("value", ""))
        return sent

    def _value(self, control, label, days):
        name = control.get("name")
        kind = control.get("type", "")
        is_refused = bool(control.xpath(f"ancestor-or-self::*[position() < 4][{_BLAMED}]"))
        if kind == "file":
            return (_letter(), "letter.pdf") if is_refused or self.chance.random() < 0.3 else None
        shown = "" if control.tag == "select" and control.multiple else (control.value or "").removeprefix("\n")
        if kind in ("hidden", "password", "search") or "readonly" in control.attrib or _KEPT_AS_SHOWN.search(name):
            return shown
        is_needed = (
            not shown and "optional" not in label and not control.xpath("ancestor::details[not(@open)][ancestor::form]")
        )
        is_wanted = is_refused or (is_needed and "paste" not in label)
        if control.xpath("ancestor::*[contains(@class, 'date-parts')]") and (
            part := re.fullmatch(r"(.*):(day|month|year)", name)
        ):
            day = days.setdefault(part[1], self._day(name, is_refused) if is_wanted else None)
            return str(getattr(day, part[2])) if day else shown
        if not is_wanted:
            return shown
        if control.tag == "select":
            return self.chance.choice(control.xpath(".//option[not(@disabled)][@value != '']/@value") or [shown])
        return self._day(name, is_refused).isoformat() if kind == "date" else self._text(control, label)

    def _day(self, name, is_refused):
        is_future = bool(_FUTURE_DATE.search(name)) != (is_refused and self.chance.random() < 0.5)
        return self.today() + dt.timedelta(days=self.chance.choice((7, 14, 30) if is_future else (0, -1, -3)))

    def _text(self, control, label):
        if control.tag == "input":
            for pattern, values in _VALUES_BY_LABEL:
                if re.search(pattern, label):
                    return self.chance.choice(values)
            if control.get("inputmode") in ("numeric", "decimal"):
                return self.chance.choice(("1", "3", "12"))
        return f"ข้อความทดสอบ {self.chance.randrange(1_000)}"

    def _ticked(self, name, group):
        ticked = [box for box in group if "checked" in box.attrib]
        if re.search("sure|confirm|agree|declare|declaration", name) and group[0].get("type") == "checkbox":
            return group
        is_choice = group[0].get("type") == "radio" or len(group) > 1
        return ticked or ([self.chance.choice(group)] if is_choice or self.chance.random() < 0.2 else [])


def _letter():
    file = io.BytesIO()
    Image.new("RGB", (40, 40)).save(file, "PDF")
    file.seek(0)
    return file
