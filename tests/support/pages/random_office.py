"""The demo's people follow whatever links and buttons their pages offer, and each offer is checked.

The walk prefers the kinds of page and button that it has not tried. Every accepted button changes the state in which
the later ones are tried.
"""

from __future__ import annotations

import random
import re
from collections import Counter
from contextlib import ExitStack, contextmanager
from unittest.mock import patch
from urllib.parse import urljoin, urlsplit

from werkzeug.exceptions import HTTPException

from saanphaen.engine import EngineError
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from tests.support.pages.offered_actions import FormFiller, OfferedPage

# These errors name no field, although only the input causes them.
INPUT_ERRORS = frozenset(
    {
        "list_unreadable",
        "file_refused",
        "image_refused",
        "unreadable_xml",
        "change_refused",
        "project_change_empty",
        "repair_refused",
        "year_end_not_leftover",
    }
)
_TOKEN = re.compile(r'name="csrf[-_]token" (?:content|value)="([^"]+)"')
_VARIANT = re.compile(r"(?:tab|do|act|kind|view)=\w+|(?<=withdraw/)[a-z_-]+")
_ATTEMPTS = 4
_REDIRECTS = 5


class RandomOffice:
    """A seeded walk. `faults` maps each kind of fault to the requests that led to its first case."""

    def __init__(self, app, people, seed):
        self.faults = {}
        self.counts = Counter()
        self.accepted = set()
        self._engine = app.extensions["saanphaen"].engine
        self._routes = app.url_map.bind("localhost")
        self._chance = random.Random(seed)
        self._filler = FormFiller(self._chance, lambda: day_of(self._engine.clock.now()))
        self._clients = {person: sign_in(app, person) for person in people}
        self._offered = {person: {} for person in people}  # The page and the link, by kind of link.
        self._tried = Counter()
        self._raised = []
        self._trail = []

    def walk(self, steps):
        """Let one person after another open an offered link, and press the buttons that are new."""
        with self._recording_errors():
            for _step in range(steps):
                person = self._chance.choice(list(self._clients))
                page = self._open_next_page(person)
                while page is not None and (button := self._untried_button(page)):
                    page = self._press(person, page, button)

    def _open_next_page(self, person):
        offered = self._offered[person]
        if not offered or self._chance.random() < 0.05:
            return self._request(person, "/tasks")[1]
        kinds = list(offered)
        (kind,) = self._chance.choices(kinds, [1 / (1 + 4 * self._tried[kind]) ** 2 for kind in kinds])
        source, link = offered.pop(kind)
        self._tried[kind] += 1
        self.counts["links"] += 1
        status, page = self._request(person, link)
        if status < 400:
            return page
        # Somebody's action may have closed the link since its page was read.
        if link in self._request(person, source)[1].links:
            self._report(f"{self._route(source)} links to {self._route(link)}, which gives {status}")
        return None

    def _untried_button(self, page):
        buttons = [button for button in page.buttons if not self._tried[self._kind_of_button(page, button)]]
        return self._chance.choice(buttons) if buttons else None

    def _press(self, person, page, button):
        """Press a button, correct the fields that are refused and confirm what is asked. Return the last page."""
        kind = self._kind_of_button(page, button)
        self._tried[kind] += 1
        self.counts["buttons"] += 1
        for _attempt in range(_ATTEMPTS):
            self._raised.clear()
            status, page = self._request(person, button.url, self._filler.values(page, button))
            if status == 303 and not self._refusals():
                self.accepted.add(kind)
                self._engine.run_due()
                return page
            if status >= 400 and not self._is_refused_for_input(status, page):
                codes = [error.code for error in self._refusals()]
                self._report(f"{kind} is offered, then refused with {status} {codes[:1]}")
                return None
            if (button := next_button(page, button)) is None:
                break
        return page if status < 400 else None

    def _is_refused_for_input(self, status, page):
        errors = self._refusals()
        names_input = all(
            error.code in INPUT_ERRORS or "field" in error.facts or getattr(error, "fields", ()) for error in errors
        )
        is_question = status == 409 and not errors and bool(page.buttons)
        return page.blames_a_field or is_question or (status == 422 and names_input)

    def _refusals(self):
        """Return the refusals of the last request. Pages catch a denied access themselves, or else answer with it."""
        return [error for error in self._raised if error.__traceback__ and error.status in (409, 422)]

    def _request(self, person, url, values=None):
        """Send a request and follow its redirects. Return the first status of a form, or else the last, and the page."""
        client = self._clients[person]
        response = client.open(url, method="GET" if values is None else "POST", data=values, buffered=True)
        self._trail.append(f"{person} {'GET' if values is None else 'POST'} {url}: {response.status_code}")
        first_status = response.status_code
        for _redirect in range(_REDIRECTS):
            if not response.location or not urljoin(url, response.location).startswith("/"):
                break
            url = urljoin(url, response.location).partition("#")[0]
            response = client.get(url, buffered=True)
        if response.status_code >= 500 or (values is not None and first_status == 303 and response.status_code >= 400):
            self._report(f"{self._route(url)} gives {response.status_code}")
        page = OfferedPage(url, response)
        if response.status_code == 200 and (values is None or first_status == 303):
            links = list(page.links.items())
            self._chance.shuffle(links)
            self._offered[person] |= {self._kind_of_link(link, text): (url, link) for link, text in links}
        return (response.status_code if values is None else first_status), page

    def _kind_of_link(self, url, text):
        route = self._route(url)
        return " ".join([route, *_VARIANT.findall(url), text[:25] if route == "/tasks/<task_id>" else ""])

    def _kind_of_button(self, page, button):
        """Name a button by its route and label. Those of a task or a withdrawal also differ by the page's heading."""
        route = self._route(button.url, "POST")
        heading = "".join(page.main.xpath("(.//h1)[1]//text()")).split()[:4]
        return " ".join([route, f"“{button.label}”", *(heading if re.search("/complete$|^/withdraw", route) else ())])

    def _route(self, url, method="GET"):
        try:
            return self._routes.match(urlsplit(url).path, method, return_rule=True)[0].rule
        except HTTPException:
            return urlsplit(url).path

    def _report(self, fault):
        self.faults.setdefault(fault, self._trail[-3:])

    @contextmanager
    def _recording_errors(self):
        """Collect the errors of the engine and the domain. Those that were raised have a traceback."""

        def recording(initialise):
            def record(error, *arguments, **facts):
                self._raised.append(error)
                initialise(error, *arguments, **facts)

            return record

        with ExitStack() as patches:
            for kind in (DomainError, EngineError):
                patches.enter_context(patch.object(kind, "__init__", recording(kind.__init__)))
            yield


def next_button(page, pressed):
    """Return the button that confirms a question, or sends the corrected form again."""
    buttons = page.buttons
    confirming = [button for button in buttons if "data-confirm" in button.element.attrib]
    again = [
        button
        for button in buttons
        if page.blames_a_field and (button.url, button.label) == (pressed.url, pressed.label)
    ]
    return next(iter(confirming or again), None)


def sign_in(app, person):
    client = app.test_client()
    token = _TOKEN.search(client.get("/sign-in").text)[1]
    response = client.post("/demo/switch", data={"person": person, "csrf_token": token, "language": "en"})
    assert response.status_code == 303, f"{person} could not sign in."
    return client
