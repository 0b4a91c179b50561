"""Runs the `saanphaen` command as `python -m web.cli`, for when its script is not on the PATH."""

from __future__ import annotations

from web.cli import main

main()
