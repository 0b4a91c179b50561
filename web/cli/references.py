"""`saanphaen references`: the trees of codes above all plans: take one in, list them."""

from __future__ import annotations

from pathlib import Path

import click

_MOST_NAMED = 20


@click.group("references")
def command() -> None:
    """Manage the higher-level goals that plans link to.

    A reference tree is a versioned hierarchy of goals, such as regional targets, the national plan or master plans.
    """


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--tree", required=True, metavar="CODE", help="The code shared by all versions of the tree, such as region or nesd."
)
@click.option("--title", required=True, help="The title shown to plan authors.")
@click.option(
    "--from",
    "year",
    required=True,
    type=click.IntRange(2500, 2699),
    help="The first fiscal year in which it applies, in the Buddhist era.",
)
@click.option("--source", required=True, help="The resolution or URL that the tree comes from.")
@click.option("--region", metavar="CODE", help="The region it applies to, such as NORTH. Default: the whole nation.")
def import_(*, file: Path, tree: str, title: str, year: int, source: str, region: str | None) -> None:
    """Import a version of a reference tree.

    The file is nested JSON. Each node has id and name, and optionally children, kpi and selectable.

    Earlier versions are kept. An imported tree overrides the built-in tree with the same code (strategy, master or
    nesd). If a plan links to a goal that the new version lacks, the plan's content checks report it.
    """
    from web.cli.context import opened
    from web.cli.output import say
    from workflows.organization.geography import NATION
    from workflows.references.importing import LARGEST, Heading, import_tree, read_nodes
    from workflows.thai import BUDDHIST_ERA

    with file.open("rb") as given:
        nodes = read_nodes(given.read(LARGEST + 1))
    heading = Heading(code=tree, title=title, from_year=year - BUDDHIST_ERA, source=source, area=region or NATION)
    with opened() as engine, engine.unit_of_work() as uow:
        done = import_tree(uow.session, heading, nodes, now=uow.now)
    say(f"Imported {done.nodes} nodes." if done.is_new else "This version is there already.")
    if done.dropped:
        say(f"Dropped {len(done.dropped)}: {', '.join(done.dropped[:_MOST_NAMED])}")


@command.command("list")
def list_() -> None:
    """List the imported versions of reference trees."""
    from web.cli.context import opened
    from web.cli.output import say
    from workflows.references.trees import all_versions
    from workflows.thai import BUDDHIST_ERA

    with opened() as engine, engine.reading() as read:
        versions = all_versions(read.session)
        lines = [
            f"{one.code} · {one.area} · {one.from_year + BUDDHIST_ERA} · {one.title} · {one.source}" for one in versions
        ]
    say("\n".join(lines) or "No tree was imported yet.")
