"""What verification accepts, reports and refuses."""

import datetime as dt
import io
import socket
import subprocess
from dataclasses import replace

import pytest
from asn1crypto import x509
from cryptography.hazmat.primitives.serialization import Encoding
from lxml import html
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign import PdfSignatureMetadata, sign_pdf
from pyhanko.sign.fields import SigSeedSubFilter
from pyhanko.sign.validation import validate_pdf_signature
from pyhanko_certvalidator import ValidationContext
from pypdf import PdfReader, PdfWriter
from pypdf.generic import NameObject, RectangleObject

from saanphaen.workflows.participation.documents.meetings import pack
from saanphaen.workflows.plans.seals import embedding, pades
from saanphaen.workflows.plans.seals.errors import SealRefused
from saanphaen.workflows.plans.seals.office_key import OfficeKey
from saanphaen.workflows.plans.seals.sealing import Sealer
from saanphaen.workflows.plans.seals.verification import check_file, verify_for_import
from tests.support.environment.programs import program
from tests.support.plans.seal_checks import countersigned, timestamped, timestamper, with_validation_data
from tests.support.plans.seals import swap_attachment, trust, withdraw
from tests.support.web import new_browser
from tests.web.plans.seals.conftest import DATA, NOW, STATEMENT

BOX = (0, 0, 200, 50)


@pytest.fixture(scope="module")
def key(shared_product):
    key = OfficeKey.generate("Nan", NOW)
    trust(shared_product, "TH-55", key)
    return key


@pytest.fixture(scope="module")
def pdf(key, sealed_with):
    return sealed_with(key)


def check(product, pdf, at=NOW):
    with product.engine.reading() as read:
        document, refusal = check_file(read.session, pdf, at)
    return document, refusal and refusal.code


def import_refusal(product, pdf, at=NOW, **options):
    with product.engine.reading() as read, pytest.raises(SealRefused) as refused:
        verify_for_import(read.session, pdf, at, **options)
    return refused.value.code


def edited(pdf, edit, *, incremental=True):
    writer = PdfWriter(io.BytesIO(pdf), incremental=True) if incremental else PdfWriter(clone_from=io.BytesIO(pdf))
    edit(writer)
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()


def with_other_page(pdf):
    return edited(pdf, lambda writer: writer.pages[0]["/Contents"].set_data(b"0 0 99 99 re f"))


def test_a_registered_seal_yields_its_statement_and_data_without_a_connection(shared_product, pdf, monkeypatch):
    monkeypatch.setattr(socket.socket, "connect", lambda *_: pytest.fail("Verification opened a connection."))

    with shared_product.engine.reading() as read:
        document = verify_for_import(read.session, pdf + b"\r\n", NOW)

    assert (document.statement, document.data, document.sealed_bytes) == (STATEMENT, DATA, pdf)
    assert (document.key_state, document.later_changes, document.sealed_at) == ("active", "none", NOW)
    assert not document.is_own


def test_other_readers_find_a_certified_pdf_a_3_with_its_data(pdf, key):
    root = x509.Certificate.load(key.certificate.public_bytes(Encoding.DER))
    (signature,) = PdfFileReader(io.BytesIO(pdf)).embedded_signatures
    reader = PdfReader(io.BytesIO(pdf))

    assert validate_pdf_signature(signature, ValidationContext(trust_roots=[root], moment=NOW)).bottom_line
    assert reader.attachments["plan.json"] == [DATA.body]
    assert reader.xmp_metadata.pdfaid_part == "3"


def test_pdfsig_accepts_the_seal_and_notices_a_change(pdf, tmp_path):
    def report(body):
        (tmp_path / "file.pdf").write_bytes(body)
        command = [program("pdfsig"), "-nocert", tmp_path / "file.pdf"]
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout

    accepted = report(pdf)
    assert "Signature is Valid" in accepted
    assert "Total document signed" in accepted
    assert "ETSI.CAdES.detached" in accepted
    assert "Digest Mismatch" in report(pdf.replace(b"%PDF-1.7", b"%PDF-1.6"))


