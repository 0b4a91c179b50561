"""`saanphaen accept-loss`: record that uploads are lost for good, so that backups count as good again."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

import click

from saanphaen.web.cli.output import print_line, stage_progress


@click.command("accept-loss", short_help="Accept that missing uploads are lost.")
@click.option("--reason", required=True, help="How the files were lost. It stays in the audit log permanently.")
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
def command(*, reason: str, yes: bool) -> None:
    """Accept the loss of the uploads that are missing or damaged now, so that backups count as good again.

    The command reads every upload. It first brings back each lost file of which a nightly backup or the file store has
    a copy, because those backups will be deleted in turn. It then lists the others by name and plan, and asks.

    A later loss makes backups fail again. If a file is put back or uploaded again, it is used and backed up as before.
    """
    from saanphaen.web.administration.backups.lost_uploads import (
        accept_losses,
        accepted_losses,
        find_lost_uploads,
        recover_from_backups,
    )
    from saanphaen.web.administration.backups.stores import referenced_upload_hashes
    from saanphaen.web.administration.backups.upload_folder import UploadFolder
    from saanphaen.web.administration.backups.upload_names import describe_uploads
    from saanphaen.web.administration.operations.deletion_guard import ensure_own_data_folder
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.organization.accounts.account_log import operator_name

    if not reason.strip():
        raise click.BadParameter("Expected a few words on how the files were lost.", param_hint="--reason")
    settings = read_settings()
    uploads = UploadFolder.of_installation(settings.data_dir)
    with open_installation() as engine:
        ensure_own_data_folder(engine, settings.data_dir)
        with engine.reading() as read:
            referenced = referenced_upload_hashes(read.session.connection())
            accepted = accepted_losses(read.session.connection())
        with stage_progress() as report_progress:
            lost = find_lost_uploads(uploads, referenced, report_progress)
        with engine.reading() as read:
            descriptions = describe_uploads(read.session.connection(), lost)
        if lost and settings.backup_dir is not None:
            recovered = recover_from_backups(uploads, lost, settings.backup_dir)
            _print_files("Brought back from a backup", recovered, descriptions)
            lost -= recovered
        lost -= accepted
        if not lost:
            print_line("There is no loss to accept.")
            return
        _print_files("Lost", lost, descriptions)
        if not yes:
            click.confirm(f"Accept the loss of these {len(lost):,} files?", abort=True)
        with engine.unit_of_work() as uow:
            accept_losses(uow, lost, operator=operator_name(), reason=reason.strip())
    print_line(f"Accepted the loss of {len(lost):,} files. Run `saanphaen backup` to make a good backup.")


def _print_files(label: str, hashes: Iterable[str], descriptions: Mapping[str, str]) -> None:
    for sha256 in sorted(hashes, key=descriptions.__getitem__):
        print_line(f"{label}: {descriptions[sha256]}, sha256 {sha256}")
