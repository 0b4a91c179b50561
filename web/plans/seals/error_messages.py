"""The messages for the error codes of seals and certificates."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "document_refused": _l("The document does not have a valid office seal. Ask the sender for the original file."),
    "document_too_large": _l("The file or its embedded data is too large. Ask the sender for a smaller document."),
    "document_unreadable": _l("The file is not a PDF, or it is damaged. Ask the sender for the original file."),
    "document_encrypted": _l("The PDF is encrypted. Ask the sender for the original file, which has no password."),
    "document_unsealed": _l(
        "The PDF has no office seal. Scans and enclosures never have one, so use the sealed letter or plan itself."
    ),
    "document_altered": _l("The PDF was changed after it was sealed. Ask the sender for the original file."),
    "document_later_addition": _l(
        "A visible or broken signature was added after the seal. Ask the sender for the file without it."
    ),
    "attachment_swapped": _l("The embedded data was changed after sealing. Ask the sender for the original file."),
    "seal_key_unknown": _l(
        "The seal's certificate is not registered for this sender, so anyone could have made it. Ask an administrator"
        " to contact the sender."
    ),
    "seal_key_awaits_approval": _l(
        "The seal's certificate has not been approved here yet. Ask the second administrator to review the request."
    ),
    "seal_key_expired": _l("The seal's certificate has expired or is not valid yet. Ask the sender for a new file."),
    "seal_key_withdrawn": _l("The seal's certificate has been withdrawn. Ask the sender to seal with a new key."),
    "office_key_refused": _l("The office key cannot be used. Ask the server's operator to replace it."),
    "certificate_refused": _l("This is not a current certificate for signing documents. Ask the office for its file."),
    "certificate_of_another_unit": _l(
        "This certificate names another province or cluster. Check the sender and the file."
    ),
    "certificate_known": _l("This certificate is our own, or is already listed for this sender. Check the list."),
    "certificate_not_found": _l("This certificate is not listed, or has already been withdrawn. Check the list."),
}
