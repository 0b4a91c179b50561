"""`saanphaen documents key`: create, replace and withdraw the office key.

The installation uses this key to put its digital signature (the office seal) on PDFs.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.output import print_as_json, print_line, print_table

if TYPE_CHECKING:
    from saanphaen.workflows.plans.seals.models import SealCertificate
    from saanphaen.workflows.plans.seals.office_key import OfficeKey
    from saanphaen.workflows.plans.seals.sealing import OfficeSeal

_MAX_FILE_BYTES: Final = 1024**2
_replace_option = click.option("--replace", is_flag=True, help="Delete the present key. Its documents stay valid.")


@click.group("key", short_help="Manage the key that seals signed documents.")
def key() -> None:
    """Manage the office key. A change takes effect without a restart."""


@key.command("create", short_help="Create a key with a self-signed certificate.")
@click.option("--name", default="", help="The name that PDF readers show, up to 64 Latin or 21 Thai letters.")
@_replace_option
def create(*, name: str, replace: bool) -> None:
    """Create an office key with a self-signed certificate that is valid for ten years."""
    from saanphaen.web.organization.accounts.account_log import operator_name

    with _seal_to_change(replace=replace) as seal:
        _print_new_key(seal, seal.create(name.strip(), operator=operator_name()))


@key.command("import", short_help="Use a key with a certification authority's certificate.")
@click.argument("files", nargs=-1, required=True, type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--ask-password", is_flag=True, help="Ask for the password that protects the key.")
@_replace_option
def import_key(*, files: tuple[Path, ...], ask_password: bool, replace: bool) -> None:
    """Use the key, its certificate and its issuers in FILES, in any mix of PEM, DER, PKCS #7 and PKCS #12."""
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.workflows.plans.seals.office_key import OfficeKey

    if any(path.stat().st_size > _MAX_FILE_BYTES for path in files):
        raise click.ClickException("Expected key and certificate files, but one is larger than 1 MB.")
    password = click.prompt("Password", hide_input=True, err=True).encode() if ask_password else None
    bodies = {str(path): path.read_bytes() for path in files}  # The service account may be unable to read them.
    with _seal_to_change(replace=replace) as seal:
        office_key = OfficeKey.from_files(bodies, password)
        seal.install(office_key, operator=operator_name())
        _print_new_key(seal, office_key)


@key.command("list", short_help="List our own and the registered certificates.")
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
def list_certificates(*, as_json: bool) -> None:
    """List our own certificates and those of other offices, with their states."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.plans.seals.register import certificates

    with open_installation() as engine, engine.reading() as read:
        rows = [certificate_facts(row, read.now) for row in certificates(read.session)]
    if as_json:
        print_as_json(rows)
        return
    cells = ((row["unit"] or "own", row["state"], row["valid_until"], row["fingerprint"]) for row in rows)
    print_table("", ("Unit", "State", "Valid until", "Fingerprint"), cells)


@key.command("withdraw", short_help="Stop accepting a stolen key's seals.")
@click.argument("fingerprint")
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
def withdraw(*, fingerprint: str, yes: bool) -> None:
    """Withdraw our own or another office's certificate for all its units. This cannot be undone."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.workflows.plans.seals.register import normalize_fingerprint, withdraw_everywhere

    with open_installation() as engine:
        if not yes:
            click.confirm("Every document with this seal becomes invalid here. Continue?", abort=True, err=True)
        with engine.unit_of_work() as uow:
            withdraw_everywhere(uow, normalize_fingerprint(fingerprint), operator=operator_name())
    print_line("The certificate is withdrawn. Tell the other offices that have registered it.")


def certificate_facts(certificate: SealCertificate, now: dt.datetime) -> dict[str, object]:
    """Return a certificate for JSON output. This installation's own certificate has no unit."""
    names = ("valid_from", "valid_until", "replaced_at", "withdrawn_at")
    dates = {name: getattr(certificate, name) for name in names}
    return {
        "fingerprint": certificate.fingerprint,
        "unit": certificate.unit or None,
        "subject": certificate.subject,
        "state": certificate.state(now),
        **{name: date.isoformat() if date else None for name, date in dates.items()},
    }


@contextmanager
def _seal_to_change(*, replace: bool) -> Iterator[OfficeSeal]:
    """Yield the office seal as the service account. Fail if a key exists and `replace` is not set."""
    from saanphaen.web.cli.context import open_installation, read_settings, switch_to_service_account
    from saanphaen.web.plans.seals.office_seal import office_seal

    settings = read_settings()
    switch_to_service_account(settings)
    with open_installation() as engine:
        if settings.office_key_file.exists() and not replace:
            raise click.ClickException(
                f"The office key {settings.office_key_file} exists. Add --replace to replace it."
            )
        yield office_seal(engine, settings)


def _print_new_key(seal: OfficeSeal, office_key: OfficeKey) -> None:
    from saanphaen.workflows.plans.seals.certificates import subject_name
    from saanphaen.workflows.plans.seals.register import format_fingerprint

    print_line(f"Office key: {seal.key_file}")
    print_line(f"Fingerprint: {format_fingerprint(office_key.fingerprint)}")
    for issuer in office_key.issuers:
        print_line(f"Stored issuer: {subject_name(issuer)}")
    chain = (office_key.certificate, *office_key.issuers)
    if all(entry.subject != office_key.certificate.issuer for entry in chain):
        print_line("The issuer's certificate is missing, so PDF readers may not trust the seal. Import again with it.")
    print_line(
        "Administrators download the certificate at /seals, and send it to the offices that receive your documents."
    )
