"""Evaluation of properties on packed worlds, cached by what each property reads."""
