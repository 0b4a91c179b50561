"""Finds features in scripts, styles and templates that a supported browser lacks, by MDN's browser-compat-data.

The search goes by names. It cannot tell whose method `.at()` is, so it reports a member only if no object has a
supported member of that name.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from functools import cache

from saanphaen.web.frontend import build
from saanphaen.web.release.parts import SCRIPT_CHECKS

_DECLARED = json.loads((build.HERE / "browsers.json").read_text("utf-8"))
TARGETS = _DECLARED | {"safari_ios": _DECLARED["safari"], "chrome_android": _DECLARED["chrome"]}
_BASIC_TYPES = re.compile("Array|String|Set|Map|Promise")
_COMMON_OWNERS = re.compile(
    _BASIC_TYPES.pattern + r"|WeakMap|Uint8Array|ArrayBuffer|(HTML\w*|SVG\w*|)Element|Node|Document|ShadowRoot|Window"
    r"|Navigator|Selection|Range|Blob|File|FormData|Headers|Request|Response|URL|URLSearchParams|AbortSignal|Crypto"
    r"|Clipboard|CSSStyleSheet|(Mouse|Keyboard|Input|Submit|)Event"
)
_ITERATOR_METHOD = re.compile(r"(?:\.(?:keys|values|entries)\(\)|\.matchAll\([^()]*\))\.(\w+)\(")
_EVENT = re.compile(r"""addEventListener\(["'](\w+)""")
_PSEUDO_CLASS = re.compile(r"::?([a-z][a-z-]+)")


@cache
def compatibility_data():
    build.install_packages(SCRIPT_CHECKS)
    return json.loads((SCRIPT_CHECKS / "node_modules/@mdn/browser-compat-data/data.json").read_bytes())


def feature_at(path):
    """Return the entry at a path such as `css.selectors.has`, or an empty one."""
    entry = compatibility_data()
    for key in path.split("."):
        entry = entry.get(key, {})
    return entry


def version_number(version):
    return tuple(int(part) for part in re.findall(r"\d+", version)) or (10_000,)  # A preview comes after all releases.


def supports(path, browser, version, prefixes=()):
    """Return whether a release has a feature without a flag. A prefix counts only if it is among `prefixes`."""
    statements = feature_at(path)["__compat"]["support"].get(browser, [])
    return any(
        statement["version_added"]
        and not statement.keys() & {"flags", "alternative_name"}
        and statement.get("prefix") in (None, *prefixes)
        and version_number(statement["version_added"])
        <= version_number(version)
        < version_number(statement.get("version_removed", ""))
        for statement in (statements if isinstance(statements, list) else [statements])
    )


@cache
def is_too_new(path, prefixes=()):
    """Return whether a target lacks a feature that is standard, or that its browser has gained since."""
    if "__compat" not in feature_at(path):
        return False
    lacking = [browser for browser, version in TARGETS.items() if not supports(path, browser, version, prefixes)]
    # Phones have no cursor, and desktops no touch. Such features are missing by design.
    for desktop, phone in (("safari", "safari_ios"), ("chrome", "chrome_android")):
        for one, other in ((desktop, phone), (phone, desktop)):
            if one in lacking and not supports(path, one, "9999") and supports(path, other, TARGETS[other], prefixes):
                lacking.remove(one)
    return bool(lacking) and feature_at(path)["__compat"].get("status", {}).get("standard_track", True)


@cache
def _new_member(name):
    """Return the path of a member whose name is too new on every object that has it, or an empty text."""
    paths = _paths_by_member().get(name, ())
    # Libraries have their own members with plain names such as `read`, so those count only on the basic types.
    owners = _BASIC_TYPES if name.islower() else _COMMON_OWNERS
    common = [path for path in paths if owners.fullmatch(path.split(".")[-2])]
    return min(common, key=len) if common and all(map(is_too_new, paths)) else ""


@cache
def _paths_by_member():
    paths = defaultdict(list)
    for group in ("api", "javascript.builtins"):
        for owner, members in feature_at(group).items():
            for member in members:
                paths[member].append(f"{group}.{owner}.{member}")
    return paths


def new_in_script(script):
    """Return the paths of the features in a script that are too new."""
    members = set(re.findall(r"\.([A-Za-z]\w+)", script)) | set(re.findall(r"(aria[A-Z]\w+):", script))
    paths = set(map(_new_member, members))
    for owner, member in set(re.findall(r"([A-Z](?<![\w.$].)\w{2,})\.(\w+)", script)):
        paths |= {f"javascript.builtins.{owner}.{member}", f"api.{owner}.{member}_static"}
        paths |= {f"javascript.builtins.{owner}", f"api.{owner}"}
    for name in re.findall(r"new ([A-Z]\w{2,})", script):
        paths |= {f"javascript.builtins.{name}", f"api.{name}"}
    paths |= {f"api.Window.{name}" for name in set(re.findall(r"[^\w.$]([a-z]+[A-Z]\w+)\(", script))}
    paths |= {f"javascript.builtins.Iterator.{name}" for name in _ITERATOR_METHOD.findall(script)}
    for name in _EVENT.findall(script):
        paths |= {f"api.{owner}.{name}_event" for owner in ("Element", "HTMLElement", "Document", "Window")}
    for text in re.findall(
        r"""(?:querySelector(?:All)?|matches|closest)(?:\?\.)?\(("[^"]*"|`[^`]*`|'[^']*')""", script
    ):
        paths |= {f"css.selectors.{name}" for name in _PSEUDO_CLASS.findall(text)}
    if re.search(r":has\((?<=[\w\])].....)", script):  # also in a constant
        paths.add("css.selectors.has")
    if '"beforeunload"' in script and not re.search(r"askBeforeLeaving|\.returnValue ?=", script):
        paths.add("api.Window.beforeunload_event.preventdefault_activation")
    return set(filter(is_too_new, paths))


def new_in_styles(styles):
    """Return the paths of the features in a minified style sheet that are too new. `@supports` may name any."""
    has_bare_alt_text = re.search(r'(?<!";)content:"[^"]*" ?/', styles)  # without a plain `content` before it
    styles = re.sub(r'@supports[^{]*|"[^"]*"|url\([^)]*\)', "", styles)
    paths = {f"css.at-rules.{name}" for name in re.findall(r"@([a-z-]+)", styles)}
    if has_bare_alt_text:
        paths.add("css.properties.content.alt_text")
    for prelude in re.findall(r"(?<![^{};])[^{};]+(?=\{)", styles):
        if prelude.startswith("@media"):
            paths |= {f"css.at-rules.media.{name}" for name in re.findall(r"\(([a-z-]+)", prelude)}
        else:
            paths |= {f"css.selectors.{name}" for name in _PSEUDO_CLASS.findall(prelude)}
    found = set(filter(is_too_new, paths))
    declarations = set(re.findall(r"[{;]([a-z-]+):([^{};]*)(?=[;}])", styles))
    names = {name for name, _value in declarations}
    for name, value in declarations:
        prefixes = tuple(prefix for prefix in ("-webkit-", "-moz-") if prefix + name in names)
        if is_too_new(f"css.properties.{name}", prefixes):
            found.add(f"css.properties.{name}")
            continue
        paths = {f"css.properties.{name}.{word}" for word in re.findall(r"[a-z-]+", value)}
        for function in re.findall(r"([a-z-]+)\(", value):
            paths |= {f"css.types.{function}", f"css.types.color.{function}"}
        paths |= {f"css.types.length.{unit}" for unit in re.findall(r"(?<![#\w])[\d.]+([a-z]+)", value)}
        found |= {path for path in paths if not prefixes and is_too_new(path)}
    return found


def new_in_template(template):
    """Return the paths of the elements and attributes in a template that are too new."""
    paths = set()
    for tag, attributes in re.findall(r"<([a-z]+)\b([^<>]*)", re.sub(r"(?s)\{[{%].*?[%}]\}", " ", template)):
        paths.add(f"html.elements.{tag}")
        for name in re.findall(r"\s([a-z-]+)", re.sub(r'"[^"]*"', "", attributes)):
            paths |= {f"html.elements.{tag}.{name}", f"html.global_attributes.{name}"}
    return set(filter(is_too_new, paths))
