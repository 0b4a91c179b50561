"""`saanphaen` on one database, called as from a shell."""

from __future__ import annotations

from pathlib import Path

from click.testing import CliRunner, Result

from saanphaen.web.cli import cli


class Command:
    """Runs commands on one database."""

    def __init__(self, url: str, folder: Path) -> None:
        self.url = url
        self.environment = {"SAANPHAEN_DATABASE_URL": url, "SAANPHAEN_DATA_DIR": str(folder)}

    def __call__(self, *arguments: str, **options: str) -> Result:
        result = CliRunner(env=self.environment).invoke(cli, list(arguments), **options)
        assert "Traceback" not in result.output, result.output
        return result
