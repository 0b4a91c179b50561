"""The interpretation of a file: the choices that turn its cells into rows, and the evidence for each."""
