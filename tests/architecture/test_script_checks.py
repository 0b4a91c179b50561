"""`make check` lints and type-checks new JavaScript files, and leaves the older ones alone."""

from saanphaen.web.release.script_checks import check_scripts

OLDER_SCRIPT = "export function twice(value) { var unused; return value + value; }\n"
NEW_SCRIPT = """// @ts-check
import { twice } from "./older.js";

/** @param {HTMLInputElement} field */
export function repeatValue(field) {
  field.value = twice(document.title);
}
"""


def check(root, new_script, unchecked=("web/older.js",)):
    (root / "web").mkdir()
    (root / "web" / "older.js").write_text(OLDER_SCRIPT)
    (root / "web" / "new.js").write_text(new_script)
    return "\n".join(check_scripts(root, set(unchecked)))


def test_a_typed_script_passes_although_it_imports_an_older_one(tmp_path):
    assert check(tmp_path, NEW_SCRIPT) == ""


def test_a_new_script_fails_for_lint_and_for_wrong_or_missing_types(tmp_path):
    faults = "export function show(text) {\n  var count = 1;\n  document.title = count;\n  return text;\n}\n"

    report = check(tmp_path, NEW_SCRIPT + faults)

    assert "no-var" in report
    assert "Parameter 'text' implicitly has an 'any' type" in report
    assert "Type 'number' is not assignable to type 'string'" in report
    assert "older.js" not in report


def test_a_script_cannot_avoid_the_type_check_or_stay_listed_after_its_removal(tmp_path):
    report = check(tmp_path, NEW_SCRIPT.removeprefix("// @ts-check\n"), ["web/older.js", "web/removed.js"])

    assert report.splitlines() == [
        "web/removed.js no longer exists. Remove it from unchecked-scripts.txt.",
        "web/new.js has no type check. Make `// @ts-check` its first line.",
    ]
