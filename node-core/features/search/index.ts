/** The search feature's interface for other features. */
export { type DocumentBatches, documentBatches } from './document-index.ts'
