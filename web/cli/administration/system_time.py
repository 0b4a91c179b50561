"""`saanphaen time`: check the system clock, and confirm it after a jump."""

from __future__ import annotations

import datetime as dt

import click

from saanphaen.web.cli.day_options import DateParamType
from saanphaen.web.cli.output import print_line


@click.group("time")
def command() -> None:
    """Check or confirm the server's time.

    After the clock goes back by more than a day or forward by more than 31 days, Saanphaen deletes no expired data and
    no old backups until you confirm the time.
    """


@command.command()
def check() -> None:
    """Exit with status 1 while deleting is paused.

    Run it before a script of your own that deletes backups by their age.
    """
    from saanphaen.web.administration.operations.deletion_guard import ensure_may_delete
    from saanphaen.web.cli.context import open_installation, read_settings

    settings = read_settings()
    with open_installation() as engine:
        ensure_may_delete(engine, settings.data_dir, is_demo=settings.demo)
    print_line("The clock has not jumped, and deleting is not paused.")


@command.command()
@click.option(
    "--today",
    type=DateParamType(),
    prompt="Today's date, from your phone or a calendar (YYYY-MM-DD)",
    help="Today's date, from another source than this machine. Default: ask for it.",
)
def confirm(today: dt.date) -> None:
    """Confirm that the clock is right, and resume deleting.

    The command refuses if the clock shows another date than you state. Auditors can see each confirmation and the name
    of the operator who made it.
    """
    from saanphaen.web.administration.operations.clock_jumps import confirm_time
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.account_log import operator_name

    with open_installation() as engine, engine.unit_of_work() as uow:
        jump = confirm_time(uow, today, operator=operator_name())
    if jump is None:
        print_line("Nothing to do: the clock has not jumped.")
    else:
        print_line("The time is confirmed. The worker and the next nightly backup delete what has expired.")
