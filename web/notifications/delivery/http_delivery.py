"""Asks the addresses to which letters go over HTTP, one after the other, and says what became of all of them."""

from __future__ import annotations

import datetime as dt
import logging
from collections.abc import Callable, Collection, Mapping, Sequence
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from web.core.outbound.http_client import WHOLE_PATIENCE, AddressForbidden, Answer, NoAnswer, NotReached, post
from web.notifications.delivery.transports import Refused, Target
from workflows.notifications.preference_commands import MOST_ADDRESSES

log = logging.getLogger("web.notifications.http_delivery")

LONGEST: Final = dt.timedelta(seconds=WHOLE_PATIENCE * MOST_ADDRESSES)
"""What it may take to hand one letter to all addresses of a person."""


class Asker:
    """Asks for a few letters; a host that could not be reached for one is not waited for again with the next."""

    def __init__(self, allowed: Collection[str]) -> None:
        self._allowed = allowed
        self._away: dict[str, str] = {}  # the reason, by host

    def __call__(self, url: str, body: bytes, headers: Mapping[str, str]) -> Answer:
        """Send a request.

        Raises:
            Refused: There is no answer.
        """
        host = urlsplit(url).netloc
        if host in self._away:
            raise Refused(self._away[host], reached=False)
        try:
            return post(url, body, headers, allowed=self._allowed)
        except AddressForbidden as error:
            raise Refused(error.reason, final=True) from error
        except NotReached as error:
            self._away[host] = error.reason
            raise Refused(error.reason, reached=False) from error
        except NoAnswer as error:
            raise Refused(error.reason) from error


def tell_each(
    targets: Sequence[Target], tell: Callable[[Target], None], *, one_is_enough: bool = False
) -> Sequence[Target]:
    """Tell every address of a person, whatever became of the one before; return those that no longer exist.

    Raises:
        Refused: Nobody has it, or somebody may take it later; it names who has it.
    """
    taken: list[Target] = []
    gone: list[Target] = []
    troubles: list[Refused] = []
    for target in targets:
        try:
            tell(target)
        except Refused as error:
            gone += error.gone
            troubles.append(error)
            log.warning("address_not_reached", extra={"address": target.id, "reason": error.code})
        else:
            taken.append(target)
    for_now = [trouble for trouble in troubles if not trouble.final]
    if not troubles or (taken and (one_is_enough or not for_now)):
        return gone
    worst = (for_now or troubles)[0]
    reached = not for_now or any(trouble.reached for trouble in for_now)
    raise Refused(worst.code, final=not for_now, reached=reached, gone=gone, taken=taken) from worst


def expect_taken(answer: Answer, target: Target) -> None:
    """Read the answer of an address.

    Raises:
        Refused: It does not say that it has the letter.
    """
    status = answer.status
    if HTTPStatus.OK <= status < HTTPStatus.MULTIPLE_CHOICES:
        return
    if status < HTTPStatus.BAD_REQUEST:
        raise Refused("redirected", final=True)
    if status == HTTPStatus.GONE:
        raise Refused("gone", final=True, gone=[target])
    raise Refused("message_refused")
