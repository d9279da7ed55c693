"""The checks of deploy/lint."""
