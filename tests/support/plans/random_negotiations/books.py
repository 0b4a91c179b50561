"""Keeps independent books of who requests what, from the plans' contents and the files that each server has imported.

An activity's name says to which project its money belongs, so the books need neither the product's record of copies nor
its comparison. Amounts are `Counter`s of satang by year.
"""

from collections import Counter
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from tests.support.plans.random_negotiations.servers import CLUSTER

CLUSTER_SOURCE = "งบกลุ่มจังหวัด"
PROVINCE_OF = {"road": "TH-52", "weir": "TH-52", "fire": "TH-51"}


class Request(NamedTuple):
    """What one plan has for a project."""

    own: Counter
    listed: Counter  # what a province lists as the cluster's


def request_in(content, uid):
    request = Request(Counter(), Counter())
    for item in content.items.values():
        for amount in getattr(item.body, "money", ()):
            if amount.satang and item.body.name.partition("/")[0] == uid:
                is_listed = content.frame.unit != CLUSTER and amount.source == CLUSTER_SOURCE
                (request.listed if is_listed else request.own)[amount.year] += amount.satang
    return request


def planned_in(content, uid):
    """Return a project's amounts, whichever of the two sides pays."""
    return sum(request_in(content, uid), Counter())


@dataclass(frozen=True)
class Letter:
    """A file, with the requests that its sender's plan had when it was written."""

    number: int
    data: str
    requests: dict


@dataclass(frozen=True)
class Knowledge:
    """What one server can know. A restore takes it back to the time of the backup."""

    signed: dict = field(default_factory=dict)  # the content of the submitted editions, by unit
    heard: Letter = field(default_factory=lambda: Letter(-1, "", {}))  # the partner's latest file


class Books:
    """The two requests for each project as one server should see them."""

    def __init__(self, server, agreements):
        self.server = server
        self.knowledge = Knowledge()
        self.agreements = agreements  # by uid, the amounts at which a province has listed the cluster's request

    def learn(self, **facts):
        self.knowledge = replace(self.knowledge, **facts)

    def plan(self, unit):
        """Return the content that speaks for a unit: its submitted edition, or else its draft."""
        return self.knowledge.signed.get(unit) or self.server.drafts[unit]

    def request(self, unit, uid):
        if unit in self.server.drafts:
            return request_in(self.plan(unit), uid)
        return self.knowledge.heard.requests.get(uid, Request(Counter(), Counter()))

    def check(self):
        """Check every project that the server lists as settled."""
        for uid, row in self.server.rows.items():
            province, cluster = self.request(PROVINCE_OF[uid], uid), self.request(CLUSTER, uid).own
            offer = self.server.accepted_offer(uid)
            offered = planned_in(offer, uid) if offer else Counter()
            requested = province.own + cluster
            is_within_offer = not (province.own and cluster) or requested.total() <= offered.total()
            if requested and province.listed == cluster and is_within_offer:
                self.agreements.setdefault(uid, []).append(requested)
            if row.group != "settled":
                continue
            facts = f"{self.server.unit} on {uid}, {offered=}, {cluster=}, {province=}"
            assert province.listed <= cluster, f"Settled money is in no plan: {facts}"
            if offer and requested != offered and requested not in self.agreements.get(uid, ()):
                raise AssertionError(f"Settled requests do not add up to an agreed amount: {facts}")
            assert offer or not (province.own and cluster), f"Settled money is in both plans: {facts}"
            self.check_figures(uid)

    def check_figures(self, uid):
        figures = self.server.rows[uid].figures[1:]
        requests = self.request(CLUSTER, uid).own, *self.request(PROVINCE_OF[uid], uid)
        assert figures == requests, f"The figures are not the plans': {self.server.unit} on {uid}, {figures} {requests}"


def check_same_position(cluster, province, *, with_figures):
    """Compare two servers that have each other's latest statement."""
    for uid in (uid for uid, unit in PROVINCE_OF.items() if unit == province.server.unit):
        rows = [books.server.rows.get(uid) for books in (cluster, province)]
        shown = [row if with_figures or row is None else row._replace(figures=()) for row in rows]
        assert shown[0] == shown[1], f"The two sides show different positions: {uid}, {rows}"
        if with_figures and rows[0]:
            cluster.check_figures(uid)
            province.check_figures(uid)


def check_national_total(cluster, plans, settled):
    """Check that a sum of the plans counts each request once, apart from a province's amounts that are not settled."""
    is_open = PROVINCE_OF.keys() - settled
    counted, expected = Counter(), Counter()
    for unit, uid, year, satang in cluster.counted_nationally(plans):
        if unit == CLUSTER or uid not in is_open:
            counted[unit, year] += satang
    for uid in (*PROVINCE_OF, "joint"):
        for unit in (CLUSTER, PROVINCE_OF[uid]) if uid in settled else (CLUSTER,):
            expected.update({(unit, year): satang for year, satang in request_in(plans[unit], uid).own.items()})
    assert +counted == expected, f"The national total differs from the requests: {+counted} {expected}"
