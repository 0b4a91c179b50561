"""The root of the checkout and the source files in it."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PACKAGES = ("engine", "workflows", "web")
SOURCES = sorted(
    path for package in PACKAGES for path in (ROOT / package).rglob("*.py") if "node_modules" not in path.parts
)
WEB = ROOT / "web"


def files_with(pattern, suffix):
    paths = (path for path in WEB.rglob(f"*.{suffix}") if "frontend" not in path.parts)
    return [path.relative_to(WEB).as_posix() for path in paths if re.search(pattern, path.read_text("utf-8"))]
