/** Exports a test store, and reads or imports the result. */

import { createHash } from 'node:crypto'
import type { store } from '../../../node-core/contract/api/store.ts'
import type { Attachment, Conversation, Message } from '../../../node-core/contract/content.ts'
import type { Call } from '../../../node-core/contract/method.ts'
import { everything } from '../../../node-core/contract/owner-scope.ts'
import { exportHandlers } from '../../../node-core/library/export/export.ts'
import type { ExportFile } from '../../../node-core/library/imports/formats/format.ts'
import { memoryAccess } from '../../../node-core/library/imports/reading/access.ts'
import { openZip } from '../../../node-core/library/imports/reading/archives/zip.ts'
import type { TestStore } from './store.ts'

export type ExportInput = Parameters<ReturnType<typeof exportHandlers>['export.get']>[0]
export const call = (node: TestStore): Call<(typeof store)['export.get']> => ({
  caller: 'local',
  account: node.account.did,
  capabilities: [],
  scope: everything,
  signal: new AbortController().signal,
})
export const handlersOf = (node: TestStore) =>
  exportHandlers({ library: node.library, accountOf: () => node.account, blobs: node.blobs, clock: node.clock })

export async function exported(node: TestStore, input: ExportInput = {}): Promise<Buffer> {
  const download = await handlersOf(node)['export.get'](input, call(node))
  return Buffer.concat(await Array.fromAsync(download.open(undefined, new AbortController().signal)))
}
export const opened = async (bytes: Uint8Array) => ({
  name: 'export.zip',
  files: await openZip(memoryAccess(bytes), 'export.zip'),
})
export const textOf = async (file: ExportFile | undefined): Promise<string> =>
  Buffer.from((await file?.bytes(2 ** 30)) ?? []).toString()

export const importInto = async (node: TestStore, bytes: Uint8Array) => (await node.run(await opened(bytes))).report

/** An export's content by file name. Blobs appear as hashes, and the manifest lacks the account and the time. */
export async function contentOf(bytes: Uint8Array): Promise<Map<string, unknown>> {
  const found = new Map<string, unknown>()
  for (const file of (await opened(bytes)).files) {
    const content = await file.bytes(2 ** 30)
    // File names end in ten characters of an id, which depends on the owner.
    const name = file.path.replace(/ [a-z2-7]{10}(?=\.\w+$)/, '')
    const value =
      file.path.endsWith('.json') && !file.path.startsWith('blobs/')
        ? JSON.parse(Buffer.from(content).toString())
        : createHash('sha256').update(content).digest('hex')
    if (name === 'vivim-export.json') {
      delete value.account
      delete value.exported
    }
    found.set(found.has(name) ? `${name}#${file.path}` : name, value)
  }
  return found
}

export const png: Attachment = {
  type: 'attachment',
  kind: 'image',
  name: 'a picture.png',
  mime: 'image/png',
  pointer: 'file://a',
}
export const sample = (blob: string): Conversation => ({
  source: 'chatgpt',
  key: 'c-1',
  title: 'Tea: "green"/black? <ok>',
  created: Date.UTC(2026, 4, 1, 12, 30),
  updated: Date.UTC(2026, 4, 2),
  model: 'gpt-x',
  project: { id: 'p', name: 'Kitchen' },
  starred: true,
  tags: ['drinks'],
  current: 'c',
  extra: { gizmo: { b: [1, null, 'x'] } },
  messages: [
    { id: 'sys', parent: null, role: 'system', hidden: true, folded: true, parts: [{ type: 'text', text: 'Be brief.' }] },
    {
      id: 'a',
      parent: 'sys',
      role: 'user',
      time: Date.UTC(2026, 4, 1, 12, 30),
      parts: [
        { type: 'text', text: 'How long?' },
        { ...png, blob },
      ],
    },
    { id: 'b', parent: 'a', role: 'assistant', time: 5, model: 'gpt-x', parts: [{ type: 'text', text: 'Five minutes.' }] },
    {
      id: 'c',
      parent: 'a',
      role: 'assistant',
      time: 4,
      updated: 9,
      model: 'gpt-y',
      extra: { weight: 0.5 },
      parts: [
        { type: 'reasoning', text: 'Hm </details> hm' },
        { type: 'tool-call', name: 'clock', input: { q: '```' } },
        { type: 'tool-result', text: 'done', error: true },
        { type: 'text', text: 'Three minutes.\n```sh\nboil', citations: [{ url: 'x' }] },
        { type: 'unknown', kind: 'hologram', raw: { w: 1 } },
      ],
    },
  ],
})

export function message(id: string, parent: string | null, text: string): Message {
  return { id, parent, role: 'user', parts: [{ type: 'text', text }] }
}
