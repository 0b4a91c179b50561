"""`python -m saanphaen.web.cli.prebuild` compiles the templates and indexes the user guide. The Makefile runs it.

If the results in `web/prebuilt` are missing or outdated, each process does the work on first use.
"""

from __future__ import annotations

import secrets
from contextlib import closing

from saanphaen.engine import ProcessEngine
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.core.help.guide import write_index
from saanphaen.web.core.runtime.compiled_templates import compile_templates


def prebuild() -> None:
    """Bring the prebuilt files up to date. This needs no installation, and reads no settings."""
    write_index()
    settings = Settings(database_url="sqlite://", secret_key=secrets.token_urlsafe(48))
    with closing(ProcessEngine.open(settings.database_url)) as engine:
        compile_templates(create_app(settings, engine=engine, people=OrganizationDirectory()).jinja_env)


if __name__ == "__main__":
    prebuild()
