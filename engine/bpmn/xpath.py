"""Translates simple conditions in XPath, the standard's default expression language, to FEEL.

According to BPMN 2.0.2, 10.4.3, XPath expressions read data objects, inputs, outputs and properties through functions.
Other XPath features are not supported.
"""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine.bpmn.juel import feel_string

# Matches one token, such as `bpmn:getDataObject('amount')`, `'text'`, `true()`, `and` or `>=`. The name of a data
# object is in the group "data" if it has single quotes, and in "datum" if it has double ones.
_TOKEN: Final = re.compile(
    r"\s*(?:(?:[A-Za-z][\w.-]*:)?(?:getDataObject|getDataInput|getDataOutput|getProcessProperty)"
    r"\s*\(\s*(?:'(?P<data>[^'\W\d]\w*)'|\"(?P<datum>[^\"\W\d]\w*)\")\s*\)"
    r"|(?P<text>'[^']*'|\"[^\"]*\")"
    r"|(?P<constant>true|false)\s*\(\s*\)"
    r"|(?P<word>(?:and|or|div)\b|not(?=\s*\())"
    r"|(?P<sign>\d+(?:\.\d+)?|!=|<=|>=|[-+*=<>()]))",
    re.ASCII,
)
_DIVISION: Final = "div"


def xpath_to_feel(text: str) -> str | None:
    """Translate an XPath expression to FEEL. Return None if it reads no data or uses unsupported syntax."""
    tokens: list[str] = []
    reads_data = False
    position = 0
    end = len(text.rstrip())
    while position < end:
        match = _TOKEN.match(text, position)
        if match is None:
            return None
        # The two groups hold the name of the data item in single and in double quotes.
        name = match["data"] or match["datum"]
        reads_data = reads_data or name is not None
        literal = match["text"]
        word = name or match["constant"] or match["word"] or match["sign"]
        if literal:
            tokens.append(feel_string(literal[1:-1]))
        elif word == _DIVISION:
            tokens.append("/")
        else:
            tokens.append(str(word))
        position = match.end()
    return " ".join(tokens) if reads_data else None
