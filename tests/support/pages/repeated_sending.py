"""Finds the demo's forms by following its links, and sends each one again, unchanged and with one answer changed."""

from __future__ import annotations

import io
import itertools
import random
import re
from collections import Counter, deque
from contextlib import contextmanager
from unittest.mock import patch
from urllib.parse import urljoin, urlsplit

from werkzeug.datastructures import MultiDict
from werkzeug.exceptions import HTTPException

from saanphaen.web.core.inputs import Action
from saanphaen.workflows.core.calendar import day_of
from tests.support.pages.offered_actions import FormFiller, OfferedPage
from tests.support.pages.random_office import next_button

_ATTEMPTS = 4
_READERS_OF_A_PAGE = 2
_HAS_NO_FORM = re.compile(r"^$|export|print|download|/files/<|/history|/search|^/analytics|^/audit")
_VARIANT = re.compile(r"(?:tab|do|act|kind|view)=\w+|(?<=take-back/)[a-z_-]+")
# Matches a statement that stores something, such as `INSERT INTO survey_reply`, but not one that any request may run.
_WRITE = re.compile(
    r'\s*(INSERT( OR \w+)? INTO|UPDATE|DELETE FROM) "?(?!web_(received_form|session|kept_page|address))'
)
_ENDS_SOMETHING = re.compile(r"take-back|cancel|delete|remove|close|withdraw|leave|/end")
_PUBLIC_LINES = {"organisation": "ชมรมผู้สูงอายุ", "contact": "053123456"}
_FILLED_TEXT = "ข้อความทดสอบ"


