/** Which documents are assistants' memories or instructions, and which of those start private. */
import { uploadOf } from './uploads.ts'

interface Document {
  key: string
  /** See `documentKindOf`. A service's project and a Gem hold instructions. */
  kind: string | undefined
  hasProject: boolean
}

export const isMemory = ({ kind, key }: Document): boolean => kind === 'memory' || (kind === 'project' && !uploadOf(key))

/** A memory without a project can describe any work, so it is private until the user opens it. */
export const startsPrivate = (document: Document): boolean => isMemory(document) && !document.hasProject
