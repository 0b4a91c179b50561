"""What a version's manual offers to programs: the engine, imports, commands, routes, the HTTP APIs and settings.

The last release's are recorded in `PROMISES`, and `test_promises.py` compares the present code with them.
"""

from __future__ import annotations

import enum
import inspect
import pkgutil
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from pathlib import Path
from typing import Any

import click

from saanphaen import engine
from saanphaen.web import create_app
from saanphaen.web.cli import cli
from saanphaen.web.core.config.settings import PREFIX, Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.release.reference.engine_api import shown_names
from saanphaen.web.release.reference.members import public_members
from saanphaen.workflows.install import open_engine
from tests.upgrades.documented_imports import documented_imports
from tests.upgrades.http_apis import broken_operations, operations

INTERFACE = Path(__file__).resolve().parents[1] / "fixtures" / "interface"
PROMISES = INTERFACE / "promises.json"
Told = dict[str, Any]
# The routes for programs, outside the HTTP APIs: /healthz, /metrics, /line/events and files such as /p/data/7.csv.
_FOR_PROGRAMS = re.compile(r"/healthz|/metrics|/line/events|/p/.*\.(csv|json|rdf)")
_ANY = ("**", "*…")
_MARKS = {
    inspect.Parameter.KEYWORD_ONLY: "*",
    inspect.Parameter.VAR_KEYWORD: "**",
    inspect.Parameter.VAR_POSITIONAL: "*…",
}
_OBJECT = re.compile(r" at 0x[0-9a-f]+")


def offered() -> dict[str, Told]:
    """Return everything that the present version offers."""
    opened = open_engine("sqlite://", migrate=True)
    try:
        return {
            "engine": _names(opened),
            "imports": imported(documented_imports()),
            "api": operations(),
            "commands": dict(_commands()),
            "routes": _routes(opened),
            "settings": _settings(),
        }
    finally:
        opened.close()


def promised() -> dict[str, Told]:
    """Return what the present version offers, without the engine's names and members that its reference leaves out."""
    present = offered()
    described = {}
    for shown in (shown for page in shown_names().values() for shown in page):
        name = shown.name.replace("uow.", "UnitOfWork.")
        described[name] = told = present["engine"][name]
        if "calls" in told:
            told["calls"] = {call: parameters for call, parameters in told["calls"].items() if call in shown.members}
            hidden = public_members(shown.value).keys() - shown.members.keys()
            told["has"] = [member for member in told["has"] if member not in hidden]
            if hidden:  # A program does not create such a class, or does so only with the members that it is shown.
                told["made"] = None
    return present | {"engine": described}


def imported(names: Iterable[str]) -> Told:
    """Describe the modules, classes and functions with these dotted names, and leave out those that do not exist."""
    found = {}
    for name in names:
        try:
            found[name] = _told(pkgutil.resolve_name(name))
        except (ImportError, AttributeError):
            continue
    return found


def _names(opened: engine.ProcessEngine) -> Told:
    names = {name: _told(getattr(engine, name)) for name in engine.__all__}
    names |= {f"events.{name}": _told(kind) for name, kind in inspect.getmembers(engine.events, inspect.isclass)}
    with opened.unit_of_work() as uow:  # whose services are classes of their own
        held = {name: type(getattr(uow, name)) for name in vars(type(uow)) if not name.startswith("_")}
    kinds = {name: kind for name, kind in held.items() if kind.__module__.startswith("saanphaen.engine.")}
    return names | {f"UnitOfWork.{name}": _told(kind) for name, kind in kinds.items()}


