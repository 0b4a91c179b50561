"""Rewrites the manual's stale reference tables: `make reference`."""

from __future__ import annotations

import click

from web.release.parts import ROOT
from web.release.reference.pages import generated_blocks, stale_pages

if __name__ == "__main__":
    for path, text in stale_pages(ROOT, generated_blocks()).items():
        path.write_text(text, "utf-8")
        click.echo(f"Updated {path.relative_to(ROOT)}")