class RepeatedSending:
    """`driven` holds the classes of the forms that were saved, and `faults` what went wrong when they came again."""

    def __init__(self, app, statements):
        self.driven = set()
        self.counts = Counter()
        self.faults = []
        self.unsaved = set()  # the routes of the forms that refused every attempt
        self._statements = statements
        self._routes = app.url_map.bind("localhost")
        clock = app.extensions["saanphaen"].engine.clock
        self._filler = FormFiller(random.Random(0), lambda: day_of(clock.now()))
        self._markers = (f"Zq{''.join(letters)}" for letters in itertools.product("bcdfghjk", repeat=4))
        self._read_forms = set()
        self._done = set()

    def run(self, visits):
        """Find the forms from each client's first URL, and then send them, beginning with those that end nothing."""
        offers = sorted(self._crawl(visits), key=lambda offer: bool(_ENDS_SOMETHING.search(offer[2][0])))
        with self._noting_forms():
            for client, url, kind in offers:
                if kind not in self._done and self._try(client, url, kind):
                    self._done.add(kind)
        self.counts["found"] = len({kind for _client, _url, kind in offers})
        self.unsaved = {kind[0] for _client, _url, kind in offers if kind not in self._done}

    def _crawl(self, visits):
        """Yield the client, the page and the kind of each form. A visit stays on the staff pages or the public site."""
        readers = Counter()
        for client, first_url in visits:
            waiting, seen = deque([first_url]), set()
            while waiting:
                url = waiting.popleft()
                kind = (self._route(url), *_VARIANT.findall(url))
                is_read = kind in seen or (url != first_url and readers[kind] >= _READERS_OF_A_PAGE)
                if is_read or _is_public(url) != _is_public(first_url) or _HAS_NO_FORM.search(kind[0]):
                    continue
                seen.add(kind)
                readers[kind] += 1
                page = OfferedPage(url, client.get(url, follow_redirects=True, buffered=True))
                waiting.extend(page.links)
                yield from ((client, url, form_kind) for form_kind in self._forms_of(page))

    def _forms_of(self, page):
        """Return the first button of each form with answers, by its route and the names of its inputs."""
        forms = {}
        for button in page.buttons:
            names = {re.sub(r"\d+", "", control.get("name", "")) for control in button.controls if _is_answer(control)}
            route = self._route(button.url, "POST")
            if names and not route.endswith("/complete"):  # Task forms come from diagrams, and are not declared.
                forms.setdefault((route, *_VARIANT.findall(button.url), *sorted(names)), button)
        return forms

    def _try(self, client, url, kind):
        """Save a form and send it again. Return whether it could be saved."""
        opened = client.get(url, follow_redirects=True, buffered=True)
        page = OfferedPage(url, opened)
        button = self._forms_of(page).get(kind)
        for _attempt in range(_ATTEMPTS):
            if button is None:
                return False
            values = self._filler.values(page, button)
            if _is_public(url):
                _answer_as_a_citizen(button, values)
            self._read_forms.clear()
            first, writes = self._send(client, button.url, values)
            if first.status_code == 303:
                break
            page = OfferedPage(button.url, first)
            button = next_button(page, button)
        if first.status_code != 303 or not writes or _has_warning(client, first):
            return False
        self.driven |= self._read_forms
        self.counts["saved"] += 1
        if _is_public(url) and opened.cache_control.no_store and "form_token" in values:
            # Back fetches such a page again, and the public site has no script that would keep its token.
            tokens = OfferedPage(url, client.get(url)).main.xpath(".//*[@name='form_token']/@value")
            values["form_token"] = next(iter(tokens), values["form_token"])
        self._send_unchanged(client, button, values, first)
        self._send_changed(client, button, values)
        return True

    def _send_unchanged(self, client, button, values, first):
        second, writes = self._send(client, button.url, values)
        if writes:
            self.faults.append(f"{button.url} counts twice: {writes[0][:80]}")
        elif second.status_code != 303 or urlsplit(second.location).path != urlsplit(first.location).path:
            self.faults.append(f"{button.url} answers a repeat with {second.status_code} {second.location}")

    def _send_changed(self, client, button, values):
        """Change one answer. On the public site, whose forms are few, do that for each of them."""
        changes = self._changes(button, values)
        for name, value, marker in changes if _is_public(button.url) else changes[:1]:
            changed = values.copy()
            changed[name] = value
            response, writes = self._send(client, button.url, changed)
            page = OfferedPage(button.url, response)
            if confirming := [offered for offered in page.buttons if "data-confirm" in offered.element.attrib]:
                response, writes = self._send(client, confirming[0].url, self._filler.values(page, confirming[0]))
            is_stored = any(marker in statement for statement in writes)
            is_confirmed = response.status_code == 303 and not _has_warning(client, response)
            self.counts["changed"] += 1
            if response.status_code >= 500 or (is_confirmed and not is_stored):
                self.faults.append(f"{button.url} answers another {name} with {response.status_code}, and loses it")

    def _changes(self, button, values):
        """Return each input with another value, and the text that shows it in a statement. Choices come last."""
        texts, choices = [], []
        for control in button.controls:
            name = control.get("name")
            if (values.get(name, "") and str(values[name]).startswith(_FILLED_TEXT)) or control.tag == "textarea":
                marker = next(self._markers)
                texts.append((name, f"{values.get(name, '')} {marker}", marker))
            elif control.tag == "select":
                others = [option for option in control.value_options if option and option != values.get(name)]
                choices += [(name, option, "") for option in others[:1]]
        texts.sort(key=lambda change: not values.get(change[0]))
        return choices + texts if _is_public(button.url) else texts + choices

    def _send(self, client, url, values):
        """Return the response and the statements that stored something. A refused form stores nothing."""
        data = MultiDict((name, _fresh(value)) for name, value in values.items(multi=True))
        with client.session_transaction() as session:
            session.pop("_flashes", None)
        self._statements.clear()
        response = client.post(urljoin("/", url), data=data, buffered=True)
        return response, [statement for statement in self._statements if _WRITE.match(statement)]

    def _route(self, url, method="GET"):
        try:
            return self._routes.match(urlsplit(url).path, method, return_rule=True)[0].rule
        except HTTPException:
            return ""

    @contextmanager
    def _noting_forms(self):
        sent_values = Action.sent_values

        def note(form):
            self._read_forms.add(type(form))
            return sent_values(form)

        with patch.object(Action, "sent_values", note):
            yield


def _is_public(url):
    return url.startswith("/p/")


def _answer_as_a_citizen(button, values):
    """Leave the optional lines and lists of a public form empty. Its labels are Thai, which the filler cannot read."""
    for control in button.controls:
        if control.tag == "select" or (control.tag == "input" and control.type in {"text", "email", "tel"}):
            values[control.name] = _PUBLIC_LINES.get(control.name, "")


def _is_answer(control):
    return control.tag != "button" and control.get("type") != "hidden"


def _fresh(value):
    """Copy a file, because a request closes it."""
    return (io.BytesIO(value[0].getvalue()), value[1]) if isinstance(value, tuple) else value


def _has_warning(client, response):
    """Return whether the next page says that nothing was done."""
    with client.session_transaction() as session:
        categories = {category for category, _text in session.get("_flashes", ())}
    return bool(categories) and categories <= {"late", "due", "active"}
