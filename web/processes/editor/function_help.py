"""Translated descriptions of the FEEL functions, for the expression editor's help."""

from __future__ import annotations

from typing import TypedDict

from flask_babel import gettext as _

from saanphaen.engine import FEEL_FUNCTIONS


class FunctionParameter(TypedDict):
    """A parameter of a function."""

    name: str


class FunctionHelp(TypedDict):
    """A function's description in the format that the expression editor expects."""

    name: str
    type: str
    params: list[FunctionParameter]
    info: str


def describe_functions() -> list[FunctionHelp]:
    """Return a description of exactly the functions that the engine supports."""
    descriptions = {
        **_list_functions(),
        **_value_functions(),
        **_number_functions(),
        **_text_functions(),
        **_time_functions(),
        **_range_functions(),
    }
    return [
        {
            "name": name,
            "type": "function",
            "params": [{"name": parameter} for parameter in parameters],
            "info": descriptions[name],
        }
        for name, parameters in FEEL_FUNCTIONS.items()
    ]


def _list_functions() -> dict[str, str]:
    return {
        "count": _("How many entries a list has"),
        "min": _("The smallest of several values"),
        "max": _("The largest of several values"),
        "sum": _("The sum of several numbers"),
        "mean": _("The average of several numbers"),
        "product": _("The product of several numbers"),
        "median": _("The median of several numbers"),
        "stddev": _("The standard deviation of several numbers"),
        "mode": _("The most frequent of several numbers"),
        "all": _("Whether all values are true"),
        "any": _("Whether at least one value is true"),
        "duplicate values": _("The values that a list has more than once"),
        "list contains": _("Whether a list has this entry"),
        "sublist": _("A part of a list, from a position on"),
        "append": _("A list with more entries at its end"),
        "concatenate": _("Several lists put together"),
        "insert before": _("A list with a new entry before a position"),
        "remove": _("A list without the entry at a position"),
        "list replace": _("A list with another entry at a position"),
        "reverse": _("A list in reverse order"),
        "index of": _("The positions at which a list has this value"),
        "union": _("Several lists put together, each value once"),
        "distinct values": _("A list with each value once"),
        "flatten": _("A list of lists as one list"),
        "sort": _("A list sorted by a comparison"),
        "partition": _("A list in parts of equal size"),
        "is empty": _("Whether a list has no entry"),
    }


def _value_functions() -> dict[str, str]:
    return {
        "get value": _("The value stored under a name in a group"),
        "get entries": _("The names and values of a group, as a list"),
        "context": _("A group of values, made of names and values"),
        "context put": _("A group of values with one more, or one changed"),
        "context merge": _("Several groups of values put together"),
        "is defined": _("Whether there is such a value"),
        "not": _("The opposite of true or false"),
        "is": _("Whether two values are the same, of the same kind"),
        "get or else": _("A value, or another one where it is missing"),
        "assert": _("A value, if a condition holds; otherwise the step fails"),
        "from json": _("The value parsed from JSON text"),
        "to json": _("A value as JSON text"),
    }


def _number_functions() -> dict[str, str]:
    return {
        "number": _("The number parsed from text"),
        "decimal": _("A number rounded to a given number of places; a half goes to the even digit"),
        "floor": _("A number rounded down"),
        "ceiling": _("A number rounded up"),
        "round up": _("A number rounded away from zero"),
        "round down": _("A number rounded towards zero"),
        "round half up": _("A number rounded; a half goes away from zero"),
        "round half down": _("A number rounded; a half goes towards zero"),
        "abs": _("A number or duration without its sign"),
        "modulo": _("The remainder of a division"),
        "sqrt": _("The square root"),
        "log": _("The natural logarithm"),
        "exp": _("Euler's number to the power of this one"),
        "odd": _("Whether a number is odd"),
        "even": _("Whether a number is even"),
    }


def _text_functions() -> dict[str, str]:
    return {
        "string": _("A value as text"),
        "to base64": _("A text in Base64"),
        "fromAi": _("A value that a language model gave"),
        "matches": _("Whether a text matches this pattern"),
        "replace": _("A text in which a pattern is replaced"),
        "split": _("A text split at a separator, as a list"),
        "extract": _("All matches of a pattern in a text"),
        "substring": _("A part of a text, from a position on"),
        "string length": _("How many characters a text has"),
        "upper case": _("A text in capital letters"),
        "lower case": _("A text in lower case"),
        "substring before": _("The text before a match"),
        "substring after": _("The text after a match"),
        "contains": _("Whether a text contains another"),
        "starts with": _("Whether a text starts with another one"),
        "ends with": _("Whether a text ends with another one"),
        "string join": _("The texts of a list put together"),
        "trim": _("A text without blanks around it"),
        "is blank": _("Whether a text has nothing but blanks"),
    }


def _time_functions() -> dict[str, str]:
    return {
        "date": _("A date, from a text or from year, month and day; the year is of the Christian era"),
        "time": _("A time of day, from a text or from hour, minute and second"),
        "date and time": _("A date with its time of day"),
        "duration": _("A length of time, such as P30D for 30 days"),
        "years and months duration": _("The years and months between two dates"),
        "cycle": _("A repeating interval"),
        "now": _("The date and time at this moment"),
        "today": _("Today's date"),
        "day of year": _("Which day of the year a date is"),
        "day of week": _("The day of the week, by its English name"),
        "month of year": _("The month, by its English name"),
        "week of year": _("Which week of the year a date is in"),
        "last day of month": _("The last day of a date's month"),
        "add working days": _(
            "The date a given number of working days after a date, or before it with a negative number"
        ),
        "working days between": _("How many working days lie between two dates"),
    }


def _range_functions() -> dict[str, str]:
    return {
        "range": _("A span, from a text such as [1..10]"),
        "before": _("Whether one value or span is over before the other starts"),
        "after": _("Whether one value or span starts after the other is over"),
        "meets": _("Whether one span ends where the other starts"),
        "met by": _("Whether one span starts where the other ends"),
        "overlaps": _("Whether two spans have something in common"),
        "overlaps before": _("Whether one span starts earlier and ends within the other"),
        "overlaps after": _("Whether one span starts within the other and ends later"),
        "finishes": _("Whether a value or span ends the other span"),
        "finished by": _("Whether a span ends with this value or span"),
        "includes": _("Whether a span includes this value or span"),
        "during": _("Whether a value or span lies within the other span"),
        "starts": _("Whether a value or span starts the other span"),
        "started by": _("Whether a span starts with this value or span"),
        "coincides": _("Whether two values or spans are the same"),
    }
