"""The errors that prevent an exchange file from being issued or imported.

An exchange file is a PDF that carries plan data to another installation. It is sealed, which means digitally signed,
with the sender's office key. An error's "facts" are its keyword arguments.
"""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class PackageMalformed(DomainError):
    """Expected data in the exchange format, but the fact `part` is invalid. Ask the sender for a new file."""

    code = "exchange_package_malformed"
    user_message = N_("The data in this file is invalid. Ask the sender for a new file.")


class PackageTooNew(DomainError):
    """Expected a known version of the exchange format, but the file has a newer one. Upgrade this installation."""

    code = "exchange_package_too_new"
    user_message = N_("This file has a newer data format. Ask the administrator to upgrade this system.")


class PackageTooLarge(DomainError):
    """Expected data within the limit of the exchange format. Use a paper letter instead."""

    code = "exchange_package_too_large"
    user_message = N_("The data in this file exceeds 10 MB. Use a paper letter instead.")


class WrongRecipient(DomainError):
    """Expected a file for this plan's unit, but it is addressed to another. Ask the sender for the right one."""

    code = "exchange_wrong_recipient"
    user_message = N_("This file is addressed to another office. Ask the sender for your own file.")


class WrongSender(DomainError):
    """Expected a file that an external cluster or member province has sealed for itself. Check who sent it."""

    code = "exchange_wrong_sender"
    user_message = N_("This file was not sealed by your external cluster or member. Check who sent it.")


class WrongCycle(DomainError):
    """Expected a file of this plan's cycle. Import it into the plan of the cycle that the fact `cycle` names."""

    code = "exchange_wrong_cycle"
    user_message = N_("This file belongs to another planning cycle. Import it into that cycle's plan.")


class AlreadyImported(DomainError):
    """Expected a new file, but this one is already imported."""

    code = "exchange_already_imported"
    user_message = N_("This file is already imported. You need not do anything.")


class NewerFileImported(DomainError):
    """Expected the sender's newest file, but a later file or edition is already imported."""

    code = "exchange_newer_file_imported"
    user_message = N_("A newer file or edition from this sender is already imported, and it stays.")


class IssuedInFuture(DomainError):
    """Expected a file that was issued in the past. Check the clocks of both servers."""

    code = "exchange_issued_in_future"
    user_message = N_("This file is dated in the future. Have the clocks of both servers checked.")


class NothingToIssue(DomainError):
    """Expected offers, answers or an edition that the recipient may read, but there are none."""

    code = "exchange_nothing_to_issue"
    user_message = N_("There is nothing of this kind to send. Check the offers and editions.")


class NoEmbeddedData(DomainError):
    """Expected a file with embedded data, but this sealed document has none. Ask for the exchange file."""

    code = "exchange_no_embedded_data"
    user_message = N_(
        "This sealed document has no data to import. Ask the sender for the file from “Send and import files”."
    )


class NoOfficeKey(DomainError):
    """Expected a usable office key, because nobody can import an unsealed file. Ask the operator to create one."""

    code = "exchange_no_office_key"
    user_message = N_("This system has no usable office seal. Ask the administrator to set it up.")
