"""The front end uses only what the browsers in `browsers.json` have, according to MDN's browser-compat-data."""

from __future__ import annotations

import re

import pytest

from saanphaen.web.core.http.assets import DIST, manifest
from tests.support.environment.repository import ROOT
from tests.support.pages import browser_features as features

WEB = ROOT / "web"
# Each table names features that a supported browser lacks. A new entry needs a fallback, or must be harmless.
IN_OUR_SCRIPTS = {
    ("words.js", "javascript.builtins.Intl.Segmenter"): "The module has a fallback.",
}
IN_BUNDLES = {
    "api.Document.caretPositionFromPoint": "ProseMirror tests for it.",
    "api.Document.parseHTMLUnsafe_static": "htmx tests for it.",
    "api.Document.scrollend_event": "CodeMirror also listens for `scroll`.",
    "api.Element.ariaHidden": "focus-trap also reads the attribute.",
    "api.Element.ariaLabel": "diagram-js has its own property of this name.",
    "api.Element.checkVisibility": "tabbable tests for it.",
    "api.Element.moveBefore": "htmx tests for it.",
    "api.Element.scrollend_event": "CodeMirror also listens for `scroll`.",
    "api.Element.startViewTransition": "htmx tests for it.",
    "api.HTMLDialogElement.closedBy": "Lezer has its own property of this name.",
    "api.HTMLElement.editContext": "CodeMirror tests for it.",
    "api.Selection.getComposedRanges": "CodeMirror and ProseMirror test for it.",
    "api.Window.cancelIdleCallback": "CodeMirror tests for it.",
    "api.Window.requestIdleCallback": "CodeMirror tests for it.",
    "javascript.builtins.Intl.Segmenter": "CodeMirror and compat/words.js test for it.",
    "javascript.builtins.Set.difference": "compat/sets.js adds it.",
    "javascript.builtins.Set.intersection": "CodeMirror has its own property of this name.",
    "javascript.builtins.Set.union": "compat/sets.js adds it.",
}
IN_STYLES = {
    "css.at-rules.media.scripting": "The controls for pages without scripts stay visible.",
    "css.at-rules.page": "The print dialog sets the paper.",
    "css.properties.break-after.avoid": "A printed heading may end a page.",
    "css.properties.color-adjust": "It accompanies print-color-adjust.",
    "css.properties.content-visibility": "A closed section is printed closed.",
    "css.properties.field-sizing": "A field scrolls instead of growing.",
    "css.properties.font-family.ui-monospace": "Other fonts follow it.",
    "css.properties.scrollbar-color": "The scroll bar keeps its usual look.",
    "css.properties.scrollbar-width": "The scroll bar keeps its usual look.",
    "css.properties.size": "The print dialog sets the paper.",
    "css.properties.speak": "bpmn-js sets it on its icons.",
    "css.properties.text-decoration.dotted": "The underline is only a hint.",
    "css.properties.text-justify": "Lines are justified in the usual way.",
    "css.properties.text-wrap": "Lines wrap in the usual way.",
    "css.selectors.details-content": "A closed section is printed closed.",
    "css.selectors.has": "compat/has.js applies these rules.",
}
IN_TEMPLATES = {
    "html.elements.button.popovertarget": "app/dialogs.js opens the dialog.",
    "html.elements.button.popovertargetaction": "app/dialogs.js closes the dialog.",
    "html.elements.video.playsinline": "Only iPhones need it.",
    "html.global_attributes.popover": "app/dialogs.js opens the dialog.",
}
# The conditions that old-browser.css may test, with the entry and the prefix that describe each.
PROBES = {
    "color: color-mix(in srgb, red, red)": ("css.types.color.color-mix", None),
    "width: 1lh": ("css.types.length.lh", None),
    "-moz-appearance: none": ("css.properties.appearance", "-moz-"),
    "animation-composition: add": ("css.properties.animation-composition", None),
}


def built(suffix):
    return {name: (DIST / file).read_text("utf-8") for name, file in manifest().items() if name.endswith(suffix)}


