"""The account of an import: every column of numbers with its sum and its fate, and the checks of the file's arithmetic.

The account knows no word of any language, so it also shows a column whose heading no reader recognises.
"""
