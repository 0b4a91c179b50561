"""Makes and checks PAdES signatures with pyHanko, which takes most of a second to import."""

from __future__ import annotations

import datetime as dt
import hashlib
import io
import re
from collections.abc import Callable, Iterator
from itertools import islice
from typing import Any, Final, NamedTuple

from asn1crypto import cms, keys, tsp, x509
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from pyhanko.pdf_utils.generic import TextStringObject
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign.fields import SigSeedSubFilter
from pyhanko.sign.general import SigningError, extract_certificate_info, extract_signer_info
from pyhanko.sign.signers.pdf_cms import SimpleSigner
from pyhanko.sign.signers.pdf_signer import PdfSignatureMetadata, PdfSigner, PdfSigningSession
from pyhanko.sign.timestamps import TimeStamper
from pyhanko.sign.validation.generic_cms import validate_sig_integrity
from pyhanko_certvalidator.registry import SimpleCertificateStore
from typing_extensions import override

from workflows.plans.seals.office_key import OfficeKey
from workflows.plans.seals.statement import CATALOG_KEY, SealStatement

TIMESTAMP_ERRORS: Final = (OSError, ValueError, TypeError, KeyError, SigningError)
"""The errors that `sign` raises if the timestamp service is unreachable or its answer is unusable."""
_BYTE_RANGE: Final = re.compile(rb"/ByteRange\s{0,9}\[\s{0,9}0" + rb"\s{1,20}(\d{1,10})" * 3)
_CONTENTS: Final = re.compile(rb"<([0-9A-Fa-f]{2,400000})>")
_DIGESTS: Final = {"sha256": hashlib.sha256, "sha384": hashlib.sha384, "sha512": hashlib.sha512}
_MAX_SIGNATURES: Final = 8


class EmbeddedSignature(NamedTuple):
    """A signature in a PDF. It covers the file up to `end`, except for its own value."""

    byte_range: tuple[int, int, int, int]
    fingerprint: str = ""  # empty if the signature cannot be read
    is_intact: bool = False

    @property
    def end(self) -> int:
        """The length of the revision that was signed."""
        return self.byte_range[2] + self.byte_range[3]


class _Timestamps(TimeStamper):
    service: Callable[[bytes], bytes]

    @override
    async def async_request_tsa_response(self, req: Any) -> Any:
        return tsp.TimeStampResp.load(self.service(req.dump()))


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
    timestamper = None
    if timestamps is not None:
        timestamper = _Timestamps()  # type: ignore[no-untyped-call]
        timestamper.service = timestamps
    signer = _SignerWithClock(metadata, _signer_of(key), timestamper=timestamper)
    signer.now = now
    output = io.BytesIO()
    signer.sign_pdf(writer, output=output)
    return output.getvalue()


def _signer_of(key: OfficeKey) -> SimpleSigner:
    chain = [x509.Certificate.load(entry.public_bytes(Encoding.DER)) for entry in (key.certificate, *key.issuers)]
    private_key = key.private_key.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption())
    store = SimpleCertificateStore.from_certs(chain)  # type: ignore[no-untyped-call]
    return SimpleSigner(chain[0], keys.PrivateKeyInfo.load(private_key), store)


def signatures_in(pdf: bytes) -> Iterator[EmbeddedSignature]:
    """Yield the signatures, oldest first. The PDF is searched and not parsed, because anybody may have made it."""
    for match in islice(_BYTE_RANGE.finditer(pdf), _MAX_SIGNATURES):
        yield _verify_signature(pdf, EmbeddedSignature((0, int(match[1]), int(match[2]), int(match[3]))))


def _verify_signature(pdf: bytes, signature: EmbeddedSignature) -> EmbeddedSignature:
    """Fill in a signature's fingerprint and integrity. An unreadable signature is returned unchanged."""
    gap_start, gap_end = signature.byte_range[1:3]
    contents = _CONTENTS.fullmatch(pdf, gap_start, gap_end)
    if contents is None or signature.end > len(pdf):
        return signature
    try:
        padded = bytes.fromhex(contents[1].decode())
        container = cms.ContentInfo.load(padded)
        padding = padded[len(container.dump()) :]
        certificate = extract_certificate_info(container["content"]).signer_cert
        signer_info = extract_signer_info(container["content"])
        digest = _DIGESTS[signer_info["digest_algorithm"]["algorithm"].native](memoryview(pdf)[:gap_start])
        digest.update(memoryview(pdf)[gap_end : signature.end])
        is_intact = all(validate_sig_integrity(signer_info, certificate, "data", digest.digest()))
    except Exception:  # noqa: BLE001 (malformed ASN.1 raises errors of many built-in types)
        return signature
    return signature._replace(fingerprint=certificate.sha256.hex(), is_intact=is_intact and not any(padding))
