// Ranks the sections of the manual for a query, so that a question in plain English works as well as a single term. The score is BM25 with
// additions for headings, for words that occur together, and for the phrases of keywords.toml. lunr supplies the stemmer. No DOM is used,
// so this also runs in Node.js.
/* global lunr, manual_vocabulary */
globalThis.ManualSearch = class ManualSearch {
  /**
   * Concepts hold for all languages, so they come first. Overviews, tutorials and the generated reference mention many subjects that
   * another page explains. A chapter that the query names, such as Python, has no penalty.
   */
  static WEIGHTS = {
    concepts: 1.1, cpp: 0.8, python: 0.85, flink: 0.85, tutorials: 0.6, index: 0.6, reference: 0.3, 'reference/functions.html': 0.7,
  };

  static #stems = new Map();

  /** Splits a text into stemmed words. A name such as `keyBy`, `to_date` or `state.ttl` is a term too, and is followed by its parts. */
  static terms_of(text) {
    const with_parts = text.replace(/\b[A-Za-z][a-z]+(?:[A-Z][a-z]+)+\b/g, (name) => `${name} ${name.replace(/[A-Z]/g, ' $&').trim()}`)
      .replace(/\b[a-z][a-z\d-]*(?:[._][a-z][a-z\d-]*)+/gi, (name) => `${name.replace(/[._-]/g, '')} ${name}`);
    const spelled = manual_vocabulary.spellings.reduce((result, [from, to]) => result.replace(from, to), with_parts.toLowerCase());
    return (spelled.match(/[\p{L}\p{N}]+/gu) ?? []).map((word) => {
      if (!this.#stems.has(word)) {
        const token = !manual_vocabulary.fillers.has(word) && lunr.stopWordFilter(new lunr.Token(word));
        this.#stems.set(word, token ? lunr.stemmer(token).toString() : '');
      }
      return this.#stems.get(word);
    }).filter(Boolean);
  }

  /** For each term, its weight in each section that has it. */
  #index = new Map();
  #synonyms = new Map();
  #weak = new Set(ManualSearch.terms_of(manual_vocabulary.weak.join(' ')));

  /** @param {object[]} entries one for each section, as search_index.py writes them */
  constructor(entries) {
    const terms_of = (text) => ManualSearch.terms_of(text);
    this.sections = entries.map((entry) => ({
      entry,
      context: terms_of(`${entry.page} ${entry.parents} ${entry.url.replace(/(index)?\.html$/, '')}`),
      title: terms_of(entry.title),
      passages: entry.text.split('\n').map(terms_of),
      keywords: entry.keywords.map(terms_of),
    }));
    for (const section of this.sections) this.#add(section);
    this.words = lunr.TokenSet.fromArray([...this.#index.keys()].sort());
    for (const line of manual_vocabulary.synonyms.trim().split('\n')) {
      const [words, synonyms] = line.split(':').map(terms_of);
      for (const word of words) this.#synonyms.set(word, [...this.#synonyms.get(word) ?? [], ...synonyms]);
    }
  }

  /** Returns the matching pages, best first. Each is the list of its matching entries, best first. */
  find(query) {
    const terms = ManualSearch.terms_of(query);
    const scores = this.#section_scores(terms);
    this.#favor_exact_text(query.trim(), terms, scores);
    const weighted = [...scores].map(([{ entry }, score]) => [entry, score * ManualSearch.#weight(entry, terms)]);
    const pages = new Map();
    for (const [entry, score] of weighted.sort((a, b) => b[1] - a[1])) {
      if (!pages.has(entry.url)) pages.set(entry.url, { entries: [], score: 0 });
      const page = pages.get(entry.url);
      page.score += score * 0.45 ** page.entries.length;  // further sections count less and less
      page.entries.push(entry);
    }
    return [...pages.values()].sort((a, b) => b.score - a.score).map((page) => page.entries);
  }

  /** How likely the section is to be the answer, judged by its chapter. */
  static #weight(entry, terms) {
    const chapter = `${entry.parents} ${entry.anchor && entry.title}`.includes('C++') ? 'cpp' : entry.url.split(/[/.]/)[0];
    const is_named = terms.includes(this.terms_of(chapter)[0]);
    return is_named ? 1.15 : this.WEIGHTS[entry.url] ?? this.WEIGHTS[chapter] ?? 1;
  }

  /** Repetitions of a word count less and less, and more so in a long section. The first paragraph states the subject. */
  #add(section) {
    const text = section.passages.flat();
    const keywords = new Set(section.keywords.flat());
    const counts = new Map();
    const count = (terms, amount) => terms.forEach((term) => counts.set(term, (counts.get(term) ?? 0) + amount));
    count(text, 1);
    count([...new Set(section.passages[0])], 1);
    count([...new Set(ManualSearch.terms_of(section.entry.code))], 0.4);
    count([...new Set(ManualSearch.terms_of(section.entry.links.join(' ')))], 1);
    count([...keywords], 2);
    count([...section.title, ...section.context], 0);
    for (const [term, frequency] of counts) {
      const in_headings = section.title.includes(term) ? 1 : section.context.includes(term) ? 0.45 : 0;
      if (!this.#index.has(term)) this.#index.set(term, new Map());
      this.#index.get(term).set(section, in_headings + (keywords.has(term) ? 0.5 : 0) + frequency / (frequency + 1 + text.length / 200));
    }
  }

  /** The words that stand for a term, with their weights. A word that no page has is tried as the start of a word, and then as a typo. */
  #variants(term) {
    const synonyms = this.#synonyms.get(term) ?? [];
    const similar = (pattern) => this.words.intersect(pattern).toArray();
    let words = this.#index.has(term) ? [term] : [];
    if (words.length + synonyms.length === 0) words = similar(lunr.TokenSet.fromString(`${term}*`));
    if (words.length + synonyms.length === 0 && term.length > 4) words = similar(lunr.TokenSet.fromFuzzyString(term, 1));
    return new Map([...synonyms.map((word) => [word, 0.7]), ...words.map((word) => [word, 1])]);
  }

  /** Returns the variants of a term, its weight in each section, and its importance. */
  #look_up(term) {
    const variants = this.#variants(term);
    const weights = new Map();
    for (const [word, factor] of variants)
      for (const [section, weight] of this.#index.get(word) ?? [])
        weights.set(section, Math.max(weights.get(section) ?? 0, factor * weight));
    return { variants, weights, importance: this.#importance(term, this.#index.get(term) ?? weights) };
  }

  /** A term is more important the fewer sections have it. */
  #importance(term, sections) {
    return sections.size && Math.log(1 + this.sections.length / sections.size) * (this.#weak.has(term) ? 0.5 : 1);
  }

  /** How much of a keyword phrase the query has, from 0 to 1. Rare words count more. */
  #share_sought(phrase, sought) {
    const total = (words) => words.reduce((sum, word) => sum + this.#importance(word, this.#index.get(word)), 0);
    return total(phrase.filter((word) => sought.some(({ variants }) => variants.has(word)))) / (total(phrase) || 1);
  }

  /** A section gains if one passage, its headings or its keywords have the query's words, and most if a keyword phrase is the query. */
  #section_scores(terms) {
    const sought = [...new Set(terms)].map((term) => this.#look_up(term)).filter(({ importance }) => importance > 0);
    const sum = (value) => sought.reduce((total, term) => total + term.importance * value(term), 0);
    const share = (value) => sum(value) / sum(() => 1);
    const found_in = (words) => share(({ variants }) => words.some((word) => variants.has(word)));
    return new Map([...new Set(sought.flatMap(({ weights }) => [...weights.keys()]))].map((section) => {
      const { title, context, keywords } = section;
      const headings = [...title, ...context];
      const passages = [title, ...section.passages, ...keywords];
      const together = Math.max(...passages.map((passage) => found_in([...headings, ...passage])));
      const anywhere = share(({ weights }) => weights.has(section));
      const adjacent = sought.slice(1).filter((next, i) => passages.some((words) => words.some(
        (word, at) => sought[i].variants.has(word) && next.variants.has(words[at + 1])))).length / sought.length;
      const subject = (1 + 0.5 * found_in(headings)) * (1 + 2 * found_in([...headings, ...keywords.flat()]) ** 2);
      const phrase = Math.max(0, ...keywords.map((words) => found_in(words) * this.#share_sought(words, sought))) ** 2;
      const gain = (together + anywhere) * (1 + adjacent) * subject * (1 + 4 * phrase);
      return [section, gain * sum(({ weights }) => weights.get(section) ?? 0)];
    }));
  }

  /**
   * Finds a title that is a stop word, such as IF. If the query is written like a name, as `REPLACE` or `sink.parallelism` is, a section
   * with that title comes first. Sections that contain such a key follow, even those of the reference.
   */
  #favor_exact_text(query, terms, scores) {
    const is_key = /^\S+[._]\S+$/.test(query);
    const multiply = (section, factor) => scores.set(section, factor * (scores.get(section) ?? 1));
    for (const section of this.sections) {
      if (section.entry.title.toLowerCase() === query.toLowerCase()) multiply(section, is_key || /^[A-Z\d]+$/.test(query) ? 100 : 1.25);
      if (is_key && this.#index.get(terms[0])?.has(section)) multiply(section, 10);
    }
  }
};
