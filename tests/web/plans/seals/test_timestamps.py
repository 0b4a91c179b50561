"""A seal asks for one timestamp, and embeds only a token that answers its request (RFC 3161, 2.2 and 2.4.2)."""

import copy
import hashlib
import io

import pytest
from asn1crypto import cms, tsp
from pyhanko.pdf_utils.reader import PdfFileReader

from saanphaen.workflows.plans.seals import pades
from saanphaen.workflows.plans.seals.sealing import Sealer
from tests.support.plans.seal_checks import timestamp_key, timestamper
from tests.web.plans.seals.conftest import NOW, STATEMENT

SIGNER = ("time_stamp_token", "content", "signer_infos", 0)
CERTIFICATES = ("time_stamp_token", "content", "certificates")


def service(*, request=None, reply=None):
    """Return a service that changes fields of the request or of its reply. Each key is a field's path."""

    def changed(message, changes):
        for (*parents, name), value in (changes or {}).items():
            parent = message
            for step in parents:
                parent = parent[step]
            parent[name] = value(parent[name]) if callable(value) else value
        return message

    def answer(query):
        response = timestamper().request_tsa_response(changed(tsp.TimeStampReq.load(query), request))
        return changed(response, reply).dump(force=True)

    return answer


def key_identifier(_issuer_and_serial_number):
    return cms.SignerIdentifier({"subject_key_identifier": timestamper().tsa_cert.key_identifier})


def signed_with_sha_1(query):
    outdated = copy.copy(timestamper())
    outdated.override_md = "sha1"
    return outdated.request_tsa_response(tsp.TimeStampReq.load(query)).dump()


def broken(_query):
    raise RuntimeError("a text that may be personal")


USABLE = {
    "granted": service(),
    "granted with modifications": service(reply={("status", "status"): "granted_with_mods"}),
    "signer named by key identifier": service(reply={(*SIGNER, "sid"): key_identifier}),
    "long chain": service(reply={CERTIFICATES: lambda chain: [chain[0].chosen] * 20}),
}
UNUSABLE = {
    "rejection": service(reply={("status", "status"): "rejection"}),
    "rejection without a token": lambda _query: bytes.fromhex("30053003020102"),
    "another nonce": service(request={("nonce",): 7}),
    "no nonce": service(request={("nonce",): None}),
    "another hash": service(request={("message_imprint", "hashed_message"): bytes(32)}),
    "another hash algorithm": service(request={("message_imprint", "hash_algorithm"): {"algorithm": "sha512"}}),
    "wrong signature": service(reply={(*SIGNER, "signature"): bytes(256)}),
    "weak hash": signed_with_sha_1,
    "no certificate": service(reply={CERTIFICATES: []}),
    "token that does not fit": service(reply={CERTIFICATES: lambda chain: [chain[0].chosen] * 80}),
    "web page": lambda _query: b"<html>",
    "unexpected error": broken,
}
REASONS = {
    "rejection": "TimestampRequestError: Expected a timestamp, but the status is rejection.",
    "another nonce": "TimestampRequestError: Expected a timestamp for this request, but its hash or nonce differs.",
    "wrong signature": "TimestampRequestError: Expected a timestamp with its service's signature, but it does not fit.",
    "weak hash": "ValueError",
    "unexpected error": "RuntimeError",
}


@pytest.mark.parametrize("case", USABLE | UNUSABLE)
def test_a_seal_asks_once_and_a_failing_service_costs_only_the_timestamp(plain_pdf, case, caplog):
    queries = []

    def ask(query):
        queries.append(query)
        return (USABLE | UNUSABLE)[case](query)

    pdf = Sealer(timestamp_key(), NOW, ask).seal(plain_pdf, STATEMENT)

    (signature,) = PdfFileReader(io.BytesIO(pdf)).embedded_signatures
    records = [
        attribute["values"][0]["content"]["encap_content_info"]["content"]
        for attribute in signature.signer_info["unsigned_attrs"].native or ()
    ]
    signature_hash = hashlib.sha256(signature.signer_info["signature"].native).digest()
    assert [record["message_imprint"]["hashed_message"] for record in records] == [signature_hash] * (case in USABLE)
    assert len(queries) == 1
    if case in REASONS:
        assert [entry.reason for entry in caplog.records if entry.msg == "timestamp_failed"] == [REASONS[case]]
    assert next(pades.signatures_in(pdf)).is_intact
