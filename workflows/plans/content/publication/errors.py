"""The refusals of decisions about a plan's private files."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class PublicationChanged(DomainError):
    """Expected the file in the state that the page showed, but it has changed."""

    code = "publication_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("This file has changed, or a colleague has already decided on it. Check its status again.")


class NoPictureChosen(DomainError):
    """Expected at least one picture to confirm, but there is none."""

    code = "no_picture_chosen"
    user_message = N_("Tick the pictures that you have checked.")


class CopyInvalid(DomainError):
    """Expected another PDF, Word or OpenDocument text file as the public copy, but this is not one."""

    code = "public_copy_invalid"
    user_message = N_("Attach the corrected book as a PDF or Word file. It must differ from the present file.")


class CitizenNumberInReason(DomainError):
    """Expected a reason without a citizen number, because it is stored permanently, but it has one."""

    code = "citizen_number_in_reason"
    fields = ("reason",)
    user_message = N_("The reason contains a citizen number. Delete it, or give only its last four digits.")
