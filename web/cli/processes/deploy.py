"""`saanphaen deploy`: validate and deploy diagrams and forms."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.output import print_line

if TYPE_CHECKING:
    from saanphaen.engine import Deployment
    from saanphaen.workflows.processes.shipped.commands import KeptVersion

_NEXT_STEP: Final[dict[str, str]] = {
    "editing": "They take effect when the draft is proposed and approved.",
    "proposed": "The draft is waiting for approval.",
    "approved": "The draft is approved and takes effect on its date.",
    "deployed": "The draft was approved and later rolled back. To use it, put its version back in force.",
    "discarded": "The draft was discarded. An administrator can restore it on that page.",
}


@click.command("deploy", short_help="Deploy process diagrams and forms.")
@click.argument("files", nargs=-1, type=click.Path(exists=True, path_type=Path))
@click.option("--note", default="", help="The reason for this version, which is stored with it.")
@click.option("--version-tag", help="A name for the version, such as 2570-rev.")
@click.pass_context
def command(ctx: click.Context, *, files: tuple[Path, ...], note: str, version_tag: str | None) -> None:
    """Deploy FILES (BPMN diagrams and their forms, or folders of them) as one bundle.

    The files get the checks of a draft. If they fail, nothing is deployed and the exit status is 1. A change to a step
    that the law requires can only be proposed on the pages. Each problem is printed on one line as
    `file:element: rule: what is wrong · remedy`. Deploying unchanged files does not create a new version.

    Without FILES, the command deploys the processes that ship with Saanphaen. A process that your office has customised
    stays in force. If the shipped process has changed too, the command creates a draft that merges both sets of
    changes, for administrators to approve.
    """
    from saanphaen.engine import DeploymentRejected
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.cli.processes.validation_problems import write_problems
    from saanphaen.workflows.processes.deploy_rules.required_steps import NEED_GROUNDS
    from saanphaen.workflows.processes.shipped.commands import KeptVersion, upgrade_all
    from saanphaen.workflows.simulation.test_runs.scenarios import inherit_scenarios

    with open_installation() as engine:
        if not files:
            if note or version_tag:
                raise click.UsageError("Expected FILES with --note or --version-tag, but there are none.")
            results = upgrade_all(engine, on_draft=inherit_scenarios)
            for result in results:
                if not isinstance(result, KeptVersion):
                    _print_deployment(result, with_warnings=bool(result.new_ids))
            # Customised processes may need action, so they come last.
            for result in results:
                if isinstance(result, KeptVersion):
                    _print_customised(result, read_settings().printed_site_url)
            return
        try:
            _print_deployment(engine.deploy(files, note=note, version_tag=version_tag))
        except DeploymentRejected as rejected:
            write_problems(rejected.problems)
            click.echo(f"Nothing was deployed: {rejected.counted}.", err=True)
            if any(problem.rule in NEED_GROUNDS for problem in rejected.problems):
                upload_url = f"{read_settings().printed_site_url.rstrip('/')}/processes/deploy"
                click.echo(f"If the law has changed, an administrator proposes these files at {upload_url}", err=True)
            ctx.exit(1)


def _print_deployment(deployment: Deployment, *, with_warnings: bool = True) -> None:
    from saanphaen.web.cli.processes.validation_problems import write_problems

    if with_warnings:
        write_problems(deployment.warnings)
    for definition in deployment.definitions:
        is_new = definition.id in deployment.new_ids
        status = "deployed" if is_new else "unchanged, the same bytes are deployed already"
        print_line(f"{definition.key} version {definition.version}: {status}")
    for decision in deployment.decisions:
        is_new = decision.deployed_at == deployment.at
        status = "deployed" if is_new else "unchanged, the same bytes are deployed already"
        print_line(f"decision {decision.key} version {decision.version}: {status}")


def _print_customised(customised: KeptVersion, site_url: str) -> None:
    definition = customised.definition
    print_line("")
    print_line(f"{definition.key} version {definition.version}: kept, the office's customised version stays in force")
    if customised.draft is None:
        print_line("  The shipped process has no new changes.")
        return
    url = f"{site_url.rstrip('/')}/processes/drafts/{customised.draft.id}"
    print_line(f"  The shipped changes are in draft {customised.draft.id}: {url}")
    if customised.conflicts:
        print_line("  Resolve the conflicts that the page lists first.")
    print_line(f"  {_NEXT_STEP[customised.draft.state]}")
