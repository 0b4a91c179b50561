"""`saanphaen references`: imports and lists the trees of national and regional goals."""

from __future__ import annotations

from pathlib import Path

import click

from saanphaen.web.cli.importing.choice_options import choice_options_without
from saanphaen.workflows.core.fiscal_years import to_buddhist_year, to_common_year

_MAX_LISTED_CODES = 20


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
@click.option("--dry-run", is_flag=True, help="Print the goals that were read, without saving anything.")
@choice_options_without("record_start", "money_unit", "area", "period", "date_order")
def import_(
    *,
    file: Path,
    tree: str,
    title: str,
    year: int,
    source: str,
    region: str | None,
    dry_run: bool,
    choices: dict[str, str],
) -> None:
    """Import a version of a reference tree.

    The file is a spreadsheet with codes and names, or with one column for each level. It can also be nested JSON, in
    which each node has id and name, and optionally children, kpi and selectable.

    Earlier versions are kept. An imported tree overrides the built-in tree with the same code (strategy, master or
    nesd). If a plan links to a goal that the new version lacks, the plan's content checks report it.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.common import begin_import, read_rows, report_unreadable
    from saanphaen.web.cli.language import use_language
    from saanphaen.web.cli.output import print_line
    from saanphaen.web.core.text.imports.causes import notices
    from saanphaen.workflows.core.places.geography import NATION
    from saanphaen.workflows.imports.models import ImportKind
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file, open_file
    from saanphaen.workflows.imports.readers.interpretation.choices import reads_hidden
    from saanphaen.workflows.plans.references.importing import TreeHeading, check_heading
    from saanphaen.workflows.plans.references.stored_imports import TreeReader, apply_tree, load_tree

    heading = TreeHeading(code=tree, title=title, from_year=to_common_year(year), source=source, area=region or NATION)
    with use_language("en"), report_unreadable(file), open_installation() as engine:
        reader = TreeReader(heading)
        content = load_file(file)
        with engine.reading() as read:
            check_heading(read.session, heading)
            parsed = reader.read_json(file.name, content)
            parsed = parsed or read_rows(
                read.session, reader, open_file(content, with_hidden=reads_hidden(choices)), choices, dry_run=dry_run
            )
        parsed_tree = load_tree(parsed.content)
        for notice in notices(parsed_tree.findings):
            click.echo(notice, err=True)
        if dry_run:
            for node in parsed_tree.nodes:
                parent_note = f"below {node.parent}" if node.parent else ""
                print_line(" · ".join(filter(None, (node.code, node.name, parent_note, node.kpi))))
            print_line("Nothing has been changed.")
            return
        with engine.unit_of_work() as uow:
            stored = begin_import(uow, ImportKind.REFERENCES, "", file, parsed)
            result = apply_tree(uow, stored)
            if result.is_new:
                uow.session.add(stored)
    print_line(f"Imported {result.nodes} nodes." if result.is_new else "This version is there already.")
    if result.dropped:
        print_line(f"Dropped {len(result.dropped)}: {', '.join(result.dropped[:_MAX_LISTED_CODES])}")


@command.command("list")
def list_() -> None:
    """List the built-in and the imported versions of reference trees."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.output import print_line
    from saanphaen.workflows.plans.references.shipped import shipped_trees
    from saanphaen.workflows.plans.references.trees import all_versions

    with open_installation() as engine, engine.reading() as read:
        built_in = [
            (tree.version, f" · built in, until {to_buddhist_year(tree.last_year)}")
            for tree in shipped_trees().values()
        ]
        imported = [(version, "") for version in all_versions(read.session)]
        for version, note in (*built_in, *imported):
            from_year = to_buddhist_year(version.from_year)
            print_line(f"{version.code} · {version.area} · {from_year} · {version.title} · {version.source}{note}")
