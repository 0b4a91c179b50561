"""The messages for the error codes of sealed files, the digitally signed PDFs that installations exchange."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from workflows.plans.paper_records.exchange.errors import NoOfficeKey, PackageTooLarge

MESSAGES: Final = {
    "exchange_already_imported": _l("This file is already imported. You need not do anything."),
    "exchange_issued_in_future": _l("This file is dated in the future. Have the clocks of both servers checked."),
    "exchange_newer_file_imported": _l("A newer file or edition from this sender is already imported, and it stays."),
    "exchange_no_embedded_data": _l("This sealed document has no data to import. Record it as a paper letter."),
    "exchange_no_office_key": _l("This system has no usable office seal. Ask the administrator to set it up."),
    "exchange_nothing_to_issue": _l("There is nothing of this kind to send. Check the offers and editions."),
    "exchange_package_malformed": _l("The data in this file is invalid. Ask the sender for a new file."),
    "exchange_package_too_large": _l("The data in this file exceeds 10 MB. Use a paper letter instead."),
    "exchange_package_too_new": _l("This file has a newer data format. Ask the administrator to upgrade this system."),
    "exchange_wrong_cycle": _l("This file belongs to another planning cycle. Import it into that cycle's plan."),
    "exchange_wrong_recipient": _l("This file is addressed to another office. Ask the sender for your own file."),
    "exchange_wrong_sender": _l("This file was not sealed by your external cluster or member. Check who sent it."),
}


def job_failure(error_name: str) -> str:
    """Return why a file was not printed."""
    for error in (NoOfficeKey, PackageTooLarge):
        if error.__name__ == error_name:
            return str(MESSAGES[error.code])
    return str(_("The file could not be printed. Create it again, or tell the administrator."))
