"""`python -m web.cli.prebuild` compiles the templates and indexes the user guide. The Makefile runs it.

If the results in `web/prebuilt` are missing or outdated, each process does the work on first use.
"""

from __future__ import annotations

import secrets
from contextlib import closing

from engine import ProcessEngine
from web import create_app
from web.core.config.settings import Settings
from web.core.display.people_directory import OrganizationDirectory
from web.core.help.guide import write_index
from web.core.runtime.compiled_templates import compile_templates


def prebuild() -> None:
    """Bring the prebuilt files up to date. This needs no installation, and reads no settings."""
    write_index()
    settings = Settings(database_url="sqlite://", secret_key=secrets.token_urlsafe(48))
    with closing(ProcessEngine.open(settings.database_url, engine_only=True)) as engine:
        compile_templates(create_app(settings, engine=engine, people=OrganizationDirectory()).jinja_env)


if __name__ == "__main__":
    prebuild()
