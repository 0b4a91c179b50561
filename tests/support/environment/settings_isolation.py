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
from saanphaen.web.core.runtime.undefined_values import STRICT_TEMPLATES_VARIABLE


def environment_for_downloads():
    """Return the environment with the machine's proxy, which pip and npm may need."""
    return os.environ | {name: value for name in PROXY_VARIABLES if (value := os.environ.get(f"TESTS_{name}"))}


def hide_machine_settings() -> None:
    """Hide the machine's settings file and proxy from this process and its children, and make their templates strict."""
    os.environ[STRICT_TEMPLATES_VARIABLE] = "1"
    settings_file.MACHINE = Path("/nowhere/saanphaen/environment")  # type: ignore[misc]
    nginx.FOLDER = Path("/nowhere/nginx")  # type: ignore[misc]
    for name in PROXY_VARIABLES & os.environ.keys():
        os.environ[f"TESTS_{name}"] = os.environ.pop(name)
    start = subprocess.Popen.__init__

    @wraps(start)
    def start_without(self: Any, *arguments: Any, env: Any = None, **options: Any) -> None:
        environment = os.environ if env is None else env
        defaults = {settings_file.SETTINGS_FILE_VARIABLE: "", STRICT_TEMPLATES_VARIABLE: "1"}
        start(self, *arguments, env={**defaults, **environment}, **options)

    subprocess.Popen.__init__ = start_without  # type: ignore[method-assign]
