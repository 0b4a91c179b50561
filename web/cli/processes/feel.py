"""`saanphaen feel`: evaluate a FEEL expression."""

from __future__ import annotations

import datetime as dt
import re
from typing import TYPE_CHECKING, Any, Final

import click
from typing_extensions import override

from saanphaen.web.cli.processes.feel_values import (
    print_value,
    read_moment,
    read_variables,
    warn,
    working_day_functions,
)

if TYPE_CHECKING:
    from saanphaen.engine import FeelError

_OPTION: Final = re.compile(r"-h|--[a-z].*", re.DOTALL)


class _ExpressionCommand(click.Command):
    """A command that accepts an expression with a leading minus, which click would otherwise read as an option."""

    @override
    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        options_with_value = {
            name for parameter in self.params if parameter.name in ("variables", "now") for name in parameter.opts
        }
        for index, argument in enumerate(args):
            if argument == "--":
                break
            is_value = index > 0 and args[index - 1] in options_with_value
            if argument.startswith("-") and not is_value and not _OPTION.fullmatch(argument):
                return super().parse_args(ctx, [*args[:index], *args[index + 1 :], "--", argument])
        return super().parse_args(ctx, args)


@click.command("feel", cls=_ExpressionCommand, short_help="Evaluate a FEEL expression.")
@click.argument("expression")
@click.option(
    "--context",
    "variables",
    callback=read_variables,
    help="A file with the variables as a JSON object, or `-` for standard input.",
)
@click.option(
    "--now", callback=read_moment, help="The value of now(), in ISO 8601 with a UTC offset. Default: the current time."
)
@click.option("--json", "as_json_", is_flag=True, help="Print a JSON object with value, unknown and error.")
@click.pass_context
def command(
    ctx: click.Context, *, expression: str, variables: dict[str, Any], now: dt.datetime, as_json_: bool
) -> None:
    """Evaluate EXPRESSION and print its value as JSON.

    EXPRESSION is written in FEEL, the expression language of process diagrams; a leading `=` is optional. Dates, times
    and durations are printed as ISO 8601 strings, and ranges in FEEL notation. Unknown names evaluate to null and are
    reported on standard error. The exit status is 1 if the expression is invalid or exceeds a limit.
    """
    from saanphaen.engine import FeelError, as_json, compile_expression
    from saanphaen.workflows.core.calendar import BANGKOK

    text = expression.strip().removeprefix("=")
    try:
        compiled = compile_expression(text)
        unknown = sorted(compiled.names - variables.keys())
        with working_day_functions() as functions:
            value = as_json(compiled.evaluate(variables, now=now, zone=BANGKOK, functions=functions))
    except FeelError as error:
        _exit_with_error(ctx, text, error, as_json_=as_json_)
        return
    if as_json_:
        print_value({"value": value, "unknown": unknown, "error": None})
        return
    for name in unknown:
        warn(f"{name}: neither in the context nor in the language, so it is null")
    print_value(value)


def _exit_with_error(ctx: click.Context, text: str, error: FeelError, *, as_json_: bool) -> None:
    position = getattr(error, "position", None)
    if as_json_:
        print_value({"value": None, "unknown": [], "error": {"message": error.message, "position": position}})
    else:
        warn(f"Expected an expression that can be evaluated, but {text!r}: {error}")
    ctx.exit(1)
