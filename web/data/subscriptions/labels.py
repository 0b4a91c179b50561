"""The labels of schedules, and the cause and remedy of each failure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.imports.spreadsheets import refusal_words
from workflows.data.subscriptions.errors import Failure
from workflows.data.subscriptions.fetching import MAX_TABLES
from workflows.imports.readers.errors import FileUnreadable, Reason
from workflows.imports.readers.sheets import LARGEST, MOST_COLUMNS, MOST_ROWS

SCHEDULES: Final = {1: _l("Every day"), 7: _l("Every week"), 30: _l("Every 30 days"), 0: _l("Only on request")}
_FAILURES: Final[Mapping[str, LazyString]] = {
    Failure.INVALID_ADDRESS: _l("Enter a web address. Open the dataset in your browser and copy its address."),
    Failure.ADDRESS_FORBIDDEN: _l(
        "This system may not connect to that address. If you trust the site, ask your administrator to add it to "
        "SAANPHAEN_CKAN_HOSTS."
    ),
    Failure.UNREACHABLE: _l(
        "The site cannot be reached. Check the address. If it opens in your browser, ask your administrator whether "
        "this server can reach the internet."
    ),
    Failure.CERTIFICATE: _l("The site's security certificate cannot be verified. Tell the site's administrator."),
    Failure.PROXY: _l("The request did not pass your office's proxy. Ask your administrator to check its settings."),
    Failure.TIMEOUT: _l("The site was too slow, or the download was interrupted. Try again later."),
    Failure.REDIRECTS: _l("The link is redirected too many times. Ask the publisher to correct it."),
    Failure.NOT_CKAN: _l(
        "The site did not answer as a CKAN catalogue. Check the address, or try later if the site is under maintenance."
    ),
    Failure.WEB_PAGE: _l("The link leads to a web page instead of a file. Ask the publisher to upload the file."),
    Failure.NOT_PUBLIC: _l(
        "The site denies access. Ask the publisher to make the data public, or import the file yourself."
    ),
    Failure.NOT_FOUND: _l("The site does not have this dataset or file. Search the catalogue for its replacement."),
    Failure.REJECTED: _l(
        "The site rejected the request. Check the address and any search words, or tell the site's administrator."
    ),
    Failure.RATE_LIMITED: _l("The site is receiving too many requests. Try again later."),
    Failure.SERVER_ERROR: _l("The site has a fault. Try again later."),
    Failure.INCOMPLETE: _l("The table was incomplete or changed during the download. Try again later."),
    Failure.OVER_LIMIT: _l(
        "The data is too large. The limits are %(tables)s tables and %(megabytes)s MB per dataset, and %(rows)s rows "
        "and %(columns)s columns per table. Download it and import the part that you need."
    ),
    Failure.NO_TABLES: _l("The dataset has no table. Ask the publisher for a CSV or Excel file."),
    Failure.INTERNAL: _l("An error in this system stopped the check. Ask your administrator to read the worker's log."),
}


def failure_text(failure: str, detail: str = "", name: str = "") -> str:
    """Return the cause and the remedy of a failure. `name` is the name of the file or dataset."""
    if failure == Failure.UNREADABLE:
        cause = refusal_words(FileUnreadable(reason=Reason(detail)), name)[0]
        return f"{cause} " + str(_("Ask the publisher to correct the file."))
    limits = {"tables": MAX_TABLES, "megabytes": LARGEST // 10**6, "rows": f"{MOST_ROWS:,}", "columns": MOST_COLUMNS}
    return str(_FAILURES[failure]) % limits + (f" ({detail})" if detail else "")
