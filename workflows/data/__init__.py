"""This area holds the data catalogue of measures, their series and their sourced values."""
