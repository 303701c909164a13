"""Reduces the ways to write a name to keys that can be compared.

Nothing here forgives a typo: two names have a key in common only if they have the same words.
"""

import re
from functools import lru_cache
from unicodedata import normalize

WORD = re.compile(r"\d+|[^\W\d_]+")

QUESTION = re.compile(
    r"(?i)^(what|can |could |must )|\b(why|without|need(s|ed)?|necessary|enough)\b"
)

FILLERS = frozenset(
    {"a", "an", "the", "of", "and", "in", "with", "for"}
    | {"algorithm", "protocol", "problem", "theorem", "result", "example", "demo", "lesson"}
)
"""The words that people add to a name or leave out."""

NUMBERS = ("zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine")

SYNONYMS = {word: str(value) for value, word in enumerate(NUMBERS)} | {
    "versus": "vs",
    "fig": "figure",
    "ω": "omega",
}

BRITISH_SPELLINGS = (
    (r"(?<=\w{3})is(?=(?:e|ed|er|es|ers|ing|ation|ations|able|ability)\b)", "iz"),  # serialise
    (r"(?<=\w{3})our(?=(?:s|ed|ing)?\b)", "or"),  # neighbour
    (r"(?<=el)l(?=(?:ed|ing)\b)", ""),  # modelling
    (r"(?<=dg)e(?=ment)", ""),  # acknowledgement
)
"""Patterns of the letters in which a British word differs, and their American replacements."""

CACHE_SIZE = 8192
"""Enough for every name, alias and title."""


@lru_cache(CACHE_SIZE)
def make_keys(name: str) -> frozenset[str]:
    """Return a name's letters and digits, and its words without fillers, each as one string.

    "Two Generals' Problem" has the keys "twogeneralsproblem" and "2general".
    """
    return frozenset({squeeze(name), "".join(split_words(name))} - {""})


def squeeze(name: str) -> str:
    """Return a name's letters and digits, in lower case."""
    return "".join(WORD.findall(_simplify(name)))


@lru_cache(CACHE_SIZE)
def split_words(name: str) -> tuple[str, ...]:
    """Return a name's words in the singular and in American spelling, without fillers."""
    without_possessives = re.sub(r"['\u2019]s\b", "", _simplify(name))
    text = americanize(without_possessives.replace("_", " "))
    words = [_make_singular(SYNONYMS.get(word, word)) for word in WORD.findall(text)]
    kept = [word for word in words if word not in FILLERS]
    if all(word.isdecimal() for word in kept) and kept:  # "Theorem 1" is not just "1"
        return tuple(words)
    if words[:1] == ["of"] and kept:  # as in "OF-Consensus", where it means obstruction-free
        return ("of", *kept)
    return tuple(kept)


def has_phrase(text: str, phrase: str) -> bool:
    """Check whether the words of a phrase stand in a row in a text, in any spelling."""
    return f" {' '.join(split_words(phrase))} " in f" {' '.join(split_words(text))} "


def americanize(text: str) -> str:
    """Replace the British spellings in lower-case text."""
    for pattern, american in BRITISH_SPELLINGS:
        text = re.sub(pattern, american, text)
    return text


def _simplify(name: str) -> str:
    """Remove case and accents, and spell out the symbol for an eventual failure detector."""
    decomposed = normalize("NFKD", name)  # each accent becomes a combining character of its own
    spelled_out = re.sub("[◇◊⋄♢]|<>", " diamond ", decomposed)
    return re.sub("[\u0300-\u036f]", "", spelled_out).lower()


def _make_singular(word: str) -> str:
    if not word.endswith("s") or len(word) < 4 or word[-2] in "sioux":  # Paxos, consensus
        return word
    if word.endswith("ies"):
        return f"{word[:-3]}y"
    return word[:-2] if word.endswith(("shes", "sses", "xes")) else word[:-1]
