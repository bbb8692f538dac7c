import { expect, it } from 'vitest'
import type { FromNode, ToNode } from '../../node-core/contract/desktop/desktop.ts'
import type { KeysAnswer, KeysTask } from '../../node-core/contract/desktop/desktop-keys.ts'
import type { KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { NodeState } from '../node/node-state.ts'
import type { IpcCaller } from './handlers.ts'
import { createRestore } from './restore.ts'

const asker = { sender: {} } as IpcCaller
const words = 'all my words'

/** A node that says and becomes what the test has it. */
function stage({ holds = false, file = '/media/usb/a.backup' as string | null, agrees = true, givesUp = true } = {}) {
  const did: string[] = []
  const subscribers: ((message: FromNode) => void)[] = []
  const listeners: ((state: NodeState) => void)[] = []
  let shown: KeysState = { is: 'open' }
  const restore = createRestore({
    keys: {
      async task(asked: KeysTask): Promise<KeysAnswer> {
        did.push(asked.do)
        return { holds }
      },
      restore: (phrase, backup) => void did.push(`next: ${phrase} ${backup}`),
    },
    node: {
      onMessage: (listener) => {
        subscribers.push(listener)
        return () => undefined
      },
      on: (listener) => {
        listeners.push(listener)
        return () => undefined
      },
      post: ({ type }: ToNode) => void did.push(type),
      restart: async () => void did.push('restart'),
    },
    shown: () => shown,
    chooseBackup: async (kind) => {
      did.push(`choose ${kind}`)
      return file ?? undefined
    },
    mayPutAside: async () => {
      did.push('ask')
      return agrees && 'replace'
    },
    mayGiveUp: async () => {
      did.push('ask to stop')
      return givesUp
    },
    changed: () => undefined,
  })
  const say = (message: FromNode) => subscribers.forEach((onMessage) => void onMessage(message))
  const begin = async (from: 'file' | 'folder' | 'words') =>
    await restore.handlers['restore.begin']({ phrase: words, from }, asker)
  return {
    restore,
    did,
    begin,
    say,
    become: (state: NodeState) => listeners.forEach((listen) => void listen(state)),
    show: (state: KeysState) => {
      shown = state
    },
    /** Until the words have opened the backup. */
    async started() {
      const answer = begin('file')
      await expect.poll(() => did.at(-1)).toBe('restart')
      say(half)
      await answer
    },
  }
}
const half = { type: 'restoring', done: 1, total: 2 } as const
const opening = { type: 'restoring', done: 0, total: 0 } as const
const damaged = { is: 'failed', code: 'storage-corrupt', text: '' } as const

it('restores a backup by checking the recovery phrase, asking for the backup file and then restarting the node process', async () => {
  const { restore, did, begin, started, say, become } = stage()
  await started()
  expect(did).toEqual(['check-phrase', 'choose file', `next: ${words} /media/usb/a.backup`, 'restart'])
  expect(restore.state).toEqual({ is: 'restoring', done: 1, total: 2 })
  say(opening)
  say({ type: 'restored', aside: '/data/before', holds: true, devices: [] })
  become({ state: 'ready' })
  expect(restore.state).toEqual({ is: 'restored', aside: '/data/before', holds: true, devices: [] })
  void restore.handlers['restore.seen'](undefined, asker)
  expect([restore.state, did.at(-1)]).toEqual([undefined, 'restored-seen'])
  const first = begin('words')
  await expect.poll(() => did.at(-1)).toBe('restart')
  await expect(begin('words')).rejects.toMatchObject({ code: 'conflict' })
  say(opening)
  await first
})

it('cancels an account restore when the user declines to replace their data or picks no backup', async () => {
  const refused = stage({ holds: true, agrees: false })
  await expect(refused.begin('words')).rejects.toMatchObject({ code: 'cancelled' })
  expect(refused.did).toEqual(['check-phrase', 'ask'])
  const nothing = stage({ file: null })
  await expect(nothing.begin('folder')).rejects.toMatchObject({ code: 'cancelled' })
  expect(nothing.did).toEqual(['check-phrase', 'choose folder'])
  const locked = stage()
  for (const state of [
    { is: 'locked', by: 'idle', how: 'click' },
    { ...damaged, code: 'storage-full' },
  ] as const) {
    locked.show(state)
    await expect(locked.begin('words')).rejects.toMatchObject({ code: 'conflict' })
  }
  expect(locked.did).toEqual([])
})

it('fails a backup restore with “phrase-mismatch” for a wrong recovery phrase, and “backup-damaged” for a damaged backup', async () => {
  const { restore, did, begin, started, say, become } = stage()
  const wrong = begin('file')
  await expect.poll(() => did.at(-1)).toBe('restart')
  say({ type: 'not-restored', code: 'phrase-mismatch', text: '' })
  await expect(begin('file')).rejects.toMatchObject({ code: 'conflict' })
  become({ state: 'ready' })
  await expect(wrong).rejects.toMatchObject({ code: 'phrase-mismatch' })
  expect(restore.state).toBeUndefined()
  did.length = 0
  await started()
  say({ type: 'not-restored', code: 'backup-damaged', text: 'It breaks off.' })
  expect(restore.state).toEqual({ is: 'not-restored', code: 'backup-damaged', text: 'It breaks off.' })
})

it('keeps showing the “database is damaged” screen while a backup restore fails on an invalid recovery phrase', async () => {
  const { restore, did, begin, show, say, become } = stage()
  show(damaged)
  const wrong = begin('file')
  await expect.poll(() => did).toEqual(['choose file', `next: ${words} /media/usb/a.backup`, 'restart'])
  expect(restore.state).toEqual(damaged)
  say({ type: 'not-restored', code: 'phrase-invalid', text: '' })
  expect(restore.state).toEqual(damaged)
  become({ state: 'failed', error: new VivimError('storage-corrupt'), again: false })
  await expect(wrong).rejects.toMatchObject({ code: 'phrase-invalid' })
  expect(restore.state).toBeUndefined()
})

it('shows no error after the user cancels a backup restore', async () => {
  const { restore, did, started, say } = stage()
  await started()
  void restore.handlers['restore.cancel'](undefined, asker)
  expect(did.at(-1)).toBe('cancel-restore')
  say({ type: 'not-restored', code: 'cancelled', text: '' })
  expect(restore.state).toBeUndefined()
})

it('fails a backup restore with “unavailable” when the node process restarts in the middle of the restore', async () => {
  const { restore, did, begin, started, become } = stage()
  await started()
  become({ state: 'starting' })
  expect(restore.state).toMatchObject({ is: 'restoring' })
  become({ state: 'ready' })
  expect(restore.state).toMatchObject({ is: 'not-restored', code: 'unavailable' })
  did.length = 0
  const early = begin('file')
  await expect.poll(() => did.at(-1)).toBe('restart')
  become({ state: 'ready' })
  await expect(early).rejects.toMatchObject({ code: 'unavailable' })
})

it('asks the user to confirm only once when two requests to stop the node arrive together during a backup restore', async () => {
  const { restore, did, started, say } = stage({ givesUp: false })
  expect(restore.mayStop()).toBeUndefined()
  await started()
  expect(await Promise.all([restore.mayStop(), restore.mayStop()])).toEqual([false, false])
  expect(did.filter((one) => one === 'ask to stop')).toHaveLength(1)
  say(opening)
  expect(restore.mayStop()).toBeUndefined()
})
