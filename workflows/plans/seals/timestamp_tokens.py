"""Asks an RFC 3161 service for a timestamp token, and checks that the token answers the request.

The service may require a password, but not a client certificate. Its reply must have the request's hash and nonce and a
valid signature, and must fit into 32 kB together with the seal.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from asn1crypto import tsp
from pyhanko.sign.timestamps import TimeStamper, TimestampRequestError
from typing_extensions import override

from saanphaen.workflows.plans.seals.signed_data import is_signed

_STATUSES_WITH_TOKEN: Final = frozenset({"granted", "granted_with_mods"})  # RFC 3161, 2.4.2


class CheckingTimeStamper(TimeStamper):
    """Checks a reply's status, hash, nonce and signature. The PDF's reader decides whether to trust the service."""

    def __init__(self, service: Callable[[bytes], bytes]) -> None:
        super().__init__()  # type: ignore[no-untyped-call]
        self._service = service

    @override
    async def async_timestamp(self, message_digest: bytes, md_algorithm: str) -> Any:
        """Return the token for a hash. A malformed reply can raise errors of many built-in types.

        Raises:
            TimestampRequestError: The service refuses, or its token does not answer the request.
        """
        nonce, request = self.request_cms(message_digest, md_algorithm)  # type: ignore[no-untyped-call]
        response = tsp.TimeStampResp.load(self._service(request.dump()))
        status = response["status"]["status"].native
        if status not in _STATUSES_WITH_TOKEN:
            raise TimestampRequestError(f"Expected a timestamp, but the status is {status}.")
        token = response["time_stamp_token"]
        record = bytes(token["content"]["encap_content_info"]["content"])
        fields = tsp.TSTInfo.load(record)
        imprint = fields["message_imprint"].native
        answered = (imprint["hash_algorithm"]["algorithm"], imprint["hashed_message"], fields["nonce"].native)
        if answered != (md_algorithm, message_digest, nonce):
            raise TimestampRequestError("Expected a timestamp for this request, but its hash or nonce differs.")
        if not is_signed(token["content"], "tst_info", [record]):
            raise TimestampRequestError("Expected a timestamp with its service's signature, but it does not fit.")
        return token
