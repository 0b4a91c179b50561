# These rules keep templates readable. docs/development/conventions.md explains how line breaks affect a page.
- rule:
    name: S001
    message: Wrap this line, which is longer than 160 characters.
    flags: re.MULTILINE
    patterns:
      - ^.(?=.{160})
- rule:
    name: S002
    message: Write one block element or form control a line.
    flags: re.MULTILINE
    patterns:
      - (<(?:div|p|[uod]l|li|d[td]|table|t[rdh]|thead|tbody|tfoot|form|fieldset|section|nav|header|h[1-6]|details|summary|label|input|select|option|textarea|button)\b)(?=.*(?1))
