"""Gives test products an office key, and registers one product's certificate with another."""

from __future__ import annotations

import datetime as dt
import io

from pypdf import PdfWriter

from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.plans.seals.office_seal import office_seal
from saanphaen.workflows.plans.seals.certificates import certificate_row
from saanphaen.workflows.plans.seals.office_key import OfficeKey
from saanphaen.workflows.plans.seals.register import add_certificate, withdraw_certificate
from saanphaen.workflows.plans.seals.sealing import OfficeSeal
from tests.support.plans.drafting import LAMPANG
from tests.support.product import Product


def seal_of(product: Product) -> OfficeSeal:
    """Return a product's `OfficeSeal`."""
    return office_seal(product.engine, product.app.extensions[EXTENSION].settings)


def give_key(product, name="Test office", *, days=3650):
    """Create or replace a product's key, and return it."""
    key = OfficeKey.generate(name, product.clock.now(), dt.timedelta(days=days))
    seal_of(product).install(key)
    return key


def trust(product, unit, key):
    """Register another installation's certificate for a unit."""
    with product.engine.unit_of_work() as uow:
        add_certificate(uow, unit, certificate_row(key.certificate, uow.now))


def withdraw(product, unit, key):
    """Withdraw a registered certificate."""
    with product.engine.unit_of_work() as uow:
        withdraw_certificate(uow, key.fingerprint, unit)


def bring_to_signature(product: Product) -> None:
    """Take Lampang's written draft through its consultation and committee."""
    reason = {"comment": "เอกสารประกอบจะส่งตามไป"}
    day = product.day(10)
    invited = [{"sector": "local", "name": "เทศบาล"}]
    meeting = {"meeting_date": day, "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(LAMPANG, "draft", {"edition": 1, **reason})
    product.act(LAMPANG, "plan_meeting", meeting | reason)
    product.act(LAMPANG, "sign_invitation", {}, "sign")
    product.clock.advance(days=10)
    product.act(LAMPANG, "hold_meeting", {"held_on": day, "opinions": [], "summary": "สรุป"})
    product.clock.advance(days=21)
    product.engine.run_due()
    product.act(LAMPANG, "committee_resolution", {"meeting_no": "2/2569", "meeting_date": day, **reason}, "approve")


def sign_plan(product: Product) -> None:
    """Sign Lampang's plan online as its governor."""
    product.act(LAMPANG, "sign_submission", {"comment": "เอกสารประกอบจะส่งตามไป"}, "sign")


def swap_attachment(pdf, body):
    """Replace the embedded data by an incremental update, which leaves the seal itself intact."""
    writer = PdfWriter(io.BytesIO(pdf), incremental=True)
    writer.root_object["/AF"][0]["/EF"]["/F"].set_data(body)
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()
