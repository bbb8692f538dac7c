import { expect, it } from 'vitest'
import { badgeCount, isBusy, type NodeSnapshot, noticesOf } from './notices.ts'

const nothing: NodeSnapshot = { imports: [], waiting: [], pairing: false, nodes: [], backupFailed: null }
const run = (id: string, state: string, conversations = 2) => ({ id, name: `${id}.zip`, state, conversations, format: 'chatgpt' })

it('shows one notification when an import finishes or fails, and one combined notification when two finish together', () => {
  const before: NodeSnapshot = { ...nothing, imports: [run('a', 'importing'), run('b', 'waiting'), run('old', 'done')] }
  expect(noticesOf(undefined, { ...nothing, imports: [run('old', 'done')] })).toEqual([])
  expect(noticesOf(before, before)).toEqual([])
  expect(isBusy(before)).toBe(true)
  const after: NodeSnapshot = { ...nothing, imports: [run('a', 'done', 3), run('b', 'failed'), run('old', 'done')] }
  expect(noticesOf(before, after)).toEqual([
    { kind: 'import-done', count: 1, names: ['a.zip'], conversations: 3, path: '/import/a' },
    { kind: 'import-failed', count: 1, names: ['b.zip'], conversations: 0, path: '/import/b' },
  ])
  expect(noticesOf(after, after)).toEqual([])
  const quick: NodeSnapshot = { ...nothing, imports: [run('c', 'done'), run('d', 'done')] }
  expect(noticesOf(nothing, quick)).toMatchObject([{ kind: 'import-done', count: 2, conversations: 4, path: '/import' }])
})

it('shows no notification when a watched Claude Code session is imported automatically, unless the import fails', () => {
  const session = { ...run('a', 'done'), format: 'claude-code' }
  const kindsOf = (one: NodeSnapshot['imports'][number]) =>
    noticesOf(nothing, { ...nothing, imports: [one] }).map(({ kind }) => kind)
  expect(kindsOf({ ...session, watched: true })).toEqual([])
  expect(kindsOf({ ...session, watched: true, state: 'failed' })).toEqual(['import-failed'])
  expect(kindsOf(session)).toEqual(['import-done'])
  expect(kindsOf({ ...run('download', 'done'), watched: true })).toEqual(['import-done'])
})

it('shows one notification when a new device is waiting to be paired, even on the first status check after startup', () => {
  const now: NodeSnapshot = { ...nothing, waiting: [{ pairing: 'p', name: 'phone' }], pairing: true }
  expect(noticesOf(undefined, now)).toMatchObject([{ kind: 'pairing', names: ['phone'], path: '/settings/devices' }])
  expect(noticesOf(now, now)).toEqual([])
})

it('shows one notification when syncing with another node starts failing, and one for each new backup failure', () => {
  const fine: NodeSnapshot = { ...nothing, nodes: [{ id: 'n', url: 'https://n', trouble: false }] }
  const bad: NodeSnapshot = { ...fine, nodes: [{ id: 'n', url: 'https://n', trouble: true }], backupFailed: 5 }
  expect(noticesOf(fine, bad).map(({ kind }) => kind)).toEqual(['sync', 'backup'])
  expect(noticesOf(bad, bad)).toEqual([])
  expect(noticesOf(bad, { ...bad, backupFailed: 6 }).map(({ kind }) => kind)).toEqual(['backup'])
  expect(badgeCount(bad)).toBe(2)
  expect(badgeCount(nothing)).toBe(0)
})
