"""An empty machine to install the product on, and the setting of the unit that it serves."""

from __future__ import annotations

from pathlib import Path

from click.testing import CliRunner, Result

from saanphaen.engine import SYSTEM, Actor, open_database
from saanphaen.web.cli import cli
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit

ADMINISTRATOR = ("--admin-name", "นายสมชาย  ใจดี (สมมติ)", "--admin-email", "Somchai@example.go.th")


class Machine:
    """An empty machine on which nothing of Saanphaen is, and its command."""

    def __init__(self, folder: Path, url: str) -> None:
        self.settings = folder / "etc" / "environment"
        self.data = folder / "ข้อมูล แผน"
        self.url = url

    def __call__(self, *arguments: str, answers: str = "") -> Result:
        found = CliRunner().invoke(cli, ["--settings", str(self.settings), *arguments], input=answers)
        assert "Traceback" not in found.output, found.output
        return found

    def begin(self, *more: str) -> Result:
        places = ("--database", self.url, "--data-dir", str(self.data))
        return self("init", "--yes", "--language", "en", *places, *ADMINISTRATOR, *more)

    def count(self) -> dict[str, int]:
        from saanphaen.web.administration.backups.stores import count_rows_by_table

        database = open_database(self.url)
        with database.connect() as connection:
            found = count_rows_by_table(connection)
        database.dispose()
        return {name: rows for name, rows in found.items() if name != "web_one_time_link"}


def set_scope(product, unit):
    product.clock.advance(seconds=1)
    with product.engine.unit_of_work() as uow:
        set_served_unit(uow.session, unit, actor=Actor(SYSTEM.id, "somchai"), now=uow.now)