def _told(thing: Any) -> Told:
    if inspect.isclass(thing) and issubclass(thing, enum.Enum):
        return {"members": {member.name: _value(member.value) for member in thing}}
    if inspect.isclass(thing):
        public = {name: getattr(thing, name, None) for name in sorted(_public(thing))}
        routines = {name: found for name, found in public.items() if inspect.isroutine(found)}
        calls = {name: _parameters(found) for name, found in routines.items() if callable(found)}  # no lazy property
        return {"made": _parameters(thing), "calls": calls, "has": sorted(public.keys() - calls.keys())}
    if callable(thing) and not hasattr(thing, "__args__"):
        return {"called": _parameters(thing)}
    if isinstance(thing, (Mapping, AbstractSet)):
        return {"holds": sorted(map(str, thing))}
    return {"value": thing} if isinstance(thing, str) else {}


def _public(kind: type) -> Iterator[str]:
    for owner in kind.__mro__:
        if owner.__module__.startswith("saanphaen."):
            named = {*vars(owner), *inspect.get_annotations(owner)}
            yield from (name for name in named if not name.startswith("_"))


def _parameters(thing: Callable[..., Any]) -> list[str] | None:
    """Tell each parameter as it is written: `name`, `name=default`, behind `*` those that are given by name only."""
    try:
        signature = inspect.signature(thing)
    except ValueError:  # made by Python itself
        return None
    return [
        f"{_MARKS.get(each.kind, '')}{each.name}"
        + ("" if each.default is inspect.Parameter.empty else f"={_value(each.default)}")
        for each in signature.parameters.values()
        if each.name != "self"
    ]


def _commands(group: click.Command = cli, path: str = "saanphaen") -> Iterator[tuple[str, Told]]:
    context = click.Context(group)
    yield (
        path,
        {
            "options": {
                flag: _takes(one) for one in group.params for flag in (*one.opts, *one.secondary_opts) if _is_flag(one)
            },
            "arguments": [_takes(one) for one in group.params if not _is_flag(one)],
        },
    )
    if isinstance(group, click.Group):
        for name in group.list_commands(context):
            found = group.get_command(context, name)
            assert found is not None
            yield from _commands(found, f"{path} {name}")


def _is_flag(parameter: click.Parameter) -> bool:
    return isinstance(parameter, click.Option)


def _takes(parameter: click.Parameter) -> Told:
    return {
        "value": not getattr(parameter, "is_flag", False),
        "several": parameter.multiple or parameter.nargs != 1,
        "required": parameter.required,
        "choices": sorted(getattr(parameter.type, "choices", ())),
    }


def _routes(opened: engine.ProcessEngine) -> Told:
    settings = Settings(database_url="sqlite://", secret_key="k" * 40)
    found: Told = {}
    for rule in create_app(settings, engine=opened, people=OrganizationDirectory()).url_map.iter_rules():
        found.setdefault(rule.rule, set()).update((rule.methods or set()) - {"HEAD", "OPTIONS"})
    return {path: sorted(methods) for path, methods in sorted(found.items()) if _FOR_PROGRAMS.fullmatch(path)}


def _settings() -> Told:
    # The words stand for what a setting that is not given means; a later version means the same.
    plain = Settings()
    names = [name for name in Settings.__dataclass_fields__ if name != "settings"]  # the file, and no line of it
    return {f"{PREFIX}{name.upper()}": _value(getattr(plain, name)) for name in names}


def _value(value: object) -> str:
    if isinstance(value, (set, frozenset)):
        return str(sorted(map(str, value)))
    return _OBJECT.sub("", repr(value))


def broken(was: dict[str, Told], present: dict[str, Told]) -> Iterator[str]:
    """Yield what an earlier version promised and the present one does not keep."""
    for name, told in was["engine"].items():
        yield from _broken_name(f"engine.{name}", told, present["engine"].get(name))
    imports = imported(was["imports"])  # a name must stay even if the manual no longer mentions it
    for name, description in was["imports"].items():
        yield from _broken_name(name, description, imports.get(name))
    yield from broken_operations(was["api"], present["api"])
    for path, told in was["commands"].items():
        yield from _broken_command(path, told, present["commands"].get(path))
    yield from (f"{method} {path}: gone" for method, path in sorted(_addresses(was) - _addresses(present)))
    for name, value in was["settings"].items():
        if present["settings"].get(name) != value:
            yield f"{name}: was {value} where nobody sets it, now {present['settings'].get(name, 'gone')}"


