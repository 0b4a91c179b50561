"""The evaluation of a year or a plan, and the lessons for the next plan."""
