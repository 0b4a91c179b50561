"""Every page filter has readable options and shows the matching rows."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from itertools import cycle, pairwise
from urllib.parse import parse_qs, urlencode, urljoin, urlsplit

import pytest
from lxml import html
from sqlalchemy import select
from werkzeug.exceptions import HTTPException

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.notifications.states import DeliveryState
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.plans.queries import listing
from tests.support.product import Product
from tests.support.speedups.sampling import sample_cases
from tests.support.web import Browser

ADMINISTRATOR = "demo-th-system-admin"
REGIONS = ("EAST", "SOUTH")
TRIED = 3  # options of a long list that are chosen; the words of all are read
CODE = re.compile(r"^[^\wก-๙]*$|[a-z]_[a-z]|[_@{}\[\]<>]|\('|\b[A-Z]{2,}-?\d|\b(None|True|False)\b")
PROVINCES = {province.name_th: code for code, province in provinces().items()}
IN_WORDS = re.compile("จังหวัด(" + "|".join(PROVINCES) + ")")


@pytest.fixture(scope="module")
def product(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Product]:
    """Two regions with their clusters in one cycle, parts of them in another; work is late, messages have left."""
    folder = tmp_path_factory.mktemp("filters")
    url = f"sqlite:///{folder / 'product.db'}"
    product = Product(url, folder, smtp_url="smtp://127.0.0.1:9", mail_from="a@b.go.th")
    places = {**clusters(), **provinces()}
    product.open_cycle(["E1", "TH-20", "SA", "TH-81"])
    _send_messages(product)
    product.clock.advance(days=7)
    product.open_cycle([code for code, place in places.items() if place.region in REGIONS], fiscal_year=2576)
    product.clock.advance(days=28)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(listing, "PAGE_SIZE", 9)
        yield product
    product.close()


@pytest.fixture(scope="module")
def filtered(product: Product) -> list[Shown]:
    """The pages that have something to choose: the first of each kind that links lead to."""
    browser = product.browser(ADMINISTRATOR)
    kinds = product.app.url_map.bind("localhost")
    seen = {"static"}
    found: list[Shown] = []
    waiting = ["/tasks"]
    for address in waiting:
        try:
            kind, _parts = kinds.match(urlsplit(address).path)
        except HTTPException:
            continue
        if kind in seen:
            continue
        seen.add(kind)
        answer = browser.get(address)
        if answer.status_code == 200 and answer.mimetype == "text/html":
            links = html.fromstring(answer.text).xpath("//a[not(@download)]/@href")
            waiting += [link.partition("#")[0] for link in links if "?" not in link]
            found.append(Shown(browser, address))
    return [page for page in found if page.filters]


def _send_messages(product: Product) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow:
        people = uow.session.scalars(select(Person).limit(10)).all()
        for person in people:
            person.email = "a@example.go.th"
        uow.session.flush()
        told = {"kind": MessageKind.OVERDUE, "key": "x", "facts": {"name": "งาน"}, "urgent": True}
        notify(uow.session, [Notice(person_id=person.id, **told) for person in people], now=uow.now)
        uow.session.flush()
        for delivery, state in zip(uow.session.scalars(select(Delivery)), cycle(DeliveryState), strict=False):
            delivery.state = state


@dataclass(frozen=True)
class Filter:
    """A list to choose from, in one of the forms that cut what a page shows."""

    form: int
    name: str
    options: Mapping[str, str]  # values and words

    @property
    def narrows(self) -> bool:
        """Tell whether it offers all, so that any other choice shows less."""
        return bool(re.match("ทั้งหมด|ทุก", self.options.get("", "")))

    @property
    def tried(self) -> list[str]:
        """What is chosen: all of a short list, a few of a long one."""
        chosen = [value for value in self.options if value]
        return chosen[:: -(-len(chosen) // TRIED)]


@dataclass(frozen=True)
class Shown:
    """A page, and what it shows."""

    browser: Browser
    address: str
    chosen: dict[str, Shown] = field(default_factory=dict)  # each is read once: no test here changes anything

    @cached_property
    def main(self) -> html.HtmlElement:
        answer = self.browser.get(self.address, follow_redirects=True)
        assert answer.status_code == 200, (answer.status_code, self.address)
        return html.fromstring(answer.text).find(".//main")

    @cached_property
    def forms(self) -> list[html.FormElement]:
        return [form for form in self.main.iter("form") if form.method == "GET"]

    @cached_property
    def filters(self) -> list[Filter]:
        return [
            Filter(place, each.name, {one.get("value", one.text): one.text or "" for one in each.iter("option")})
            for place, form in enumerate(self.forms)
            for each in form.xpath(".//select")
        ]

    def choose(self, chosen: Filter, value: str) -> Shown:
        """Choose something, all else of the form as it stands, and send it."""
        form = self.forms[chosen.form]
        entries = {**dict(form.form_values()), chosen.name: value}
        address = f"{urlsplit(urljoin(self.address, form.action)).path}?{urlencode(entries)}"
        return self.chosen.setdefault(address, Shown(self.browser, address))

    def says(self, chosen: Filter, value: str) -> bool:
        """Tell whether the page still says what was chosen, also another one to which the choice has led."""
        return any((chosen.name, value) in form.form_values() for form in self.main.iter("form"))

    @cached_property
    def pages(self) -> list[Shown]:
        """This page of the list and all after it. The analytics page shows totals, so its list of cases is read."""
        if urlsplit(self.address).path == "/analytics":
            cases = self.main.xpath(".//a[@data-all-cases]/@href")
            return Shown(self.browser, cases[0]).pages if cases else []
        following = self.main.xpath(".//nav[@class='pager']/a[@rel='next']/@href")
        later = Shown(self.browser, urljoin(self.address, following[0])).pages if following else ()
        # The board shows the plans of a folded cluster one link away.
        clusters = self.main.xpath(".//a[@class='fold-link' and contains(@href, '#cluster-')]/@href")
        unfolded = (Shown(self.browser, urljoin(self.address, link.partition("#")[0])) for link in clusters)
        return [self, *unfolded, *later]

    @cached_property
    def rows(self) -> frozenset[str]:
        """Where the rows of all pages lead, and what can be ticked in them."""
        return frozenset(row for page in self.pages for row in page._rows())

    def _rows(self) -> Iterator[str]:
        yield from self.main.xpath(".//table//input[@type='checkbox']/@value")
        for link in self.main.xpath(".//a[@href and not(ancestor::nav) and not(@download)]/@href"):
            parts = urlsplit(urljoin(self.address, link))
            unit = "".join(parse_qs(parts.query).get("unit", ()))
            if unit or parts.path != urlsplit(self.address).path:
                yield f"{parts.path}?{unit}"

    @cached_property
    def places(self) -> frozenset[str]:
        """The provinces that the rows speak of."""
        words = " ".join(" ".join(page.main.xpath(".//tbody//text() | .//li//text()")) for page in self.pages)
        return places_in(" ".join([*self.rows, words]))

    @property
    def files(self) -> frozenset[str]:
        """The provinces that the page's list for a spreadsheet speaks of."""
        return places_in(
            "".join(self.browser.get(link).text for link in self.main.xpath(".//a[contains(@href, '.csv')]/@href"))
        )


