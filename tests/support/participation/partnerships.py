"""Builds partnerships and offers of support."""

import datetime as dt
from dataclasses import replace

from lxml import html

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.opinions.intake.rate_limits import SubmissionSource
from saanphaen.workflows.participation.partnerships import commands, deliveries, offers
from saanphaen.workflows.participation.partnerships.command_support import Proof
from saanphaen.workflows.participation.partnerships.models import Offer
from saanphaen.workflows.participation.partnerships.terms import AgreementTerms, Pledge

PARTNER = "บริษัท น้ำใจสมมติ จำกัด"


def pledge(uow, days=30, **changes):
    return replace(Pledge(PARTNER, "สมทบค่าวัสดุ", 500_000_00, day_of(uow.now) + dt.timedelta(days)), **changes)


def terms(uow, *pledges, is_public=True):
    return AgreementTerms("ความร่วมมือด้านแหล่งน้ำ", "mou", pledges or [pledge(uow)], is_public=is_public)


def proof(uow, file=None):
    return Proof(day_of(uow.now), "หนังสือที่ 1/2569", file)


def proposed(uow, unit, *pledges):
    return commands.create(uow, unit, terms(uow, *pledges))


def recorded(uow, unit, *pledges, is_public=True):
    return commands.create(uow, unit, terms(uow, *pledges, is_public=is_public), proof(uow))


def deliver(uow, partnership, part=None, row=0, file=None):
    commitment = uow.session.get_one(type(partnership), partnership.id).commitments[row]
    return deliveries.deliver(uow, partnership.id, commitment.id, proof(uow, file), part)


def offered(uow, unit, key="offer"):
    fields = {"organisation": PARTNER, "contact": "054 000 000", "text": "ท่อส่งน้ำ", "amount": 0}
    offer = Offer(unit=unit, key=key, about="water", about_name="ก่อสร้างฝาย", **fields)
    return offers.receive(uow, offer, SubmissionSource(f"s{key}", f"n{key}", 5, 5), text_key=key, has_ticket=True)


def fields(answer, **changes):
    """Return the values of a page's form. A change names the end of a field's name."""
    form = html.fromstring(answer.text).xpath("//main//form")[0]
    for blank in form.xpath(".//template | .//noscript"):
        blank.drop_tree()
    values = {name: value for name, value in form.form_values() if name != "csrf_token"}
    for end, value in changes.items():
        (name,) = {name for name in form.xpath(".//@name") if f":{name}".endswith(f":{end}")}
        values[name] = value
    return values


def dated(key):
    return {f"{key}:day": "24", f"{key}:month": "11", f"{key}:year": "2569"}
