"""Matches the values that a batch function returns with the rows of its batch, which the function may have reordered."""
