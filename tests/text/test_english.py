"""Lists, counts and punctuation in English sentences."""

from playground.text.english import add_article, add_full_stop, format_count, join_words


def test_a_title_gets_a_full_stop_unless_it_is_a_question() -> None:
    assert add_full_stop("Dueling leaders") == "Dueling leaders."
    assert add_full_stop("Are you there?") == "Are you there?"


def test_counts_lists_and_articles() -> None:
    assert [format_count(n, "loss", "losses") for n in range(3)] == [
        "0 losses",
        "1 loss",
        "2 losses",
    ]
    assert format_count(0, "input", zero="no") == "no inputs"
    assert [join_words("abc"[:n], "or") for n in range(4)] == ["", "a", "a or b", "a, b or c"]
    assert [*map(add_article, ("acceptor", "learner"))] == ["an acceptor", "a learner"]
