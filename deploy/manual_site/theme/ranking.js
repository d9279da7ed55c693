// Ranks the pages of the manual for a query. lunr stems the words and scores each section for each word (BM25). This class combines
// those scores so that a question in plain English works as well as a keyword. It uses no DOM, so a test can run it in Node.js.
/* global lunr */
globalThis.ManualSearch = class ManualSearch {
  /** Words that phrase a question without naming its subject, in addition to lunr's stop words. */
  static FILLERS = new Set(['weir', 'use', 'using', 'work', 'works', 'need', 'want', 'way', 'make', 'happen', 'happens', 'possible',
    'handle', 'handled', 'handles', 'support', 'supports', 'configure', 'enable', 'mean', 'means', 'called', 'please', 's', 't']);

  /** Spellings and synonyms of the field's terms. They are applied to the pages and to the query. */
  static SPELLINGS = [
    [/\bpostgres\b/g, 'postgresql'], [/\btime[ -]to[ -]live\b/g, 'ttl'], [/\bback[ -]pressure/g, 'backpressure'],
    [/\bchange data capture\b/g, 'cdc'], [/\bcomplex event processing\b/g, 'cep'], [/\buser[ -]defined functions?\b/g, 'udf function'],
    [/\bk8s\b/g, 'kubernetes'], [/\bdedupe?\b|\bduplicat\w+/g, 'deduplicate'], [/\bc\+\+/g, 'cpp'], [/\bexpir\w+/g, 'ttl'],
    [/\basync\b/g, 'asynchronous'], [/\bi\/o\b/g, 'io'], [/\bmax\b/g, 'maximum'], [/\btimezone/g, 'time zone'],
  ];

  /**
   * Concepts hold for all languages, so they come first. Overviews, tutorials and the generated reference mention many subjects that
   * another page explains. A chapter that the query names, such as Python, has no penalty.
   */
  static WEIGHTS = {
    concepts: 1.2, cpp: 0.7, python: 0.7, flink: 0.8, tutorials: 0.5, index: 0.5, reference: 0.25, 'reference/functions.html': 0.45,
  };

  static #stems = new Map();

  /** Splits a text into stemmed words. Keys such as `table.exec.state.ttl` are split too. */
  static terms_of(text) {
    const spelled = this.SPELLINGS.reduce((result, [from, to]) => result.replace(from, to), text.toLowerCase());
    return (spelled.match(/[\p{L}\p{N}]+/gu) ?? []).map((word) => {
      if (!this.#stems.has(word)) {
        const token = !this.FILLERS.has(word) && lunr.stopWordFilter(new lunr.Token(word));
        this.#stems.set(word, token ? lunr.stemmer(token).toString() : '');
      }
      return this.#stems.get(word);
    }).filter(Boolean);
  }

  /** @param {{url: string, anchor: string, page: string, title: string, text: string}[]} entries one for each section */
  constructor(entries) {
    this.sections = entries.map((entry) => ({
      entry,
      page: ManualSearch.terms_of(`${entry.page} ${entry.url.replace(/(index)?\.html$/, '')}`),
      title: ManualSearch.terms_of(entry.title),
      text: ManualSearch.terms_of(entry.text),
    }));
    const builder = new lunr.Builder();
    builder.field('page', { boost: 1.5 });
    builder.field('title', { boost: 2 });
    builder.field('text');
    builder.b(0.4);
    this.sections.forEach(({ page, title, text }, id) => builder.add({ id, page: [...new Set(page)], title, text }));
    this.index = builder.build();
  }

  /** Returns the matching pages, best first. Each is the list of its matching entries, best first. */
  find(query) {
    const terms = ManualSearch.terms_of(query);
    const scores = this.#section_scores(terms);
    this.#favor_exact_text(query.trim().toLowerCase(), scores);
    const pages = new Map();
    for (const [{ entry }, score] of [...scores].sort((a, b) => b[1] - a[1])) {
      if (!pages.has(entry.url)) pages.set(entry.url, { entries: [], score: 0 });
      const page = pages.get(entry.url);
      const [chapter] = entry.url.split(/[/.]/);
      const is_named = terms.includes(ManualSearch.terms_of(chapter)[0]);
      const weight = is_named ? 1.2 : ManualSearch.WEIGHTS[entry.url] ?? ManualSearch.WEIGHTS[chapter] ?? 1;
      page.score += weight * score * 0.4 ** page.entries.length;  // further sections count less and less
      page.entries.push(entry);
    }
    return [...pages.values()].sort((a, b) => b.score - a.score).map((page) => page.entries);
  }

  /** A word that no page has is tried as the start of a word, and then as a typo. */
  #matches(term) {
    const variants = [{}, { wildcard: lunr.Query.wildcard.TRAILING }, ...(term.length > 3 ? [{ editDistance: 1 }] : [])];
    for (const variant of variants) {
      const matches = this.index.query((query) => query.term(term, variant));
      if (matches.length > 0) return matches;
    }
    return [];
  }

  #section_scores(terms) {
    const sums = new Map();
    let all_rarity = 0;
    for (const term of new Set(terms)) {
      const matches = this.#matches(term);
      const rarity = matches.length && Math.log(1 + this.sections.length / matches.length);
      all_rarity += rarity;
      for (const { ref, score } of matches) {
        const sum = sums.get(this.sections[ref]) ?? { score: 0, rarity: 0 };
        sums.set(this.sections[ref], { score: sum.score + score, rarity: sum.rarity + rarity });
      }
    }
    // A section gains if it has the query's rare words, has them next to each other, and has a title that says little else.
    const has_pair = (words, i) => words.some((word, at) => word === terms[i] && words[at + 1] === terms[i + 1]);
    return new Map([...sums].map(([section, { score, rarity }]) => {
      const pairs = terms.slice(1).filter((_, i) => has_pair(section.title, i) || has_pair(section.text, i)).length;
      const title_share = section.title.filter((word) => terms.includes(word)).length / (section.title.length || 1);
      return [section, score * (rarity / all_rarity) * (1 + 1.5 * pairs / terms.length) * (1 + title_share / 2)];
    }));
  }

  /** Finds what stemming and stop words would lose: the title LIKE, a title that the query rephrases, or a key like `sink.parallelism`. */
  #favor_exact_text(query, scores) {
    const is_key = /^\S*[._-]\w+$/.test(query);
    const words = new Set(query.split(/\W+/));
    for (const section of this.sections) {
      const title = section.entry.title.toLowerCase();
      const title_words = title.split(/\W+/);
      const shared = title_words.filter((word) => words.has(word)).length;
      const is_rephrased = shared >= 3 && shared >= 0.75 * title_words.length;
      if (title === query || is_rephrased || (is_key && section.entry.text.toLowerCase().includes(query)))
        scores.set(section, 1.5 * (scores.get(section) ?? 1));
    }
  }
};
