"""`saanphaen audit`: verify the audit log, sign anchors and export them."""

from __future__ import annotations

import os
import re
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.output import print_as_json, print_line, progress

if TYPE_CHECKING:
    from saanphaen.engine import AuditReport


@click.group("audit")
def command() -> None:
    """Verify, sign and export the audit log.

    The audit log consists of hash chains. An anchor is a signed record of the latest hashes. Stored outside the
    database, it proves that the log has not been rewritten.
    """


def _parse_public_keys(ctx: click.Context, param: click.Parameter, values: tuple[str, ...]) -> list[tuple[Path, str]]:
    """Split each `FILE[=SHA256]`. The name of an existing file may itself contain `=`."""
    file_type = click.Path(exists=True, dir_okay=False)
    keys = []
    for value in values:
        name, last_hash = value, ""
        if "=" in value and not os.path.exists(value):  # noqa: PTH110
            name, _, last_hash = value.rpartition("=")
            if not re.fullmatch(r"[0-9a-fA-F]{64}", last_hash):
                raise click.BadParameter(
                    f"Expected a file, or FILE=SHA256 with 64 hexadecimal digits, but got {value}."
                )
        file_type.convert(name, param, ctx)
        keys.append((Path(name), last_hash.lower()))
    return keys


@command.command()
@click.option(
    "--anchors",
    type=click.Path(exists=True, path_type=Path),
    help="A file or folder with anchors that were stored outside the database.",
)
@click.option(
    "--public-key",
    "public_keys",
    metavar="FILE[=SHA256]",
    callback=_parse_public_keys,
    multiple=True,
    help="A public key to check the anchors with, and optionally the hash of its last valid anchor. Repeat it for each"
    " key. Default: those beside the configured key.",
)
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@click.pass_context
def verify(ctx: click.Context, *, anchors: Path | None, public_keys: list[tuple[Path, str]], as_json: bool) -> None:
    """Check that the audit log has not been altered.

    The command recomputes every hash chain and compares it with the anchors (signed records of earlier hashes). For
    each broken chain, it reports the first entry that was changed, removed or moved, and it exits with status 1.

    By default it uses the anchors in the database. Pass external copies with --anchors to also detect a log that was
    completely rewritten, was truncated or has lost whole process instances.

    Like the Audit page, it trusts an earlier key only up to that key's last valid anchor.
    """
    from saanphaen.engine import PublicKey, SigningKey, read_anchors
    from saanphaen.web.administration.audit.anchors.signing_record import SigningRecord, summaries
    from saanphaen.web.administration.audit.anchors.trusted_keys import trusted_keys
    from saanphaen.web.cli.context import open_installation, read_settings

    settings = read_settings()
    named = [(PublicKey.read(path), last_hash) for path, last_hash in public_keys]
    with open_installation() as engine:
        outside = () if anchors is None else read_anchors(anchors)
        trusted = trusted_keys(settings, chain(outside, engine.anchors()), named=named)
        if not named and trusted.current_id is None and settings.audit_key is not None:
            SigningKey.read(settings.audit_key)  # raises the error that says why the key is unusable
        with trusted.series() as series:
            series.add(engine.anchors() if anchors is None else read_anchors(anchors))
            if anchors is not None:
                series.compare(engine.anchors())
            with progress("Verifying") as report_progress:
                report = engine.verify_audit(report_progress, anchors=series)
    if as_json:
        print_as_json(_as_json(report))
    else:
        _print_report(report, signed=bool(trusted.keys))
        for key_id, last in trusted.last_valid.items():
            print_line(f"The earlier key {key_id} is trusted up to anchor {last.sequence}, sha256 {last.hash}.")
        if anchors is not None:
            _print_missing_copies({summary.sequence for summary in summaries(read_anchors(anchors))})
        if series.unknown_key_ids:
            _print_unknown_key_advice(series.unknown_key_ids)
        for key_id in sorted(series.replaced_key_ids):
            _print_replaced_key_advice(key_id, SigningRecord(settings.data_dir).path)
    ctx.exit(0 if report.verified else 1)


@command.command()
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path), required=False)
def keygen(file: Path | None) -> None:
    """Generate the key pair that signs audit anchors.

    The private key is written to FILE (default: SAANPHAEN_AUDIT_KEY), readable only by its owner. Keep it outside the
    database, and store a copy in a safe place. The public key is written to FILE.pub; give it to anyone who verifies
    the audit log. Existing files are never overwritten. If root runs the command, the service account owns both files.
    """
    from saanphaen.engine import SigningKey
    from saanphaen.web.cli.context import read_settings

    path = file or read_settings().audit_key
    if path is None:
        raise click.UsageError("Expected a FILE, or SAANPHAEN_AUDIT_KEY in the environment, but there is neither.")
    public = path.with_name(f"{path.name}.pub")
    if public.exists():
        raise click.ClickException(f"Expected a new file, but {public} already exists.")
    key = SigningKey.create(path)
    public.write_bytes(key.public.pem)
    if os.geteuid() == 0:
        _give_to_service_account(path, public)
    print_line(f"{path}: key {key.id}, for SAANPHAEN_AUDIT_KEY; readable by its owner only.")
    print_line(f"{public}: its public half, for those who verify.")


