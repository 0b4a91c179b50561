"""Runs the benchmarks: `python -m tests.benchmarks --help`."""

import gc
import logging

from saanphaen.web.cli import GC_THRESHOLD
from tests.benchmarks.command import command

if __name__ == "__main__":
    # The measured code runs under the same conditions as in the `saanphaen` command.
    gc.set_threshold(GC_THRESHOLD)
    logging.basicConfig(level=logging.ERROR)
    command(prog_name="python -m tests.benchmarks")
