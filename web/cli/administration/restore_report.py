"""Finishes a restore for `saanphaen restore` and `saanphaen db upgrade`, and tells the operator what is left."""

from __future__ import annotations

from contextlib import closing
from typing import Final

from saanphaen.engine import ProcessEngine
from saanphaen.web.administration.backups.data_folder import connect, identity_at
from saanphaen.web.administration.restores.finish import finish_restore
from saanphaen.web.administration.restores.report import RestoreReport
from saanphaen.web.administration.restores.unfinished import unfinished_restores
from saanphaen.web.cli.doctor.data_folder import describe_mismatch
from saanphaen.web.cli.output import print_line
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.install import is_prepared, open_engine

_NEVER_CARRIED: Final = (
    "Accounts, tokens, positions and links that were created after the backup are gone. Create them again.",
    "Offices that were closed are open again, and requests for approval that were answered or withdrawn wait again.",
    "Deleted files, photographs and survey replies are back. Emails that were queued are sent again.",
)
_EXCHANGE_AGAIN: Final = (
    "Tell each partner of the restore. Import its latest file again, send it a new file, and import its reply. Until"
    " you import a file from it, no shared project counts as settled. A cluster must also repeat its lost answers."
)
_UNKNOWN: Final = (
    "Revoke the service accounts that were revoked: `saanphaen service-accounts revoke`.",
    "Close the accounts that were closed, and record departures and ended positions again: `saanphaen users disable`.",
    "Turn on again the rules of two-person approval that were turned on.",
    "Ask people to repeat changes to passwords, email addresses, second factors and linked work accounts.",
    "Calendar feeds, invitation and survey links and seal certificates are valid as they were. Revoke them again.",
    "Repeat every anonymisation (`saanphaen privacy anonymise`) and every withdrawal of an opinion.",
    "Take off the public site again: opinions, phrases in answers, files, statistics, progress, partnerships, photos.",
)


def finish_and_report(database_url: str, settings: Settings) -> None:
    """Finish an unfinished restore in a database that has this version's schema."""
    with connect(database_url) as connection:
        if not unfinished_restores(connection):
            return
    with closing(ProcessEngine.open(database_url)) as engine:
        has_planning_data = is_prepared(engine)
    with closing(open_engine(database_url) if has_planning_data else ProcessEngine.open(database_url)) as engine:
        report = finish_restore(engine, keep_sessions=settings.keep_sessions)
    _print_report(report)
    if not report.has_own_folder:
        print_line(str(describe_mismatch(identity_at(database_url), settings)))


def describe_access(service_accounts: list[str], links: int) -> str:
    """Return a phrase for some service accounts and password links."""
    names = f" ({', '.join(service_accounts)})" if service_accounts else ""
    return f"{len(service_accounts):,} service tokens{names} and {links:,} password links"


def _print_report(report: RestoreReport) -> None:
    if report.carried:
        print_line("Carried over from the replaced database:")
        for kind, count in report.carried.items():
            print_line(f"  {kind}: {count:,}")
    if not report.is_complete:
        print_line("No database of this installation shows everything that was revoked or erased after the backup.")
    if not report.is_planned_move:
        print_line("Everybody is signed out. Before you start the services, check what was done after the backup:")
        for check in _checks(report):
            print_line(f"  - {check}")
    if report.exchanges:
        print_line("Then exchange files with the offices that have their own servers, under Send and import files:")
        for plan_key, partners in report.exchanges.items():
            print_line(f"  - {plan_key} with {', '.join(partners)}")
        print_line(_EXCHANGE_AGAIN)
    if report.suspended_accounts or report.suspended_links:
        print_line(
            f"Suspended: {describe_access(report.suspended_accounts, report.suspended_links)}. After these checks,"
            " `saanphaen restore --resume-access` lets them work again."
        )
    if report.lacks_administrator:
        print_line("No administrator can sign in any more. Appoint one with `saanphaen users make-administrator`.")


def _checks(report: RestoreReport) -> list[str]:
    spellings = [
        f"The anonymisation of {description} was repeated as far as the two databases show its names. Repeat it with"
        " `saanphaen privacy anonymise --named` for any spelling that is not in the staff register."
        for description in report.anonymisations
    ]
    return [*(() if report.is_complete else _UNKNOWN), *spellings, *_NEVER_CARRIED]
