/** Pure helpers for a note's Yjs document, whose text field is `note` (docs/reference/protocol.md, Events). */
import * as Y from 'yjs'
import { textName } from '../../node-core/text/yjs-update.ts'

export const mergeNoteUpdates = (updates: readonly Uint8Array[]): Uint8Array => Y.mergeUpdates([...updates])

/**
 * Applies an update and returns the new state, text and delta. Returns undefined if dependencies are missing. `added` is
 * undefined if the update was already applied.
 */
export function applyNoteUpdate(
  state: Uint8Array | undefined,
  update: Uint8Array,
): { added: Uint8Array | undefined; state: Uint8Array; text: string } | undefined {
  const doc = new Y.Doc({ gc: false })
  try {
    if (state) Y.applyUpdate(doc, state)
    const added: Uint8Array[] = []
    doc.on('update', (one: Uint8Array) => added.push(one))
    Y.applyUpdate(doc, update)
    if (doc.store.pendingStructs || doc.store.pendingDs) return undefined
    return {
      added: added.length > 0 ? mergeNoteUpdates(added) : undefined,
      state: Y.encodeStateAsUpdate(doc),
      text: doc.getText(textName).toString(),
    }
  } finally {
    doc.destroy()
  }
}