@pytest.mark.parametrize(
    ("change", "code"),
    [
        (lambda pdf: pdf.replace(b"%PDF-1.7", b"%PDF-1.6"), "document_altered"),
        (lambda pdf: pdf.replace(b"00000000>", b"00000001>"), "document_altered"),
        (lambda pdf: pdf[:-200], "document_altered"),
        (lambda pdf: pdf + b"more", "document_altered"),
        (lambda pdf: edited(pdf, lambda _writer: None, incremental=False), "document_altered"),
        (lambda pdf: countersigned(with_other_page(pdf)), "document_altered"),
        (lambda pdf: countersigned(swap_attachment(pdf, b"{}")), "attachment_swapped"),
        (lambda pdf: edited(pdf, lambda writer: writer.add_attachment("plan.json", b"{}")), "attachment_swapped"),
        (lambda pdf: edited(pdf, lambda writer: writer.encrypt("x"), incremental=False), "document_encrypted"),
        (lambda pdf: countersigned(swap_attachment(pdf, b"{}"), BOX), "attachment_swapped"),
        (lambda pdf: countersigned(with_other_page(pdf), BOX), "document_altered"),
        (lambda pdf: countersigned(with_visible_seal(pdf), BOX), "document_later_addition"),
        (lambda pdf: countersigned(pdf, BOX).replace(b"(Governor)", b"(Minister)"), "document_later_addition"),
        (lambda pdf: timestamped(with_other_page(pdf)), "document_altered"),
        (lambda pdf: with_validation_data(with_other_page(timestamped(pdf))), "document_altered"),
        (lambda pdf: with_validation_data(swap_attachment(pdf, b"{}")), "attachment_swapped"),
        (lambda pdf: with_validation_data(pdf) + b"more", "document_altered"),
        (
            lambda pdf: edited(with_validation_data(pdf), lambda writer: writer.add_metadata({"/Title": "x"})),
            "document_altered",
        ),
        (
            lambda pdf: with_validation_data(timestamped(pdf).replace(b"(Archive)", b"(Library)")),
            "document_later_addition",
        ),
        (lambda pdf: pdf[:500], "document_unreadable"),
        (lambda _pdf: b"", "document_unreadable"),
    ],
)
def test_a_changed_file_is_refused_with_its_cause(shared_product, pdf, change, code):
    assert import_refusal(shared_product, change(pdf)) == code


def test_the_data_comes_from_the_sealed_revision(shared_product, pdf):
    document, code = check(shared_product, swap_attachment(pdf, b"{}"))

    assert (code, document.data, document.sealed_bytes) == ("attachment_swapped", DATA, pdf)


def test_a_sender_cannot_seal_a_second_attachment(shared_product, plain_pdf, key):
    embedded = embedding.embed(plain_pdf, DATA, NOW)
    with_two = edited(embedded, lambda writer: writer.add_attachment("other.txt", b"x"), incremental=False)

    assert import_refusal(shared_product, Sealer(key, NOW).seal(with_two, STATEMENT)) == "document_unreadable"


def test_a_seal_needs_the_certificate_that_is_registered_for_its_sender(shared_product, key, sealed_with):
    assert check(shared_product, sealed_with(OfficeKey.generate("Nan", NOW))) == (None, "seal_key_unknown")
    for_another = sealed_with(key, statement=replace(STATEMENT, unit="TH-52"))
    assert check(shared_product, for_another) == (None, "seal_key_unknown")
    wrong_key = replace(OfficeKey.generate("Nan", NOW), certificate=key.certificate)
    assert check(shared_product, sealed_with(wrong_key)) == (None, "document_altered")


def test_an_old_document_outlives_its_key_but_not_a_withdrawal(shared_product, sealed_with):
    key = OfficeKey.generate("Nan", NOW, dt.timedelta(days=1))
    trust(shared_product, "TH-55", key)
    pdf = sealed_with(key)
    later = NOW + dt.timedelta(days=2)

    document, code = check(shared_product, pdf, later)
    assert (document.key_state, code) == ("expired", None)
    assert import_refusal(shared_product, pdf, later) == "seal_key_expired"
    assert check(shared_product, sealed_with(key, later), later)[1] == "seal_key_expired"

    withdraw(shared_product, "TH-55", key)
    document, code = check(shared_product, pdf)
    assert (document.certificate.withdrawn_at, code) == (NOW, "seal_key_withdrawn")


def test_the_file_and_its_data_have_limits(shared_product, pdf, monkeypatch):
    assert import_refusal(shared_product, pdf, limit=len(pdf) - 1) == "document_too_large"
    monkeypatch.setattr(embedding, "MAX_DATA_BYTES", len(DATA.body) - 1)
    assert import_refusal(shared_product, pdf) == "document_too_large"


