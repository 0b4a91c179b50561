"""The labels for subscriptions to CKAN datasets: their schedules, and each failure's cause and remedy."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
from saanphaen.workflows.data.subscriptions.errors import SubscriptionFailureCode
from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, UnreadableReason, too_large
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS, MAX_FILE_BYTES, MAX_ROWS

SCHEDULES: Final = {1: _l("Every day"), 7: _l("Every week"), 30: _l("Every 30 days"), 0: _l("Only on request")}
_FAILURES: Final[Mapping[str, LazyString]] = {
    SubscriptionFailureCode.INVALID_ADDRESS: _l(
        "Enter a web address. Open the dataset in your browser and copy its address."
    ),
    SubscriptionFailureCode.ADDRESS_FORBIDDEN: _l(
        "This system may not connect to that address. If you trust the site, ask your administrator to add it to "
        "SAANPHAEN_CKAN_HOSTS."
    ),
    SubscriptionFailureCode.UNREACHABLE: _l(
        "The site cannot be reached. Check the address. If it opens in your browser, ask your administrator whether "
        "this server can reach the internet."
    ),
    SubscriptionFailureCode.CERTIFICATE: _l(
        "The site's security certificate cannot be verified. Tell the site's administrator."
    ),
    SubscriptionFailureCode.PROXY: _l(
        "The request did not pass your office's proxy. Ask your administrator to check its settings."
    ),
    SubscriptionFailureCode.TIMEOUT: _l("The site was too slow, or the download was interrupted. Try again later."),
    SubscriptionFailureCode.REDIRECTS: _l("The link is redirected too many times. Ask the publisher to correct it."),
    SubscriptionFailureCode.NOT_CKAN: _l(
        "The site did not answer as a CKAN catalogue. Check the address, or try later if the site is under maintenance."
    ),
    SubscriptionFailureCode.WEB_PAGE: _l(
        "The link leads to a web page instead of a file. Ask the publisher to upload the file."
    ),
    SubscriptionFailureCode.NOT_PUBLIC: _l(
        "The site denies access. Ask the publisher to make the data public, or import the file yourself."
    ),
    SubscriptionFailureCode.NOT_FOUND: _l(
        "The site does not have this dataset or file. Search the catalogue for its replacement."
    ),
    SubscriptionFailureCode.REJECTED: _l(
        "The site rejected the request. Check the address and any search words, or tell the site's administrator."
    ),
    SubscriptionFailureCode.RATE_LIMITED: _l("The site is receiving too many requests. Try again later."),
    SubscriptionFailureCode.SERVER_ERROR: _l("The site has a fault. Try again later."),
    SubscriptionFailureCode.INCOMPLETE: _l("The table was incomplete or changed during the download. Try again later."),
    SubscriptionFailureCode.OVER_LIMIT: _l(
        "The data is too large. The limits are %(tables)s tables and %(megabytes)s MB per dataset, and %(rows)s rows "
        "and %(columns)s columns per table. Download it and import the part that you need."
    ),
    SubscriptionFailureCode.NO_TABLES: _l("The dataset has no table. Ask the publisher for a CSV or Excel file."),
    SubscriptionFailureCode.INTERNAL: _l(
        "An error in this system stopped the check. Ask your administrator to read the worker's log."
    ),
}


def failure_text(failure: str, detail: str = "", name: str = "") -> str:
    """Return the cause and the remedy of a failure. `name` is the name of the file or dataset."""
    from saanphaen.workflows.data.subscriptions.fetching import MAX_TABLES

    if failure == SubscriptionFailureCode.UNREADABLE:
        reason, *limit = detail.split()  # such as "too_large rows 50000"
        error = (
            too_large(SizeLimit(limit[0]), int(limit[1])) if limit else FileUnreadable(reason=UnreadableReason(reason))
        )
        cause = describe_unreadable_spreadsheet(error, name)[0]
        return f"{cause} " + str(_("Ask the publisher to correct the file."))
    limits = {
        "tables": MAX_TABLES,
        "megabytes": MAX_FILE_BYTES // 10**6,
        "rows": f"{MAX_ROWS:,}",
        "columns": MAX_COLUMNS,
    }
    return str(_FAILURES[failure]) % limits + (f" ({detail})" if detail else "")
