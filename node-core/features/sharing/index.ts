/** Shares, policies and consent. */
import type * as Plain from './file/plain.ts'

export { quotedText } from './content/excerpt.ts'
export { postDelete, postIdOf, postPublish, postUpdate } from './messages.ts'
export type { Sharing } from './types.ts'

/** Loaded on first use. */
export const readShareFile = async (html: string): Promise<ReturnType<typeof Plain.readShareFile>> =>
  (await import('./file/plain.ts')).readShareFile(html)