def test_anybody_checks_a_file_on_the_page(shared_product, pdf, plain_pdf, key):
    def upload(body):
        response = new_browser(shared_product.app).post("/check", {"file": (io.BytesIO(body), "plan.pdf")})
        return html.fromstring(response.text).xpath("//*[@data-seal]")[0]

    valid = upload(countersigned(pdf))

    assert valid.get("data-seal") == "valid"
    assert valid.xpath("//*[@data-later-signature]")
    assert valid.xpath("string(//*[@data-signer])") == STATEMENT.signer
    assert valid.xpath("string(//*[@data-fingerprint])").replace(" ", "").lower() == key.fingerprint
    assert valid.xpath("dl/@class") == ["facts told"]
    assert STATEMENT.title in valid.text_content()
    assert upload(timestamped(pdf)).xpath("//*[@data-validation-data]")
    assert upload(timestamped(plain_pdf)).get("data-seal") == "document_unsealed"
    assert upload(plain_pdf).get("data-seal") == "document_unsealed"


def with_visible_seal(pdf):
    size = {NameObject("/Rect"): RectangleObject((0, 0, 595, 842))}
    return edited(pdf, lambda writer: writer.pages[0]["/Annots"][0].get_object().update(size))


@pytest.mark.parametrize(
    ("change", "addition"),
    [
        (lambda pdf: countersigned(pdf, (0, 0, 595, 842)), "visible_signature"),
        (lambda pdf: countersigned(with_visible_seal(pdf)), "appearance"),
        (lambda pdf: countersigned(pdf).replace(b"(Governor)", b"(Minister)"), "broken_signature"),
        (
            lambda pdf: edited(countersigned(pdf), lambda writer: writer.add_metadata({"/Title": "x"})),
            "broken_signature",
        ),
    ],
)
def test_a_visible_or_broken_later_signature_is_never_valid(shared_product, pdf, change, addition):
    document, code = check(shared_product, change(pdf))

    assert (code, document.later_changes) == ("document_later_addition", addition)


def signed_for_the_long_term(pdf, *, archived):
    service = timestamper()
    signer = pades._signer_of(OfficeKey.generate("Governor", NOW))
    metadata = PdfSignatureMetadata(
        field_name="Governor",
        subfilter=SigSeedSubFilter.PADES,
        embed_validation_info=True,
        use_pades_lta=archived,
        validation_context=ValidationContext(trust_roots=[signer.signing_cert, service.tsa_cert], moment=NOW),
    )
    return sign_pdf(IncrementalPdfFileWriter(io.BytesIO(pdf)), metadata, signer, timestamper=service).getvalue()


def pyhanko_accepts_seal(pdf, key):
    seal = PdfFileReader(io.BytesIO(pdf)).embedded_signatures[0]
    context = ValidationContext(trust_roots=[pades._signer_of(key).signing_cert], moment=NOW)
    return validate_pdf_signature(seal, context).bottom_line


@pytest.mark.parametrize(
    ("change", "addition"),
    [
        (with_validation_data, "validation_data"),
        (lambda pdf: timestamped(with_validation_data(pdf), timestamper(override_md="sha512")), "validation_data"),
        (lambda pdf: with_validation_data(timestamped(pdf)) + b"\r\n", "validation_data"),
        (lambda pdf: signed_for_the_long_term(pdf, archived=False), "signature"),
        (lambda pdf: signed_for_the_long_term(pdf, archived=True), "signature"),
    ],
)
def test_timestamps_and_validation_data_leave_a_file_valid(shared_product, pdf, key, change, addition):
    """PyHanko's `MDPPerm` says that every certification permits them. They form the PAdES levels B-LT and B-LTA."""
    extended = change(pdf)

    document, code = check(shared_product, extended)

    assert (code, document.later_changes, document.sealed_bytes) == (None, addition, pdf)
    assert pyhanko_accepts_seal(extended, key)


def test_pyhanko_rejects_a_visible_countersignature_as_the_manual_warns(pdf, key):
    assert not pyhanko_accepts_seal(countersigned(pdf, BOX), key)


def test_a_timestamp_needs_its_services_signature(pdf):
    service = timestamper()
    service._sign_tst_info = lambda _record, *arguments: timestamper()._sign_tst_info(b"another record", *arguments)

    assert [signature.is_intact for signature in pades.signatures_in(timestamped(pdf, service))] == [True, False]


def test_a_meeting_pack_inherits_no_signature(pdf):
    writer = PdfWriter()
    assert pack._append_pdf(writer, countersigned(pdf, (0, 0, 200, 50))) == 1
    writer.write(output := io.BytesIO())

    assert b"/ByteRange" not in output.getvalue()
    assert [entry["/Subtype"] for entry in writer.pages[0].annotations] == ["/Stamp"]
