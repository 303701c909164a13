"""Counterexamples: reconstruction, minimisation and causal ordering."""
