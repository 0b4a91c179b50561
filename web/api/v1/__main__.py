"""Prints the OpenAPI description, of which docs/api/openapi.json is a copy."""

from __future__ import annotations

import json
import sys

from flask import Flask

from saanphaen.web.api.v1.openapi import register

if __name__ == "__main__":
    sys.stdout.write(json.dumps(register(Flask(__name__)), indent=2) + "\n")
