"""The reasons for which a CKAN catalogue cannot be read."""

from __future__ import annotations

from enum import StrEnum
from http import HTTPStatus
from typing import Final

from saanphaen.workflows.core.errors import N_, DomainError


class SubscriptionFailureCode(StrEnum):
    """The stored code of a failure."""

    INVALID_ADDRESS = "invalid_address"
    ADDRESS_FORBIDDEN = "address_forbidden"
    UNREACHABLE = "unreachable"
    CERTIFICATE = "certificate"
    PROXY = "proxy"
    TIMEOUT = "timeout"
    REDIRECTS = "redirects"
    NOT_CKAN = "not_ckan"
    WEB_PAGE = "web_page"
    NOT_PUBLIC = "not_public"
    NOT_FOUND = "not_found"
    REJECTED = "rejected"
    RATE_LIMITED = "rate_limited"
    SERVER_ERROR = "server_error"
    INCOMPLETE = "incomplete"
    OVER_LIMIT = "over_limit"
    NO_TABLES = "no_tables"
    UNREADABLE = "unreadable"
    INTERNAL = "internal"


TEMPORARY_FAILURES: Final = frozenset(
    {
        SubscriptionFailureCode.UNREACHABLE,
        SubscriptionFailureCode.PROXY,
        SubscriptionFailureCode.TIMEOUT,
        SubscriptionFailureCode.NOT_CKAN,
        SubscriptionFailureCode.RATE_LIMITED,
        SubscriptionFailureCode.SERVER_ERROR,
        SubscriptionFailureCode.INCOMPLETE,
    }
)
"""The failures that are retried before the owner is notified. A maintenance page gives `NOT_CKAN`."""


class CatalogueFailed(DomainError):
    """Expected data from a CKAN catalogue, but could not get it."""

    code = "ckan_failed"
    user_message = N_("The catalogue could not be read. Check the address, or try again later.")

    def __init__(self, failure: SubscriptionFailureCode, detail: str = "", *, retry_after: int = 0) -> None:
        super().__init__(failure=failure.value)
        self.failure = failure
        self.detail = detail
        self.retry_after = retry_after


class SubscriptionNotFound(DomainError):
    """The subscription does not exist in a catalogue that this person manages."""

    code = "subscription_not_found"
    status = HTTPStatus.NOT_FOUND
    user_message = N_("This subscription does not exist, or it has been ended.")
