"""The whole process on one screen: people's steps in columns by stage, derived from a diagram.

It is derived on each request, so it follows every edit. Pages draw a step dashed if it is off the usual path, which
follows the default flow of each gateway.
"""

from saanphaen.workflows.processes.whole_process.columns import Column, ShownStep, WholeProcess, derive_whole_process

__all__ = ["Column", "ShownStep", "WholeProcess", "derive_whole_process"]
