"""Sends a message over HTTP to each address of a recipient, and combines the results."""

from __future__ import annotations

import datetime as dt
import logging
from collections.abc import Callable, Collection, Mapping, Sequence
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from saanphaen.web.core.outbound.http_client import (
    TOTAL_TIMEOUT,
    AddressForbidden,
    HttpResponse,
    NoAnswer,
    NotReached,
    post,
)
from saanphaen.web.notifications.delivery.transports import DeliveryTarget, Refused, Unreachable
from saanphaen.workflows.notifications.preference_commands import MAX_ADDRESSES

log = logging.getLogger(__name__)

MAX_SEND_DURATION: Final = dt.timedelta(seconds=TOTAL_TIMEOUT * MAX_ADDRESSES)
"""The longest time that sending one message to all of a person's addresses can take."""


class BatchHttpClient:
    """Sends the requests for a batch of messages. A host that was unreachable once is skipped for the rest."""

    def __init__(self, allowed: Collection[str]) -> None:
        self._allowed = allowed
        self._unreachable_hosts: dict[str, Refused] = {}

    def __call__(self, url: str, body: bytes, headers: Mapping[str, str]) -> HttpResponse:
        """Send a request.

        Raises:
            Refused: The URL is forbidden, or the server did not respond.
        """
        host = urlsplit(url).netloc
        if host in self._unreachable_hosts:
            raise self._unreachable_hosts[host]
        try:
            return post(url, body, headers, allowed=self._allowed)
        except AddressForbidden as error:
            raise Refused(error.reason, final=True) from error
        except NotReached as error:
            self._unreachable_hosts[host] = Refused(error.reason, answer=error.answer, reached=False)
            raise self._unreachable_hosts[host] from error
        except NoAnswer as error:
            raise Refused(error.reason) from error


def send_to_targets(
    targets: Sequence[DeliveryTarget], send: Callable[[DeliveryTarget], None], *, one_is_enough: bool = False
) -> Sequence[DeliveryTarget]:
    """Send to every address of a person, even after a failure, and return the addresses that no longer exist.

    Raises:
        Refused: No address accepted the message, or one may accept it on a retry. The error lists those that did.
    """
    delivered: list[DeliveryTarget] = []
    gone: list[DeliveryTarget] = []
    failures: list[Refused] = []
    for target in targets:
        try:
            send(target)
        except Refused as error:
            gone += error.gone
            failures.append(error)
            log.warning("address_not_reached", extra={"address": target.id, "reason": error.code})
        except Unreachable:
            raise
        except Exception as error:  # A damaged address must not keep the message from the person's other addresses.
            failures.append(Refused("not_sent"))
            log.exception("letter_not_sent", extra={"address": target.id}, exc_info=error)
        else:
            delivered.append(target)
    temporary = [failure for failure in failures if not failure.final]
    if not failures or (delivered and (one_is_enough or not temporary)):
        return gone
    reported = (temporary or failures)[0]
    reached = not temporary or any(failure.reached for failure in temporary)
    raise Refused(
        reported.code, answer=reported.answer, final=not temporary, reached=reached, gone=gone, taken=delivered
    ) from reported


def require_accepted(response: HttpResponse, target: DeliveryTarget) -> None:
    """Check that an HTTP response accepts the message.

    Raises:
        Refused: The status is not 2xx.
    """
    status = response.status
    if HTTPStatus.OK <= status < HTTPStatus.MULTIPLE_CHOICES:
        return
    if status < HTTPStatus.BAD_REQUEST:
        raise Refused("redirected", final=True)
    if status == HTTPStatus.GONE:
        raise Refused("gone", final=True, gone=[target])
    raise Refused("message_refused")
