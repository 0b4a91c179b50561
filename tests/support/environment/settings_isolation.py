"""Isolates the tests from the settings of any installation on this machine."""

from __future__ import annotations

import os
import subprocess
from functools import wraps
from pathlib import Path
from typing import Any

from saanphaen.web.cli.doctor import nginx
from saanphaen.web.core.config import settings_file
from saanphaen.web.core.outbound.proxies import PROXY_VARIABLES


def environment_for_downloads():
    """Return the environment with the machine's proxy, which pip and npm may need."""
    return os.environ | {name: value for name in PROXY_VARIABLES if (value := os.environ.get(f"TESTS_{name}"))}


def hide_machine_settings() -> None:
    """Hide the machine's settings file and proxy from this process and its children."""
    settings_file.MACHINE = Path("/nowhere/saanphaen/environment")  # type: ignore[misc]
    nginx.FOLDER = Path("/nowhere/nginx")  # type: ignore[misc]
    for name in PROXY_VARIABLES & os.environ.keys():
        os.environ[f"TESTS_{name}"] = os.environ.pop(name)
    start = subprocess.Popen.__init__

    @wraps(start)
    def start_without(self: Any, *arguments: Any, env: Any = None, **options: Any) -> None:
        environment = os.environ if env is None else env
        start(self, *arguments, env={settings_file.SETTINGS_FILE_VARIABLE: "", **environment}, **options)

    subprocess.Popen.__init__ = start_without  # type: ignore[method-assign]
