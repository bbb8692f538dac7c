import type { Text } from '../../app/language/language.tsx'
import type { ImportRun } from '../../queries/library/imports.ts'

/** What a finished import brought, such as “12 new, 3 continued”. */
export function importResult({ conversations, updated = 0 }: Pick<ImportRun, 'conversations' | 'updated'>, text: Text): string {
  const added = Math.max(0, conversations - updated)
  const kind = added > 0 ? (updated > 0 ? 'both' : 'new') : updated > 0 ? 'continued' : 'nothing'
  return text(`imports.result.${kind}`, { added, updated })
}
