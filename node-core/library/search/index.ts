/** The search feature's interface for other features. */
export { type DocumentBatches, documentBatches } from './document-index.ts'
export { commonLanguage, languageOf } from './text/languages.ts'
export { matchesText } from './text/occurrences.ts'
export { type Clause, parseQuery, type Query } from './text/query.ts'
export { questionOf } from './text/question.ts'
export { snippet } from './text/snippet.ts'
export { withStemForms } from './text/stem-forms.ts'
export { Tokenizer } from './text/tokenize.ts'
