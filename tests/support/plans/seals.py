"""Gives test products an office key, and registers one product's certificate with another."""

from __future__ import annotations

import datetime as dt
import io

from pypdf import PdfWriter

from web.core.composition import EXTENSION
from web.plans.seals.office_seal import office_seal
from workflows.plans.seals.certificates import certificate_row
from workflows.plans.seals.office_key import OfficeKey
from workflows.plans.seals.register import add_certificate, withdraw_certificate


def seal_of(product):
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


def swap_attachment(pdf, body):
    """Replace the embedded data by an incremental update, which leaves the seal itself intact."""
    writer = PdfWriter(io.BytesIO(pdf), incremental=True)
    writer.root_object["/AF"][0]["/EF"]["/F"].set_data(body)
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()
