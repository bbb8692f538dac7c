/** The search feature's interface for other features. */
export { type DocumentBatches, documentBatches } from './document-index.ts'
export { matchesText } from './occurrences.ts'
export { type Clause, parseQuery, type Query } from './query.ts'
export { snippet } from './snippet.ts'
export { Tokenizer } from './tokenize.ts'
