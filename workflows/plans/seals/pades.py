"""Makes and checks PAdES signatures with pyHanko, which takes most of a second to import."""

from __future__ import annotations

import datetime as dt
import io
import re
from collections.abc import Callable, Iterator
from typing import Any, Final, NamedTuple

from asn1crypto import cms, keys, parser, tsp, x509
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from pyhanko.pdf_utils.generic import TextStringObject
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign.fields import SigSeedSubFilter
from pyhanko.sign.general import extract_certificate_info
from pyhanko.sign.signers.pdf_cms import SimpleSigner
from pyhanko.sign.signers.pdf_signer import PdfSignatureMetadata, PdfSigner, PdfSigningSession
from pyhanko_certvalidator.registry import SimpleCertificateStore
from typing_extensions import override

from saanphaen.workflows.plans.seals.office_key import OfficeKey
from saanphaen.workflows.plans.seals.signed_data import digest_of, is_signed
from saanphaen.workflows.plans.seals.statement import CATALOG_KEY, SealStatement
from saanphaen.workflows.plans.seals.timestamp_tokens import CheckingTimeStamper

_TIMESTAMPED_SIGNATURE_BYTES: Final = 32_000
"""The space for a signature with its certificates and timestamp. PDF/A limits a string to 32,767 bytes."""
_BYTE_RANGE: Final = re.compile(rb"/ByteRange\s{0,9}\[\s{0,9}0" + rb"\s{1,20}(\d{1,10})" * 3)
_CONTENTS: Final = re.compile(rb"<([0-9A-Fa-f]{2,400000})>")
_MAX_SIGNATURES: Final = 20  # An archive adds a timestamp every few years.


class EmbeddedSignature(NamedTuple):
    """A signature or document timestamp in a PDF. It covers the file up to `end`, except for its own value."""

    byte_range: tuple[int, int, int, int]
    fingerprint: str = ""  # empty if the signature cannot be read
    is_intact: bool = False
    is_timestamp: bool = False

    @property
    def end(self) -> int:
        """The length of the revision that was signed."""
        return self.byte_range[2] + self.byte_range[3]


class _SignerWithClock(PdfSigner):
    now: dt.datetime

    @override
    def init_signing_session(self, *args: Any, **kwargs: Any) -> PdfSigningSession:
        session = super().init_signing_session(*args, **kwargs)
        session.system_time = self.now
        return session


def sign(
    pdf: bytes,
    statement: SealStatement,
    key: OfficeKey,
    now: dt.datetime,
    timestamps: Callable[[bytes], bytes] | None = None,
) -> bytes:
    """Append the statement and a certifying signature. It is invisible, because pyHanko's stamp is not PDF/A."""
    writer = IncrementalPdfFileWriter(io.BytesIO(pdf), strict=False)
    writer.root[CATALOG_KEY] = TextStringObject(statement.to_json())
    writer.update_root()  # type: ignore[no-untyped-call]
    action = "ลงนาม" if statement.is_signed else "ออกไฟล์"
    metadata = PdfSignatureMetadata(
        field_name="OfficeSeal",
        md_algorithm="sha256",
        subfilter=SigSeedSubFilter.PADES,
        certify=True,
        reason=f"ตราของหน่วยงาน รับรองการ{action}ในระบบของ {statement.signer}",
    )
    timestamper = CheckingTimeStamper(timestamps) if timestamps else None
    signer = _SignerWithClock(metadata, _signer_of(key), timestamper=timestamper)
    signer.now = now
    output = io.BytesIO()
    # Without a size, which it counts in hexadecimal digits, pyHanko would ask for a second token to measure it.
    signer.sign_pdf(writer, output=output, bytes_reserved=2 * _TIMESTAMPED_SIGNATURE_BYTES if timestamps else None)
    return output.getvalue()


def _signer_of(key: OfficeKey) -> SimpleSigner:
    chain = [x509.Certificate.load(entry.public_bytes(Encoding.DER)) for entry in (key.certificate, *key.issuers)]
    private_key = key.private_key.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption())
    store = SimpleCertificateStore.from_certs(chain)  # type: ignore[no-untyped-call]
    return SimpleSigner(chain[0], keys.PrivateKeyInfo.load(private_key), store)


def signatures_in(pdf: bytes) -> Iterator[EmbeddedSignature]:
    """Yield the signatures, oldest first. The PDF is searched and not parsed, because anybody may have made it."""
    seen = set()  # Some tools repeat an earlier signature's dictionary in their own revision.
    for match in _BYTE_RANGE.finditer(pdf):
        byte_range = (0, int(match[1]), int(match[2]), int(match[3]))
        if byte_range not in seen:
            seen.add(byte_range)
            yield _verify_signature(pdf, EmbeddedSignature(byte_range))
        if len(seen) == _MAX_SIGNATURES:
            return


def _verify_signature(pdf: bytes, signature: EmbeddedSignature) -> EmbeddedSignature:
    """Fill in a signature's fingerprint and integrity. An unreadable signature is returned unchanged."""
    gap_start, gap_end = signature.byte_range[1:3]
    contents = _CONTENTS.fullmatch(pdf, gap_start, gap_end)
    if contents is None or signature.end > len(pdf):
        return signature
    covered = (memoryview(pdf)[:gap_start], memoryview(pdf)[gap_end : signature.end])
    try:
        padded = bytes.fromhex(contents[1].decode())
        padding = padded[parser.peek(padded) :]
        signed_data = cms.ContentInfo.load(padded)["content"]
        certificate = extract_certificate_info(signed_data).signer_cert
        content = signed_data["encap_content_info"]
        is_timestamp = content["content_type"].native == "tst_info"
        if is_timestamp:  # The service signs a record that holds the hash of the file (RFC 3161, 2.4.2).
            record = bytes(content["content"])
            imprint = tsp.TSTInfo.load(record)["message_imprint"]
            is_for_file = imprint["hashed_message"].native == digest_of(imprint["hash_algorithm"], covered)
            is_intact = is_for_file and is_signed(signed_data, "tst_info", [record])
        else:
            is_intact = is_signed(signed_data, "data", covered)
    except Exception:  # noqa: BLE001 (malformed ASN.1 raises errors of many built-in types)
        return signature
    return signature._replace(
        fingerprint=certificate.sha256.hex(), is_intact=is_intact and not any(padding), is_timestamp=is_timestamp
    )
