"""An installation whose staff send and import sealed files through its pages."""

from __future__ import annotations

import io
from itertools import count

import orjson
from lxml import html
from pypdf import PdfReader, PdfWriter

from saanphaen.workflows.plans.content import queries
from saanphaen.workflows.plans.paper_records.exchange.print_job import DATA_NAME, ExchangePrinter
from saanphaen.workflows.plans.seals.statement import EmbeddedData, SealStatement
from tests.support.plans.seals import give_key, seal_of, trust
from tests.support.plans.writing import form_in


def data_in(pdf):
    """Return the embedded JSON."""
    return orjson.loads(PdfReader(io.BytesIO(pdf)).attachments[DATA_NAME][0])


def texts(page, path):
    """Return the texts or attributes at an XPath."""
    nodes = html.fromstring(page.text).xpath(path)
    return [" ".join((node if isinstance(node, str) else node.text_content()).split()) for node in nodes]


def connect(cluster, *provinces):
    """Register the certificates in both directions."""
    for province in provinces:
        trust(cluster.office, province.office.unit, province.seal_key)
        trust(province.office, cluster.office.unit, cluster.seal_key)


class Installation:
    """Wraps a `LoneOffice`. Its planner reads the pages in English."""

    def __init__(self, office):
        self.office = office
        self.url = f"/plans/{office.key}"
        self.seal_key = give_key(office, office.unit)
        self.planner = office.browser("planner")
        self.planner.post("/preferences/language", {"language": "en"})
        self.secretary = office.browser("secretary")
        self._letters = count(101)

    def page(self, path=""):
        page = self.planner.get(self.url + path)
        assert page.status_code == 200
        return page

    def submit(self, path, action, **entries):
        """Send a form of a page, and return where it leads."""
        response = self.planner.post(self.url + action, form_in(self.page(path), action) | entries)
        assert response.status_code == 303, texts(response, "//main")
        return response.location

    def withdraw_offer(self, path):
        (link,) = texts(self.page(path), "//a[contains(@href, '/withdraw/')]/@href")
        assert texts(self.planner.get(link), "//*[@data-consequences]")
        assert self.planner.post(link, {"reason": "เสนอผิดโครงการ"}).status_code == 303
        assert "เสนอผิดโครงการ" in texts(self.page(path), "//*[@data-history]")[0]

    def do(self, command, *arguments, **options):
        with self.office.engine.unit_of_work(self.office.actor("planner")) as uow:
            return command(uow, self.office.key, *arguments, **options)

    def content(self):
        return self.do(queries.working_copy)

    def offer_states(self):
        """Return the states in the order in which the projects were first proposed."""
        page = self.page("/offers")
        rows = zip(map(int, texts(page, "//@data-proposal")), texts(page, "//@data-offer-state"), strict=True)
        return [state for _id, state in sorted(rows)]

    def choices(self):
        return texts(self.page("/exchange"), "//input[@name='contents']/@value")

    def order(self, contents, **entries):
        self.submit(
            "/exchange", "/exchange", contents=contents, document_number=f"0017.2/{next(self._letters)}", **entries
        )

    def run_worker(self):
        office = self.office
        ExchangePrinter(office.engine, seal_of(office), site="https://plans.example.org", files=office.store).run_due()

    def issue(self, contents, **entries):
        """Create a file and download it."""
        self.order(contents, **entries)
        assert texts(self.page("/exchange/progress"), "//*[@hx-get]//progress")
        self.run_worker()
        (link,) = texts(
            self.page("/exchange"), "//*[@data-issued]/li[1]//a[not(contains(@href, '/corrections/'))]/@href"
        )
        return self.planner.get(link).data

    def seal(self, data):
        """Seal any data into an empty page, as a faulty or newer installation could."""
        writer = PdfWriter()
        writer.add_blank_page(595, 842)
        blank = io.BytesIO()
        writer.write(blank)
        office = self.office
        statement = SealStatement(
            unit=office.unit, title="แผน", signer="ผู้ส่ง", capacity="", signed_at=office.clock.now()
        )
        embedded = None if data is None else EmbeddedData(DATA_NAME, orjson.dumps(data))
        return seal_of(office).sealer().seal(blank.getvalue(), statement, embedded)

    def upload(self, pdf):
        return self.planner.post(f"{self.url}/exchange/import", {"file": (io.BytesIO(pdf), "letter.pdf")})

    def refusal(self, pdf):
        page = self.upload(pdf)
        assert page.status_code == 422
        return texts(page, "//main")[0]

    def request_import(self, pdf, **choices):
        """Return the text of a file's preview, and the address of its request for confirmation."""
        preview = self.upload(pdf)
        assert preview.status_code == 200, texts(preview, "//main")
        response = self.planner.post(f"{self.url}/exchange/import", form_in(preview, "/import") | choices)
        assert response.status_code == 303, texts(response, "//main")
        return texts(preview, "//*[@data-preview]")[0], response.location

    def confirm(self, request):
        response = self.secretary.post(f"{request}/confirm", form_in(self.secretary.get(request), "/confirm"))
        assert response.status_code == 303, texts(response, "//main")

    def receive(self, pdf, **choices):
        """Import a file with the second person, and return the text of its preview."""
        preview, request = self.request_import(pdf, **choices)
        self.confirm(request)
        return preview
