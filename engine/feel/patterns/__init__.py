"""XPath regular expressions, as DMN requires them.

Without back-references, matching time is bounded by the pattern's size times the text's length.
"""

from saanphaen.engine.feel.patterns.characters import PatternError
from saanphaen.engine.feel.patterns.matching import Match, Pattern, compile_pattern

__all__ = ["Match", "Pattern", "PatternError", "compile_pattern"]
