"""Runs the growth benchmark: `python -m tests.benchmarks.growth --help`."""

import gc
import importlib
import pkgutil
import time
from contextlib import ExitStack
from pathlib import Path

import click

from saanphaen.web.cli import GC_THRESHOLD
from saanphaen.web.cli.exit_process import unwind_when_terminated
from tests.benchmarks.growth import scenarios
from tests.benchmarks.growth.installations import Demos
from tests.benchmarks.growth.meter import Meter
from tests.benchmarks.growth.report import HEADINGS, Growth
from tests.benchmarks.growth.trial import Trial

_STORES = ("sqlite", "postgresql")


@click.command()
@click.argument("names", metavar="[NAME]...", nargs=-1)
@click.option("--store", "stores", type=click.Choice(_STORES), multiple=True, help="Use only this kind of database.")
@click.option("--seed", default=1, help="Choose other invented inputs.")
@click.option("--limits", is_flag=True, help="Run each scenario at its documented limits too.")
@click.option("--cpu", is_flag=True, help="Measure this process's CPU time, which suits a busy machine.")
@click.option("--quick", is_flag=True, help="Only check that the scenarios work, at the usual size.")
@click.option("--profile", metavar="TEXT", help="Only profile the actions with this text, at ten times the usual size.")
@click.option("--demo", type=click.Path(exists=True, path_type=Path), help="Copy this stopped demo's data folder.")
def command(*, names, stores, seed, limits, cpu, quick, profile, demo):
    """Run the scenarios whose module or function contains one of the names, or all. A missed target exits with 1."""
    chosen = [scenario for name, scenario in _scenarios() if not names or any(part in name for part in names)]
    if not chosen:
        raise click.BadParameter(f"Expected a part of: {', '.join(name for name, _ in _scenarios())}")
    has_missed = False
    with unwind_when_terminated(), ExitStack() as stack:
        demos = Demos(stack, demo)
        meter = stack.enter_context(Meter(time.process_time if cpu else time.perf_counter).installed())

        def run(scenario, store, scale):
            with demos.copy(store) as installation:
                trial = Trial(installation, meter, scale=scale, seed=seed, profiled=profile)
                scenario(trial)
                return trial.costs

        _print_row(HEADINGS)
        _print_row(["---"] * len(HEADINGS))
        for scenario in chosen:
            for store in stores or _STORES:
                if profile or quick:
                    run(scenario, store, 10 if profile else 1)
                    continue
                run(scenario, store, 1)  # Imports and compilation would make the usual size look slow.
                sizes = [run(scenario, store, scale) for scale in ((1, 10, None) if limits else (1, 10))]
                for key in sizes[0]:
                    growth = Growth(*key, store, *(costs[key] for costs in sizes))
                    has_missed |= bool(growth.misses)
                    _print_row(growth.cells())
    raise SystemExit(int(has_missed))


def _scenarios():
    """Yield each scenario with its name, such as "plans.project_list"."""
    for module in pkgutil.iter_modules(scenarios.__path__):
        for name, function in vars(importlib.import_module(f"{scenarios.__name__}.{module.name}")).items():
            if name.startswith("grow_"):
                yield f"{module.name}.{name.removeprefix('grow_')}", function


def _print_row(cells):
    click.echo(f"| {' | '.join(cells)} |")


if __name__ == "__main__":
    gc.set_threshold(GC_THRESHOLD)
    command(prog_name="python -m tests.benchmarks.growth")
