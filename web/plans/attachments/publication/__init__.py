"""The pages on which planners deal with the files that are kept off the public site."""
