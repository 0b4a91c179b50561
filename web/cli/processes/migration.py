"""`saanphaen migration preview`: what moving to another process version would do to each running instance."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import asdict
from typing import TYPE_CHECKING, NamedTuple

import click

from saanphaen.web.cli.language import use_language
from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from saanphaen.engine import Instance, MigrationPlan, MigrationVerdict, ProcessEngine

_VERSION = click.IntRange(1, 2**31 - 1)


class _Preview(NamedTuple):
    instance: Instance
    verdict: MigrationVerdict
    lost_answers: dict[str, list[str]]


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

    with open_installation() as engine, use_language("en"):
        choices = dict.fromkeys(skips, "skip") | dict.fromkeys(returns, "go_back")
        plan = engine.plan_migration(process, source, target)
        previews = list(_previews(engine, plan.edited(approvals=choices, legal_bases=dict.fromkeys(skips, basis))))
    if as_json:
        print_as_json([_preview_as_json(instance_preview) for instance_preview in previews])
        return
    if not previews:
        print_line(f"Nothing is running on version {source} of {process}.")
    for instance, verdict, lost_answers in previews:
        print_line(f"{instance.business_key or instance.id}: {'can' if verdict.moves else 'cannot'} be migrated")
        for obstacle in verdict.obstacles:
            print_line(f"  {obstacle.code}: {obstacle.message}")
        for step, destination in verdict.redirected:
            print_line(f"  redirected: {step} is cancelled, and {destination} starts")
        for step in (*verdict.skipped, *verdict.final_steps):
            print_line(f"  skipped: {step}")
        for task, labels in lost_answers.items():
            print_line(f"  lost_answers: what was typed in {', '.join(labels)} leaves the task {task}")
        for change in verdict.changes:
            print_line(f"  {change.outlook}: {change.name} ({'/'.join((*change.calls, change.element_id))})")


def _previews(engine: ProcessEngine, plan: MigrationPlan) -> Iterator[_Preview]:
    from saanphaen.web.processes.migrations.lost_answers import lost_answers

    with engine.reading() as read:
        for state in ("active", "suspended"):
            after = None
            while page := read.instances.find(definition_id=plan.source, state=state, after=after):
                for instance in page:
                    _plan, verdict = read.migrations.try_with_default_times(plan, instance.id)
                    yield _Preview(instance, verdict, lost_answers(read, verdict, plan.target))
                after = page[-1].id


def _preview_as_json(instance_preview: _Preview) -> dict[str, object]:
    instance, verdict, lost_answers = instance_preview
    return {
        "instance_id": instance.id,
        "business_key": instance.business_key,
        "moves": verdict.moves,
        "obstacles": [asdict(obstacle) for obstacle in verdict.obstacles],
        "redirected": dict(verdict.redirected),
        "skipped": [*verdict.skipped, *verdict.final_steps],
        "lost_answers": [{"task": task, "fields": labels} for task, labels in lost_answers.items()],
        "changes": [asdict(change) for change in verdict.changes],
    }
