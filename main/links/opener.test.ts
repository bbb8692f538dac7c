import { expect, it } from 'vitest'
import type { FromNode, ToNode } from '../../node-core/contract/desktop/desktop.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { ImportId } from '../../node-core/contract/ids.ts'
import type { NodeState } from '../node/node-state.ts'
import { createOpener, waitForNode } from './opener.ts'
import { groupPaths } from './paths.ts'

it('groups opened files into one import per file, except that the files of a multi-part export share one import', () => {
  expect(groupPaths(['/a/x.zip', '/b/y.zip'])).toEqual([['/a/x.zip'], ['/b/y.zip']])
  expect(groupPaths(['/a/manifest-1.json', '/a/part-1.zip'])).toEqual([['/a/manifest-1.json', '/a/part-1.zip']])
  expect(groupPaths(['/manifest-x.json'])).toEqual([['/manifest-x.json']])
  expect(groupPaths([])).toEqual([])
})

function stage() {
  const output: ToNode[] = []
  const subscribers = new Set<(message: FromNode) => void>()
  const listeners = new Set<(state: NodeState) => void>()
  const ready = Promise.withResolvers<{ origin: string; token: string }>()
  const open = createOpener({
    address: () => ready.promise,
    onMessage: (listener) => {
      subscribers.add(listener)
      return () => subscribers.delete(listener)
    },
    on: (listener) => {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
    post: (message) => void output.push(message),
  })
  const answer = (message: FromNode) => {
    for (const subscriber of subscribers) subscriber(message)
  }
  const become = (state: NodeState) => {
    for (const listener of listeners) listener(state)
  }
  return { open, output, ready: () => ready.resolve({ origin: '', token: '' }), answer, become, subscribers, listeners }
}
const settled = () => new Promise((resolve) => setImmediate(resolve))

it('gives each request to open a file its own reply when the node answers two requests in reverse order', async () => {
  const { open, output, ready, answer, subscribers, listeners } = stage()
  const one = open(['/a'])
  const two = open(['/b'])
  await settled()
  expect(output).toEqual([])
  ready()
  await settled()
  expect(output).toEqual([
    { type: 'open', request: 1, paths: ['/a'] },
    { type: 'open', request: 2, paths: ['/b'] },
  ])
  answer({ type: 'opened', request: 2, answer: { code: 'not-found', text: 'gone' } })
  answer({ type: 'opened', request: 1, answer: { import: 'i' as ImportId } })
  expect(await one).toBe('i')
  await expect(two).rejects.toMatchObject({ code: 'not-found', detail: 'gone' })
  expect(subscribers.size + listeners.size).toBe(0)
})

it('rejects a pending request to open a file with “unavailable” when the node process restarts', async () => {
  const { open, ready, become } = stage()
  const opened = open(['/a'])
  ready()
  await settled()
  become({ state: 'starting' })
  await expect(opened).rejects.toMatchObject({ code: 'unavailable' })
})

it('waits to import opened files until the node is both unlocked and ready, even if the node starts and stops meanwhile', async () => {
  const listeners = new Set<(state: NodeState) => void>()
  const become = (state: NodeState) => {
    for (const listener of [...listeners]) listener(state)
  }
  let opened = false
  let there = false
  void waitForNode({
    address: async () => {
      if (!opened) throw new VivimError('passphrase-needed')
      return { origin: '', token: '' }
    },
    on: (listener) => {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }).then(() => {
    there = true
  })
  for (const state of ['starting', 'ready', 'stopped'] as const) {
    await settled()
    become({ state })
  }
  await settled()
  expect(there).toBe(false)
  opened = true
  become({ state: 'ready' })
  await settled()
  expect(there).toBe(true)
  expect(listeners.size).toBe(0)
})
