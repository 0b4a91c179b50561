"""Adds a second signature to a sealed PDF, and lists the people who were warned of a broken seal."""

from __future__ import annotations

import io

from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign import PdfSignatureMetadata, sign_pdf
from pyhanko.sign.fields import SigFieldSpec
from sqlalchemy import select

from tests.support.product import Product
from tests.web.plans.seals.conftest import NOW
from workflows.notifications.models import Notification
from workflows.plans.seals import pades
from workflows.plans.seals.office_key import OfficeKey


def countersigned(pdf, box=None):
    signer = pades._signer_of(OfficeKey.generate("Governor", NOW))
    writer = IncrementalPdfFileWriter(io.BytesIO(pdf), strict=False)
    return sign_pdf(
        writer, PdfSignatureMetadata(field_name="Governor"), signer, new_field_spec=SigFieldSpec("Governor", box=box)
    ).getvalue()


def alarmed(product: Product) -> list[str]:
    with product.engine.reading() as read:
        return list(read.session.scalars(select(Notification.person_id).where(Notification.key.like("seal:%"))))
