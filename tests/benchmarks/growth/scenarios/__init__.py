"""The scenarios of the growth benchmark, with one module for each group of features."""
