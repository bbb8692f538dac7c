import { attempt } from '../../../../contract/attempt.ts'
import type { Json } from '../../../../contract/content.ts'
import { obj, text } from '../fields.ts'

/** The path in a URL or in VS Code's URI object, which may be of another platform. A plain path passes through. */
export function pathOf(uri: Json | undefined): string | undefined {
  const encoded = /^(?:file|vscode-remote):\/\/[^/]*(.*)/.exec(text(uri) ?? '')?.[1]
  const path = encoded
    ? (attempt(() => decodeURIComponent(encoded)) ?? encoded)
    : text(obj(uri)?.['path'] ?? obj(uri)?.['fsPath'] ?? uri)
  return path?.replace(/^\/(?=[a-z]:)/i, '')
}