def places_in(text: str) -> frozenset[str]:
    """Return the provinces that are named, by code or in words."""
    return frozenset({*re.findall(r"\bTH-\d\d\b", text), *(PROVINCES[name] for name in IN_WORDS.findall(text))})


def test_every_filter_offers_words_and_shows_what_they_say(filtered: list[Shown]) -> None:
    chosen = [(page, each) for page in filtered for each in page.filters]

    wrong = [trouble for page, each in chosen for trouble in misleading(page, each)]

    assert len(chosen) > 25
    assert not wrong, "\n".join(wrong)


def misleading(page: Shown, chosen: Filter) -> Iterator[str]:
    """Yield what is wrong with a filter."""
    about = f"{page.address}: {chosen.name}"
    yield from (f"{about} offers {words!r}" for value, words in chosen.options.items() if value and CODE.search(words))
    for value in chosen.tried:
        cut = page.choose(chosen, value)
        if not cut.says(chosen, value):
            yield f"{about} forgets {value}"
        if chosen.narrows and not cut.rows <= page.rows:
            yield f"{about}={value} shows more than all: {sorted(cut.rows - page.rows)[:5]}"
        if chosen.name in {"region", "cluster", "unit"} and value != "TH":
            inside = {code for code, each in provinces().items() if value in {code, each.cluster, each.region}}
            if cut.places != (page.places if chosen.narrows else cut.places) & inside:
                yield f"{about}={value} shows {sorted(cut.places)} of {sorted(page.places)}"
            if not cut.files <= inside:
                yield f"{about}={value} writes {sorted(cut.files - inside)} into its file"


def test_two_filters_together_show_what_both_say(filtered: list[Shown]) -> None:
    tried = 0
    for page in filtered:
        for first, second in pairwise(each for each in page.filters if each.narrows):
            one = page.choose(first, first.tried[-1])
            offered = next(each for each in one.filters if each.name == second.name)
            for value in sample_cases(offered.tried, f"{page.address} {second.name}", every=TRIED):
                tried += 1
                both = one.choose(offered, value)
                assert both.says(first, first.tried[-1])
                assert both.rows == one.rows & page.choose(second, value).rows, both.address

    assert tried > 10


def test_another_region_lets_go_of_the_cluster_that_was_chosen_before(filtered: list[Shown]) -> None:
    tried = 0
    for page in filtered:
        filters = {each.name: each for each in page.filters}
        if not {"region", "cluster"} <= filters.keys():
            continue
        tried += 1
        south = page.choose(filters["cluster"], "SA")

        east = south.choose(filters["region"], "EAST")

        assert east.says(filters["region"], "EAST"), east.address
        assert east.rows == page.choose(filters["region"], "EAST").rows, east.address
    assert tried > 5


@pytest.mark.parametrize(
    ("person", "address"),
    [(ADMINISTRATOR, "/plans"), (ADMINISTRATOR, "/users"), ("demo-th-nesdc", "/tasks?tab=takeable")],
)
def test_what_stands_in_a_row_finds_it(product: Product, person: str, address: str) -> None:
    page = Shown(product.browser(person), address)
    row = page.main.xpath(".//a[@data-row-link]")[-1]
    (search,) = page.main.xpath(".//form//input[@type='search']")

    found, nothing = (page.choose(Filter(0, search.name, {}), typed) for typed in (row.text_content().strip(), "ฬฬฬ"))

    assert row.get("href") in found.main.xpath(".//a/@href")
    assert found.rows <= page.rows
    assert not nothing.main.xpath(".//a[@data-row-link]")
