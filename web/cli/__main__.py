"""Runs the `saanphaen` command as `python -m saanphaen.web.cli`, for when its script is not on the PATH."""

from __future__ import annotations

from saanphaen.web.cli import main

main()