def test_our_scripts_use_no_newer_feature():
    scripts = [*(WEB / "frontend" / "src").rglob("*.js"), WEB / "notifications" / "push_worker.js"]

    found = {(path.name, feature) for path in scripts for feature in features.new_in_script(path.read_text("utf-8"))}

    assert found == set(IN_OUR_SCRIPTS)


def test_the_bundled_libraries_use_no_newer_feature():
    assert set().union(*map(features.new_in_script, built(".js").values())) == set(IN_BUNDLES)


def test_the_styles_depend_on_no_newer_feature():
    assert set().union(*map(features.new_in_styles, built(".css").values())) == set(IN_STYLES)


def test_the_public_site_hides_and_shows_nothing_with_has():
    """Its pages do not load the script that applies such rules."""
    assert re.findall(r"[^{}]*:has\([^{}]*\{[^{}]*(?:display|visibility):", built("public.css")["public.css"]) == []


def test_the_templates_use_no_newer_feature():
    texts = [path.read_text("utf-8") for path in (WEB / "templates").rglob("*.html")]

    assert set().union(*map(features.new_in_template, texts)) == set(IN_TEMPLATES)
    assert [tag for text in texts for tag in re.findall(r"<(\w+)[^<>]*\spopover[\s=>]", text) if tag != "dialog"] == []


@pytest.mark.parametrize(
    ("find", "text", "feature"),
    [
        (features.new_in_script, 'row.matches("tr:has(a)")', "css.selectors.has"),
        (features.new_in_script, "dialog.showPopover()", "api.HTMLElement.showPopover"),
        (features.new_in_script, "Object.groupBy(rows, kind)", "javascript.builtins.Object.groupBy"),
        (features.new_in_script, "URL.canParse(text)", "api.URL.canParse_static"),
        (features.new_in_script, "rows.values().map(name)", "javascript.builtins.Iterator.map"),
        (features.new_in_styles, "a{float:inline-start}", "css.properties.float.inline-start"),
        (features.new_in_styles, "a{color:light-dark(red,blue)}", "css.types.color.light-dark"),
        (features.new_in_styles, "a{height:2lh}", "css.types.length.lh"),
        (features.new_in_styles, 'a:after{content:"/" / ""}', "css.properties.content.alt_text"),
        (features.new_in_template, '<details name="one">', "html.elements.details.name"),
    ],
)
def test_the_search_finds_each_kind_of_feature(find, text, feature):
    assert feature in find(text)


def passes_probe(probe, browser, version):
    path, prefix = PROBES[probe]
    if prefix and not browser.startswith("firefox"):
        return False
    return features.supports(path, browser, version, (prefix,))


@pytest.mark.parametrize("browser", [*features.TARGETS, "ie"])
def test_exactly_the_older_releases_show_the_notice(browser):
    styles = (WEB / "frontend" / "src" / "css" / "old-browser.css").read_text("utf-8")
    condition = re.search(r"@supports \(\((.*)\)\) \{", styles)[1]
    alternatives = [alternative.split(") and (") for alternative in condition.split(")) or ((")]
    releases = features.feature_at(f"browsers.{browser}.releases")
    oldest = features.version_number(features.TARGETS.get(browser, "none"))

    without_notice = {
        version
        for version in releases
        if any(all(passes_probe(probe, browser, version) for probe in probes) for probes in alternatives)
    }

    assert without_notice == {version for version in releases if features.version_number(version) >= oldest}


def test_the_notice_and_the_manual_name_the_oldest_versions():
    names = [f"{name.title()} {features.TARGETS[name]}" for name in ("chrome", "firefox", "safari")]
    styles = built(".css")
    manual = (ROOT / "docs" / "administration" / "installation.md").read_text("utf-8")

    for text in (styles["app.css"], styles["public.css"], manual):
        assert [name for name in names if name not in text] == []


def test_only_the_shared_rule_asks_for_a_number_keypad():
    """`keypad()` makes each field state whether it accepts negative numbers."""
    sources = [*(WEB / "templates").rglob("*.html"), *WEB.rglob("*.py")]
    own_choice = re.compile(r"""inputmode["']?\s*[=:]\s*["'](?:decimal|numeric)""")

    assert [path.relative_to(ROOT) for path in sources if own_choice.search(path.read_text("utf-8"))] == []