@command.command()
def anchor() -> None:
    """Sign the current state of the audit log.

    The new anchor covers the hash chains that changed since the last anchor. `saanphaen worker` also does this at
    regular intervals.
    """
    from saanphaen.engine import SigningKey
    from saanphaen.web.administration.audit.anchors.signing_record import SigningRecord
    from saanphaen.web.cli.context import open_installation, read_settings

    settings = read_settings()
    path = settings.audit_key
    if path is None:
        raise click.ClickException("Expected SAANPHAEN_AUDIT_KEY: `saanphaen audit keygen FILE` makes a key.")
    key = SigningKey.read(path)
    record = SigningRecord(settings.data_dir)
    if record.is_replaced(key.id):
        raise click.ClickException(
            f"Expected the current key, but the key {key.id} in {path} was replaced. Set SAANPHAEN_AUDIT_KEY to the"
            " current key, or make a new one with `saanphaen audit keygen FILE`."
        )
    with open_installation() as engine:
        record.begin(engine.anchors(), key.public)
        new_anchors = engine.take_anchors(key)
    record.add(new_anchors)
    for signed in new_anchors:
        new_anchor = signed.anchor
        print_line(
            f"anchor {new_anchor.sequence}: {len(new_anchor.chains)} chains, sha256 {signed.hash}, key {new_anchor.key}"
        )
    if not new_anchors:
        print_line("Nothing to do: no chain has changed since the last anchor.")


@command.command()
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@click.option("--history", is_flag=True, help="Also export the audit entries, for verification without the database.")
def export(*, folder: Path, history: bool) -> None:
    """Export the audit anchors to FOLDER.

    The command writes one file per anchor, the public keys and verification instructions. Existing files are kept.

    With --history it also writes `history.txt` (all audit entries) and `people.csv` (the names of the people in them).
    Both contain personal data.
    """
    from saanphaen.web.administration.audit.anchors.delivery import write_anchor
    from saanphaen.web.administration.audit.anchors.exports import write_guide, write_history
    from saanphaen.web.administration.audit.anchors.trusted_keys import public_keys
    from saanphaen.web.cli.context import open_installation, read_settings

    settings = read_settings()
    with open_installation() as engine:
        count = len([write_anchor(folder, signed) for signed in engine.anchors()])
        folder.mkdir(parents=True, exist_ok=True)
        write_guide(folder, public_keys(settings))
        if history:
            with progress("Writing the history") as report_progress:
                entry_count = write_history(engine, folder / "history.txt", report_progress)
            print_line(f"{folder / 'history.txt'}: {entry_count} lines.")
    print_line(f"{folder}: {count} anchors.")


def _give_to_service_account(*files: Path) -> None:
    """Let the worker read new key files. Without valid settings, the account is unknown and root keeps them."""
    from saanphaen.web.cli.context import read_settings
    from saanphaen.web.core.config.settings import SettingsError
    from saanphaen.web.core.config.settings_file import SettingsFileError
    from saanphaen.web.core.config.system_user import owner_of_first

    try:
        settings = read_settings()
    except (SettingsError, SettingsFileError):
        return
    if account := owner_of_first([settings.data_dir, settings.settings]):
        for file in files:
            os.chown(file, account.pw_uid, account.pw_gid, follow_symlinks=False)


def _as_json(report: AuditReport) -> dict[str, object]:
    return {
        "chains": report.instances,
        "entries": report.entries,
        "erased": report.erased,
        "heads": report.heads,
        "anchors": report.anchors,
        "verified": report.verified,
        "findings": [
            {"instance": finding.instance_id, "line": finding.seq, "reason": finding.reason}
            for finding in report.findings
        ],
        "anchor_findings": [
            {"anchor": finding.sequence, "reason": finding.reason} for finding in report.anchor_findings
        ],
    }


def _print_report(report: AuditReport, *, signed: bool) -> None:
    for problem in report.anchor_findings:
        print_line(f"anchor {problem.sequence}: {problem.reason}")
    for finding in report.findings:
        print_line(f"chain {finding.instance_id}, line {finding.seq}: {finding.reason}")
    if report.erased:
        print_line(f"{report.erased} lines from which something was taken, as later lines of their chains say.")
    if report.anchors:
        signature_note = "" if signed else "; their signatures were not checked, since no key was given"
        verdict = f"{len(report.anchor_findings)} things are wrong" if report.anchor_findings else "every anchor holds"
        print_line(f"{report.anchors} anchors: {verdict}{signature_note}.")
    verdict = "every chain holds" if not report.findings else f"{len(report.findings)} chains do not hold"
    print_line(f"{report.entries} lines in {report.instances} chains: {verdict}.")


def _print_replaced_key_advice(key_id: str, record: Path) -> None:
    print_line(
        f"The key {key_id} signed anchors that this installation cannot confirm, so it may have been stolen. If copies"
        " outside the database show that they are yours, take the SHA-256 of the last one from there and repeat the"
        " command with `--public-key OLD.pub=SHA256 --public-key CURRENT.pub`. To make this permanent, also for the"
        f' Audit page, add the line `{key_id} SHA256` to {record}. See "If your own anchors are rejected" in'
        " docs/audit.md."
    )


def _print_missing_copies(sequences: set[int]) -> None:
    """Say if the copies begin late. They are still valid, because auditors may have been given only some."""
    if (first := min(sequences, default=1)) > 1:
        print_line(f"The copies begin with anchor {first}, so the earlier anchors were not compared with any copy.")


def _print_unknown_key_advice(key_ids: set[str]) -> None:
    print_line(f"Some anchors name keys that were not given: {', '.join(sorted(key_ids))}.")
    print_line(
        "If the signing key was replaced, repeat the command with --public-key for each earlier key and for the"
        " current one: `--public-key OLD.pub --public-key CURRENT.pub`. Name only keys that you know to be yours."
    )
