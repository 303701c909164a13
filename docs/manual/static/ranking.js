// Ranks search results, and gives each an excerpt and a section to open.
//
// Sphinx finds the pages, but lists those without a matching heading alphabetically. It also
// fetches them for excerpts, which browsers forbid for local files. SECTIONS, from search.py,
// holds the text that both need.
"use strict";

const DENSITY_POINTS = 10; // as many as Sphinx gives a heading more than the text
const CHARACTERS_PER_MATCH = 4000; // a long page, such as the catalog, needs more matches
const EXCERPT_MARGIN = 90;

// Return a pattern for the query's words in any inflection.
function compileQuery() {
  const query = new URLSearchParams(location.search).get("q").toLowerCase();
  const words = splitQuery(query).filter((word) => !stopwords.has(word));
  const stemmer = new Stemmer();
  // A stem may end in another letter than its word, as "retri" does for "retry".
  const stems = words.map((word) => stemmer.stemWord(word).replace(/(?<=..)i$/, "[iy]"));
  return new RegExp(stems.join("|") || "$^", "gi");
}

function cutExcerpt(text, position) {
  const start = text.lastIndexOf(" ", position - EXCERPT_MARGIN) + 1;
  const end = text.indexOf(" ", position + EXCERPT_MARGIN);
  const opening = start > 0 ? "…" : "";
  return opening + (end < 0 ? text.slice(start) : text.slice(start, end) + "…");
}

// Sphinx displays the result afterwards, so this can also set its anchor and description.
Scorer.score = (result) => {
  const [page, , anchor, , score] = result;
  const pattern = compileQuery();
  const sections = Object.entries(SECTIONS[page])
    .filter(([id]) => !anchor || anchor === `#${id}`)
    .map(([id, text]) => ({ id, text, matches: [...text.matchAll(pattern)] }));
  const countWords = (section) => new Set(section.matches.map((m) => m[0].toLowerCase())).size;
  sections.sort((a, b) => countWords(b) - countWords(a) || b.matches.length - a.matches.length);
  const [best] = sections;
  result[2] = `#${best.id}`;
  result[3] = cutExcerpt(best.text, best.matches[0]?.index ?? 0);

  const matches = sections.reduce((sum, section) => sum + section.matches.length, 0);
  const length = sections.reduce((sum, section) => sum + section.text.length, 0);
  return score + (DENSITY_POINTS * matches) / (matches + 1 + length / CHARACTERS_PER_MATCH);
};