def _addresses(told: dict[str, Told]) -> set[tuple[str, str]]:
    return {(method, one) for path, methods in told["routes"].items() for one in _spelled(path) for method in methods}


def _spelled(path: str) -> list[str]:
    """Return a route once for each of the words of which it takes one: more words break nothing."""
    choice = re.search(r"<any\((.*?)\):\w+>", path)
    if choice is None:
        return [path]
    return [one for word in choice[1].split(",") for one in _spelled(path.replace(choice[0], word.strip(" '\"")))]


def _broken_name(name: str, was: Told, now: Told | None) -> Iterator[str]:
    if now is None:
        yield f"{name}: gone"
        return
    if name.endswith(".__version__"):  # Only the name is promised.
        return
    for key in ("members", "value"):
        if key in was and was[key] != (now.get(key) if key == "value" else {k: now[key].get(k) for k in was[key]}):
            yield f"{name}: {key} were {was[key]}, now {now.get(key)}"
    for key in ("has", "holds"):
        yield from (
            f"{name}.{part}: gone"
            for part in was.get(key, ())
            if part not in (*now.get(key, ()), *now.get("calls", ()))
        )
    for key in ("made", "called"):
        if was.get(key) is not None:
            yield from _broken_call(name, was[key], now.get(key))
    for call, parameters in was.get("calls", {}).items():
        if call not in now["calls"]:
            yield f"{name}.{call}: gone"
        elif parameters is not None:
            yield from _broken_call(f"{name}.{call}", parameters, now["calls"][call])


def _broken_call(name: str, was: list[str], now: list[str] | None) -> Iterator[str]:
    """Whoever called it before still can: by place or by name, and without what could be left out."""
    if now is None:
        yield f"{name}: cannot be called any more"
        return
    known = {_name(each): each for each in now}
    for each in was:
        found = known.get(_name(each))
        if found is None or ("=" in each and _default(found) != _default(each)):
            yield f"{name}: {each} was a parameter, now {found or 'gone'}"
    places = [_name(each) for each in was if not each.startswith("*")]
    if [_name(each) for each in now if not each.startswith("*")][: len(places)] != places:
        yield f"{name}: parameters stood in the order {places}, now {now}"
    new = [known[one] for one in known.keys() - {_name(each) for each in was}]
    yield from (
        f"{name}: {each} is new and must be given" for each in new if not each.startswith(_ANY) and "=" not in each
    )


def _name(parameter: str) -> str:
    return parameter.lstrip("*…").partition("=")[0]


def _default(parameter: str) -> str:
    return parameter.partition("=")[2]


def _broken_command(path: str, was: Told, now: Told | None) -> Iterator[str]:
    if now is None:
        yield f"{path}: gone"
        return
    for flag, takes in was["options"].items():
        yield from _broken_input(f"{path} {flag}", takes, now["options"].get(flag))
    for place, takes in enumerate(was["arguments"]):
        yield from _broken_input(f"{path}, argument {place + 1}", takes, dict(enumerate(now["arguments"])).get(place))
    new = [takes for flag, takes in now["options"].items() if flag not in was["options"]]
    new += now["arguments"][len(was["arguments"]) :]
    if any(takes["required"] for takes in new):
        yield f"{path}: asks for something that was not needed"


def _broken_input(name: str, was: Told, now: Told | None) -> Iterator[str]:
    if now is None:
        yield f"{name}: gone"
        return
    wider = (not was["several"] or now["several"]) and (was["required"] or not now["required"])
    choices = not now["choices"] or (bool(was["choices"]) and set(was["choices"]) <= set(now["choices"]))
    if was["value"] != now["value"] or not wider or not choices:
        yield f"{name}: was {was}, now {now}"
