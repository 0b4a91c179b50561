"""The reasons for which a sealed (digitally signed) PDF, a key or a certificate is refused."""

from __future__ import annotations

from workflows.core.errors import DomainError


class SealRefused(DomainError):
    """The document does not have a valid office seal."""

    code = "document_refused"


class DocumentTooLarge(SealRefused):
    """The file or its embedded data is too large to check. Ask the sender for a smaller document."""

    code = "document_too_large"


class DocumentUnreadable(SealRefused):
    """The file is not a PDF, or it is damaged. Ask the sender for the original file."""

    code = "document_unreadable"


class DocumentEncrypted(SealRefused):
    """The PDF is encrypted. Ask the sender for the original file, which has no password."""

    code = "document_encrypted"


class DocumentUnsealed(SealRefused):
    """The PDF has no office seal. Ask the sender for the original file, not a scan or a printout."""

    code = "document_unsealed"


class DocumentAltered(SealRefused):
    """The PDF was changed after it was sealed. Ask the sender for the original file."""

    code = "document_altered"


class LaterAddition(SealRefused):
    """A visible or broken signature was added after the seal. Ask the sender for the file without it."""

    code = "document_later_addition"


class AttachmentSwapped(SealRefused):
    """The embedded data was changed after the PDF was sealed. Ask the sender for the original file."""

    code = "attachment_swapped"


class KeyUnknown(SealRefused):
    """The seal's certificate is not registered for the sender. Ask the administrators to register it."""

    code = "seal_key_unknown"


class KeyAwaitsApproval(SealRefused):
    """The seal's certificate has not been approved here yet. Ask the second administrator to review the request."""

    code = "seal_key_awaits_approval"


class KeyExpired(SealRefused):
    """The seal's certificate has expired or is not valid yet. Ask the sender to seal with a current key."""

    code = "seal_key_expired"


class KeyWithdrawn(SealRefused):
    """The seal's certificate has been withdrawn. Ask the sender to seal with a new key."""

    code = "seal_key_withdrawn"


class KeyRefused(DomainError):
    """The file does not hold a usable private key with its certificate."""

    code = "office_key_refused"


class CertificateRefused(DomainError):
    """The file is not a current certificate for signing documents. Ask the office for its certificate."""

    code = "certificate_refused"


class CertificateOfAnotherUnit(DomainError):
    """The certificate names another province or cluster. Check the sender and the file."""

    code = "certificate_of_another_unit"


class CertificateKnown(DomainError):
    """The certificate is our own, or is already listed for this sender."""

    code = "certificate_known"


class CertificateNotFound(DomainError):
    """No certificate in use has this fingerprint. Look it up in the list of certificates."""

    code = "certificate_not_found"
