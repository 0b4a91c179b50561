"""Prints the problems of the product's templates and inputs. The exit status is 1 if there are any."""

from __future__ import annotations

import sys

from saanphaen.web.release.page_checks.template_scopes import check_templates
from saanphaen.web.release.page_checks.unsent_inputs import check_inputs
from saanphaen.web.release.parts import ROOT

problems = [*check_templates(ROOT / "web"), *check_inputs(ROOT / "web")]
sys.stdout.write("\n".join(problems or ["The templates lose no value, and a page sends every input."]) + "\n")
sys.exit(1 if problems else 0)
