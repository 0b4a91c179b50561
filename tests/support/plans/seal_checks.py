"""Adds signatures, timestamps and validation data to a sealed PDF, and lists the people who were warned of a broken seal."""

from __future__ import annotations

import datetime as dt
import io
from functools import cache

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import rsa
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign import PdfSignatureMetadata, PdfTimeStamper, sign_pdf
from pyhanko.sign.fields import SigFieldSpec
from pyhanko.sign.timestamps import DummyTimeStamper
from pyhanko.sign.validation import DocumentSecurityStore
from sqlalchemy import select

from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.plans.seals import pades
from saanphaen.workflows.plans.seals.office_key import OfficeKey
from tests.support.product import Product
from tests.web.plans.seals.conftest import NOW


def countersigned(pdf, box=None):
    signer = pades._signer_of(OfficeKey.generate("Governor", NOW))
    writer = IncrementalPdfFileWriter(io.BytesIO(pdf), strict=False)
    return sign_pdf(
        writer, PdfSignatureMetadata(field_name="Governor"), signer, new_field_spec=SigFieldSpec("Governor", box=box)
    ).getvalue()


@cache
def timestamp_key():
    private_key = rsa.generate_private_key(65537, 2048)
    name = x509.Name.from_rfc4514_string("CN=Archive")
    builder = x509.CertificateBuilder(name, name, private_key.public_key(), 1)
    builder = builder.not_valid_before(NOW - dt.timedelta(3650)).not_valid_after(NOW + dt.timedelta(36500))
    builder = builder.add_extension(x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.TIME_STAMPING]), critical=True)
    builder = builder.add_extension(x509.SubjectKeyIdentifier.from_public_key(private_key.public_key()), critical=False)
    return OfficeKey(private_key, builder.sign(private_key, hashes.SHA256()))


def timestamper(**options):
    signer = pades._signer_of(timestamp_key())
    return DummyTimeStamper(signer.signing_cert, signer.signing_key, **options)


def timestamped(pdf, service=None):
    writer = IncrementalPdfFileWriter(io.BytesIO(pdf), strict=False)
    return PdfTimeStamper(service or timestamper(), "Archive").timestamp_pdf(writer, "sha256").getvalue()


def with_validation_data(pdf):
    output = io.BytesIO(pdf)
    DocumentSecurityStore.add_dss(output, None, certs=[timestamper().tsa_cert], strict=False)
    return output.getvalue()


def alarmed(product: Product) -> list[str]:
    with product.engine.reading() as read:
        return list(read.session.scalars(select(Notification.person_id).where(Notification.key.like("seal:%"))))
