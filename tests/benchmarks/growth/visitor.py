"""A browser without JavaScript that calls the application in this process, and submits the forms that it was shown."""

import csv
import io
import re
from dataclasses import dataclass
from functools import cached_property
from urllib.parse import urljoin

from lxml import html


def csv_file(headings, rows, name="list.csv"):
    """Return the name and the content of a CSV file, for `Visitor.upload`."""
    text = io.StringIO()
    csv.writer(text).writerows([headings, *rows])
    return name, text.getvalue().encode("utf-8-sig")


@dataclass
class Form:
    """The address of a form, and the values that it sends if the user changes nothing."""

    action: str
    values: dict[str, list[str]]


class Page:
    """A response. It is parsed only on demand, so that parsing is not measured."""

    def __init__(self, response):
        self.status = response.status_code
        self.url = response.request.url
        self.data = response.data

    @cached_property
    def root(self):
        return html.fromstring(self.data.decode())

    @cached_property
    def text(self):
        return " ".join(" ".join(self.root.xpath("//main//text()[not(ancestor::script)]")).split())

    def links(self, pattern):
        """Return the addresses of the links that match a pattern."""
        return list(dict.fromkeys(link for link in self.root.xpath("//a/@href") if re.search(pattern, link)))

    def forms(self, name):
        """Return the forms with an input or a button whose name starts like this."""
        return [
            self._read(form) for form in self.root.xpath("//main//form[.//*[starts-with(@name, $name)]]", name=name)
        ]

    def form(self, name):
        """Return the first of `forms`."""
        forms = self.forms(name)
        assert forms, f"{self.url} ({self.status}) has no form with {name}: {self.text[:500]}"
        return forms[0]

    def _read(self, form):
        values = {}
        for name, value in form.form_values():
            values.setdefault(name, []).append(value.removeprefix("\n"))
        return Form(urljoin(self.url, form.get("action") or ""), values)


class Visitor:
    """One of the demo's people, or a member of the public. A response includes the page to which it redirects."""

    def __init__(self, app, meter, person=None):
        self.client = app.test_client()
        self._meter = meter
        if person:
            token = self.get("/sign-in").root.xpath("//*[@name='csrf-token']/@content")[0]
            self.send(Form("/demo/switch", {}), {"csrf_token": token, "person": person, "language": "en", "next": "/"})

    def get(self, url, **options):
        """Open a page. The options are those of Flask's test client, such as `headers`."""
        return self.request("GET", url, **options)

    def send(self, form, typed=None):
        """Submit a form with what the user typed or pressed."""
        return self.request("POST", form.action, data=form.values | (typed or {}))

    def upload(self, url, file, typed=None):
        """Open a page, and submit its form with a file, which is a name and its content."""
        name, content = file
        return self.send(self.get(url).form("file"), (typed or {}) | {"file": (io.BytesIO(content), name)})

    def request(self, method, url, **options):
        """Send any request, such as one to the API."""
        response = self.client.open(url, method=method, follow_redirects=True, **options)
        assert response.status_code < 500, f"{url} answered {response.status}."
        page = Page(response)
        if response.mimetype == "text/html":
            self._meter.note_page(len(page.data))
        return page
