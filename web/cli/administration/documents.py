"""`saanphaen documents`: verify a sealed PDF, and manage the office key.

The office seal is the installation's digital signature on a PDF, made with the office key. It carries a statement of
who signed or issued the document, and in which position (`capacity`).
"""

from __future__ import annotations

import datetime as dt
from pathlib import Path
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.administration.office_key import certificate_facts, key
from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from saanphaen.workflows.plans.seals.errors import SealRefused
    from saanphaen.workflows.plans.seals.verification import SealedDocument

_LATER_CHANGE_LABELS: Final = {
    "none": "none",
    "validation_data": "timestamps, certificates or revocation data",
    "signature": "another signature, whose signer was not checked",
    "broken_signature": "a signature that is damaged or does not cover the whole file",
    "visible_signature": "a visible signature, which can hide text",
    "appearance": "a picture on the seal or an action on a signature",
    "attachment": "a changed attachment",
}


@click.group("documents", short_help="Verify sealed PDFs and manage the office key.", commands=[key])
def command() -> None:
    """Verify the office seal on a PDF, and manage the key that makes it."""


@command.command("verify", short_help="Check the office seal on a PDF.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@click.option(
    "--sealed-copy",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Write the document as it was frozen, without later additions, to this new file.",
)
def verify(*, file: Path, as_json: bool, sealed_copy: Path | None) -> None:
    """Check FILE against our own and the registered certificates, without contacting any other service.

    The exit status is 1 unless the file is intact and sealed with one of them.
    """
    from saanphaen.web.cli.context import read_installation
    from saanphaen.workflows.plans.seals.verification import MAX_PDF_BYTES, check_file

    with file.open("rb") as stream:
        pdf = stream.read(MAX_PDF_BYTES + 1)
    with read_installation() as read:
        document, refusal = check_file(read.session, pdf, read.now)
        if as_json:
            print_as_json(_report(document, refusal, read.now))
        else:
            _describe(document, refusal)
    if document is not None and sealed_copy is not None:
        with sealed_copy.open("xb") as copy:
            copy.write(document.sealed_bytes)
    if refusal is not None:
        raise click.exceptions.Exit(1)


def _report(document: SealedDocument | None, refusal: SealRefused | None, now: dt.datetime) -> dict[str, object]:
    statement = document.statement if document else None
    signed = statement if statement and statement.is_signed else None
    issued = None if signed else statement
    statement_fields = ("capacity", "unit", "title", "edition", "edition_hash")
    return {
        "valid": refusal is None,
        "code": refusal.code if refusal else None,
        "message": refusal.message if refusal else None,
        "signer": signed.signer if signed else None,
        "issuer": issued.signer if issued else None,
        **{name: getattr(statement, name, None) for name in statement_fields},
        "signed_at": signed.signed_at.isoformat() if signed else None,
        "issued_at": issued.signed_at.isoformat() if issued else None,
        "sealed_at": document.sealed_at.isoformat() if document else None,
        "attachment": document.data.name if document and document.data else None,
        "later_changes": document.later_changes if document else None,
        "key": certificate_facts(document.certificate, now) if document else None,
    }


def _describe(document: SealedDocument | None, refusal: SealRefused | None) -> None:
    print_line(f"Not valid ({refusal.code}). {refusal.message}" if refusal else "The office seal is valid.")
    if document is None:
        return
    statement = document.statement
    certificate = document.certificate
    edition = f", edition {statement.edition}" if statement.edition else ""
    print_line(f"Document: {statement.title} ({statement.unit}){edition}")
    label = "Signed by" if statement.is_signed else "Issued without a signature by"
    print_line(f"{label}: {statement.signer}, {statement.capacity}, at {statement.signed_at:%Y-%m-%d %H:%M} UTC")
    print_line(
        f"Key: {document.key_state}, valid from {certificate.valid_from.date()} to {certificate.valid_until.date()}"
    )
    print_line(f"Fingerprint: {certificate.fingerprint}")
    additions = _LATER_CHANGE_LABELS.get(document.later_changes, "other changes")
    print_line(f"Later additions, which the seal does not cover: {additions}")
