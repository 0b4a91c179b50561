"""Rewrites the manual's stale reference tables, and the data that `saanphaen validate` reads: `make reference`."""

from __future__ import annotations

import click

from saanphaen.web.release.parts import ROOT
from saanphaen.web.release.reference.pages import generated_blocks, stale_pages
from saanphaen.workflows.install import CONTRACTS, known_work
from saanphaen.workflows.processes.deploy_rules import declarations

if __name__ == "__main__":
    declarations.FILE.write_text(declarations.declarations_text(known_work(), CONTRACTS.values()), "utf-8")
    for path, text in stale_pages(ROOT, generated_blocks()).items():
        path.write_text(text, "utf-8")
        click.echo(f"Updated {path.relative_to(ROOT)}")
