"""The reasons for which a sealed (digitally signed) PDF, a key or a certificate is refused."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class SealRefused(DomainError):
    """The document does not have a valid office seal."""

    code = "document_refused"
    user_message = N_("The document does not have a valid office seal. Ask the sender for the original file.")
    proves_invalid = False  # whether the seal shows a fault, as opposed to being absent or impossible to check here


class DocumentTooLarge(SealRefused):
    """The file or its embedded data is too large to check. Ask the sender for a smaller document."""

    code = "document_too_large"
    user_message = N_("The file or its embedded data is too large. Ask the sender for a smaller document.")


class DocumentUnreadable(SealRefused):
    """The file is not a PDF, or it is damaged. Ask the sender for the original file."""

    code = "document_unreadable"
    user_message = N_("The file is not a PDF, or it is damaged. Ask the sender for the original file.")


class DocumentEncrypted(SealRefused):
    """The PDF is encrypted. Ask the sender for the original file, which has no password."""

    code = "document_encrypted"
    user_message = N_("The PDF is encrypted. Ask the sender for the original file, which has no password.")


class DocumentUnsealed(SealRefused):
    """The PDF has no office seal. Ask the sender for the original file, not a scan or a printout."""

    code = "document_unsealed"
    user_message = N_(
        "The PDF has no office seal. Scans and enclosures never have one, so use the sealed letter or plan itself."
    )


class DocumentAltered(SealRefused):
    """The PDF was changed after it was sealed. Ask the sender for the original file."""

    code = "document_altered"
    proves_invalid = True
    user_message = N_("The PDF was changed after it was sealed. Ask the sender for the original file.")


class LaterAddition(SealRefused):
    """A visible or broken signature was added after the seal. Ask the sender for the file without it."""

    code = "document_later_addition"
    proves_invalid = True
    user_message = N_("A visible or broken signature was added after the seal. Ask the sender for the file without it.")


class AttachmentSwapped(SealRefused):
    """The embedded data was changed after the PDF was sealed. Ask the sender for the original file."""

    code = "attachment_swapped"
    proves_invalid = True
    user_message = N_("The embedded data was changed after sealing. Ask the sender for the original file.")


class KeyUnknown(SealRefused):
    """The seal's certificate is not registered for the sender. Ask the administrators to register it."""

    code = "seal_key_unknown"
    user_message = N_(
        "The seal's certificate is not registered for this sender, so anyone could have made it. Ask an administrator "
        "to contact the sender."
    )


class KeyAwaitsApproval(SealRefused):
    """The seal's certificate has not been approved here yet. Ask the second administrator to review the request."""

    code = "seal_key_awaits_approval"
    user_message = N_(
        "The seal's certificate has not been approved here yet. Ask the second administrator to review the request."
    )


class KeyExpired(SealRefused):
    """The seal's certificate has expired or is not valid yet. Ask the sender to seal with a current key."""

    code = "seal_key_expired"
    proves_invalid = True
    user_message = N_("The seal's certificate has expired or is not valid yet. Ask the sender for a new file.")


class KeyWithdrawn(SealRefused):
    """The seal's certificate has been withdrawn. Ask the sender to seal with a new key."""

    code = "seal_key_withdrawn"
    proves_invalid = True
    user_message = N_("The seal's certificate has been withdrawn. Ask the sender to seal with a new key.")


class KeyRefused(DomainError):
    """The file does not hold a usable private key with its certificate."""

    code = "office_key_refused"
    user_message = N_("The office key cannot be used. Ask the server's operator to replace it.")


class CertificateRefused(DomainError):
    """The file is not a current certificate for signing documents. Ask the office for its certificate."""

    code = "certificate_refused"
    user_message = N_("This is not a current certificate for signing documents. Ask the office for its file.")


class CertificateOfAnotherUnit(DomainError):
    """The certificate names another province or cluster. Check the sender and the file."""

    code = "certificate_of_another_unit"
    user_message = N_("This certificate names another province or cluster. Check the sender and the file.")


class CertificateKnown(DomainError):
    """The certificate is our own, or is already listed for this sender."""

    code = "certificate_known"
    user_message = N_("This certificate is our own, or is already listed for this sender. Check the list.")


class CertificateNotFound(DomainError):
    """No certificate in use has this fingerprint. Look it up in the list of certificates."""

    code = "certificate_not_found"
    status = HTTPStatus.NOT_FOUND
    user_message = N_("This certificate is not listed, or has already been withdrawn. Check the list.")
