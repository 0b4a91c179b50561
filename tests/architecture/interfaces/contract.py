"""An area may import only the modules that another area lists in `PUBLIC_MODULES`. `make lint` runs this contract.

`workflows/<area>` and `web/<area>` are one area. All of `core` is public. The entry points, such as `web/cli`, and
`simulation` may import everything.
"""

import ast
from pathlib import Path

from importlinter import Contract, ContractCheck, fields, output

ROOT = Path(__file__).resolve().parents[3]
EXCEPTIONS = Path(__file__).with_name("exceptions.txt")
AREAS = sorted(path.parent.name for path in ROOT.glob("workflows/*/__init__.py"))
GUARDED_PACKAGES = [f"{side}.{area}" for side in ("workflows", "web") for area in AREAS if area != "core"]
RESTRICTED_AREAS = set(AREAS) - {"simulation"}
ADVICE = """\
Choose the first of these that fits:
1. Call a public module of that area instead. Its __init__.py lists them in PUBLIC_MODULES.
2. Move the code that you need to a public module, or to core if it belongs to no area.
3. If the module is meant for other areas, add it to PUBLIC_MODULES, and say why in your commit.
Do not add an exception. See "What an area may import" in docs/architecture.md."""


def area_of(module):
    """Return `plans` for `web.plans.views`, and an empty string for `web`."""
    return module.partition(".")[2].partition(".")[0]


def public_modules():
    """Return the full names of all public modules. The areas' files are parsed, so none of their code runs."""
    modules = set()
    for package in GUARDED_PACKAGES:
        source = ROOT.joinpath(*package.split("."), "__init__.py").read_text("utf-8")
        for node in ast.parse(source).body:
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "PUBLIC_MODULES":
                modules |= {f"{package}.{name}" for name in ast.literal_eval(node.value)}
    return modules


def crossings(graph):
    """Return the pairs of importer and imported module in which one area reaches into another."""
    pairs = set()
    for package in GUARDED_PACKAGES:
        for imported in graph.find_descendants(f"saanphaen.{package}"):
            for name in graph.find_modules_that_directly_import(imported):
                importer = name.removeprefix("saanphaen.")
                if area_of(importer) in RESTRICTED_AREAS - {area_of(package)}:
                    pairs.add((importer, imported.removeprefix("saanphaen.")))
    return pairs


def read_exceptions():
    """Return the pairs of importer and private module that are tolerated."""
    lines = EXCEPTIONS.read_text("utf-8").splitlines()
    return {tuple(line.split(" -> ")) for line in lines if line and not line.startswith("#")}


def find_problems(graph, public, exceptions, exception_count):
    """Return the paragraphs that explain what breaks the contract."""
    private_imports = {(importer, imported) for importer, imported in crossings(graph) if imported not in public}
    problems = [
        f"{importer} imports {imported}, which is private to the area {area_of(imported)}."
        for importer, imported in sorted(private_imports - exceptions)
    ]
    if problems:
        problems.append(ADVICE)
    for importer, imported in sorted(exceptions - private_imports):
        problems.append(
            f"The exception {importer} -> {imported} matches no private import. "
            f"Delete its line in {EXCEPTIONS.relative_to(ROOT)}, or correct it if you renamed a module."
        )
    problems += [
        f"{module} does not exist. Correct PUBLIC_MODULES in its area's __init__.py."
        for module in sorted(public)
        if f"saanphaen.{module}" not in graph.modules
    ]
    if len(exceptions) > exception_count:
        problems.append(f"The exceptions have grown from {exception_count} to {len(exceptions)}. They may only go.")
    elif len(exceptions) < exception_count:
        problems.append(f"Some exceptions have gone. Lower exception_count in pyproject.toml to {len(exceptions)}.")
    return problems


class AreaInterfaces(Contract):
    exception_count = fields.IntegerField()

    def check(self, graph, *_arguments, **_options):
        problems = find_problems(graph, public_modules(), read_exceptions(), self.exception_count)
        return ContractCheck(kept=not problems, metadata={"problems": problems})

    def render_broken_contract(self, check):
        for problem in check.metadata["problems"]:
            output.print_error(problem, bold=False)
            output.new_line()
