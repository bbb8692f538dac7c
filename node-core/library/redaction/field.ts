import type { Voice } from './people/context.ts'

/** One text of a share. */
export interface Field {
  text: string
  /** Continues the previous field, as the units of one message do. */
  continues?: boolean | undefined
  /** Repeats another field, so neither its size nor its redactions are counted. */
  isCopy?: boolean | undefined
  /** `@name@host` is a deliberate mention here, and not an email address. */
  hasMentions?: boolean | undefined
  /** The share's title, which comes first. */
  isTitle?: boolean | undefined
  /** An attached source file. */
  isCode?: boolean | undefined
  /** The language of a code block, a document or a file, as in `html` or `mermaid`. */
  language?: string | undefined
  /** Who wrote it. Default: `user`. */
  voice?: Voice | undefined
  /** Its place in the conversation. Stand-ins are numbered in this order, so that later messages do not change them. The exception is an old health or money detail that counts only once a later message says whose it is. */
  order?: number | undefined
}
