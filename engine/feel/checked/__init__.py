"""Evaluates FEEL so that an error stays visible, for the expressions that choose a process's path.

FEEL turns an error into null, and `if`, filters and `=` then turn that null into an ordinary answer. A checked
evaluation gives the same value as FEEL where no error affects it, and a `Fault` in its place where one does.

- These are errors: a missing variable or member, operands of the wrong type, a calculation or function without a
  result, and null where a size is compared, a calculation is made or true or false is needed.
- A null that is stored or written in the expression is no error, and may be compared for equality.
- A test for null, `is defined`, `instance of` and `get or else` handle an error that FEEL would show them as null.
- An error has no effect in a branch that is not taken, in an entry that is not read, or in an operand of `and`, `or`,
  `some` or `every` if another one decides the result.
"""
