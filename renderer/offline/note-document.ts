/** A note as a Yjs document whose text `note` is what was written (PROTOCOL.md, Events): pure over bytes. */
import * as Y from 'yjs'
import { textName } from '../../node-core/text/update.ts'

/** What several updates say, as one. */
export const merged = (updates: readonly Uint8Array[]): Uint8Array => Y.mergeUpdates([...updates])

/**
 * What an update adds to a state, and the state and text it leads to; undefined where something before it is missing.
 * `added` is undefined where the state holds all of it already.
 */
export function joined(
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
      added: added.length > 0 ? merged(added) : undefined,
      state: Y.encodeStateAsUpdate(doc),
      text: doc.getText(textName).toString(),
    }
  } finally {
    doc.destroy()
  }
}
