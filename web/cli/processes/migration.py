"""`saanphaen migration preview`: what moving to another process version would do to each running instance."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import asdict
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from saanphaen.engine import Instance, MigrationPlan, MigrationVerdict, ProcessEngine

_VERSION = click.IntRange(1, 2**31 - 1)


@click.group("migration", short_help="Preview the migration of running plans.")
def command() -> None:
    """Preview the migration of running plans to another process version."""


@command.command("preview", short_help="Show the steps that each running plan would gain or lose.")
@click.argument("process")
@click.argument("source", type=_VERSION)
@click.argument("target", type=_VERSION)
@click.option("--go-back", "returns", metavar="STEP", multiple=True, help="Send instances back to this approval.")
@click.option("--skip", "skips", metavar="STEP", multiple=True, help="Skip this approval or removed last step.")
@click.option("--basis", default="", metavar="TEXT", help="The law or rule that allows a protected step to be skipped.")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def preview(
    *,
    process: str,
    source: int,
    target: int,
    returns: tuple[str, ...],
    skips: tuple[str, ...],
    basis: str,
    as_json: bool,
) -> None:
    """Show what migrating from version SOURCE of PROCESS to version TARGET would do to each running instance.

    The command changes nothing. It assumes that running due dates are kept, that new timers start now, and that
    an instance at a removed step goes to the step that the migration page suggests. An instance that would pass an
    approval, or end, needs a choice, which you can try with --go-back and --skip.
    """
    from saanphaen.web.cli.context import open_installation

    with open_installation() as engine:
        choices = dict.fromkeys(skips, "skip") | dict.fromkeys(returns, "go_back")
        plan = engine.plan_migration(process, source, target)
        verdicts = list(_verdicts(engine, plan.edited(approvals=choices, legal_bases=dict.fromkeys(skips, basis))))
    if as_json:
        print_as_json([_verdict_as_json(instance, verdict) for instance, verdict in verdicts])
        return
    if not verdicts:
        print_line(f"Nothing is running on version {source} of {process}.")
    for instance, verdict in verdicts:
        print_line(f"{instance.business_key or instance.id}: {'can' if verdict.moves else 'cannot'} be migrated")
        for obstacle in verdict.obstacles:
            print_line(f"  {obstacle.code}: {obstacle.message}")
        for step, destination in verdict.redirected:
            print_line(f"  redirected: {step} is cancelled, and {destination} starts")
        for step in (*verdict.skipped, *verdict.final_steps):
            print_line(f"  skipped: {step}")
        for change in verdict.changes:
            print_line(f"  {change.outlook}: {change.name} ({'/'.join((*change.calls, change.element_id))})")


def _verdicts(engine: ProcessEngine, plan: MigrationPlan) -> Iterator[tuple[Instance, MigrationVerdict]]:
    with engine.reading() as read:
        for state in ("active", "suspended"):
            after = None
            while page := read.instances.find(definition_id=plan.source, state=state, after=after):
                yield from (
                    (instance, read.migrations.try_with_default_times(plan, instance.id)[1]) for instance in page
                )
                after = page[-1].id


def _verdict_as_json(instance: Instance, verdict: MigrationVerdict) -> dict[str, object]:
    return {
        "instance_id": instance.id,
        "business_key": instance.business_key,
        "moves": verdict.moves,
        "obstacles": [asdict(obstacle) for obstacle in verdict.obstacles],
        "redirected": dict(verdict.redirected),
        "skipped": [*verdict.skipped, *verdict.final_steps],
        "changes": [asdict(change) for change in verdict.changes],
    }
