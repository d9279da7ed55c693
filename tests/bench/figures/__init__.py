"""The parts of all.py: `sections` says what to run, `runner` runs it, `results` stores it, and `page` publishes it."""
