/** The rules that take hours or minutes, on fake timers and with a stand-in for the node. */
import { writeFileSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { storeFiles } from '../../../adapters/storage-sqlite/files.ts'
import type { Background } from '../../../adapters/storage-sqlite/holder.ts'
import { HOUR, MINUTE } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Context, OpenKeychainOptions } from '../../cli/context.ts'
import { runInBackground } from './background.ts'

beforeEach(
  () => void vi.useFakeTimers({ toFake: ['Date', 'performance', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] }),
)
afterEach(() => void vi.useRealTimers())

/** `refusals` is how often the keychain is locked. */
function start(background: Background, refusals = 0) {
  const dataDirectory = testFolder()
  const files = storeFiles(dataDirectory)
  writeFileSync(files.store, 'a library')
  const stopping = new AbortController()
  const seen = { tries: [] as number[], said: '', isServing: false, code: undefined as number | undefined, request() {} }
  async function open(_config: unknown, { onRequest = () => {} }: OpenKeychainOptions) {
    if (seen.tries.push(Date.now()) <= refusals) throw new VivimError('keychain-unavailable', 'It is locked.')
    writeFileSync(files.running, '')
    Object.assign(seen, { isServing: true, request: onRequest })
    const node = {
      listen: async () => ({ url: 'http://127.0.0.1:1' }),
      replaced: new Promise(() => {}),
      finishSending: async () => 0,
      [Symbol.asyncDispose]: async () => Object.assign(seen, { isServing: false }),
    }
    return { node }
  }
  const terminal = { streams: { input: Readable.from([]) }, say: (text: string) => (seen.said += text) }
  const context: object = {
    dataDirectory,
    terminal,
    signal: stopping.signal,
    config: () => ({ dataDirectory, roles: ['pds'] }),
    open,
  }
  const own = { closeInherited() {}, limitHeap() {}, tellStarter() {} }
  const ended = runInBackground(context as Context, background, {}, own).then((code) => Object.assign(seen, { code }))
  async function stop(): Promise<void> {
    stopping.abort()
    await ended
  }
  return { seen, stop }
}

/** Lets real files be read between the fake seconds. */
async function passUntil(isDone: () => unknown): Promise<void> {
  for (let seconds = 0; !isDone(); seconds++) {
    expect(seconds).toBeLessThan(1000)
    await stat(import.meta.filename)
    vi.advanceTimersByTime(1000)
  }
}
async function skip(milliseconds: number): Promise<void> {
  vi.setSystemTime(Date.now() + milliseconds)
  const later = Date.now() + 5000
  await passUntil(() => Date.now() > later)
}

it('ends the agents’ node four hours after its last request', async () => {
  const { seen } = start('agents')
  await passUntil(() => seen.isServing)
  await skip(3 * HOUR)
  seen.request()
  await skip(4 * HOUR - MINUTE)
  expect(seen.isServing).toBe(true)
  await skip(MINUTE)
  await passUntil(() => seen.code !== undefined)
  expect(seen).toMatchObject({ isServing: false, code: 0, tries: [expect.any(Number)] })
})

it.each(['user', 'service'] as const)('keeps running without requests when started by: %s', async (background) => {
  const { seen, stop } = start(background)
  await passUntil(() => seen.isServing)
  await skip(24 * HOUR)
  expect(seen.isServing).toBe(true)
  await stop()
})

it('starts the service once the keychain is unlocked', async () => {
  const { seen, stop } = start('service', 2)
  await passUntil(() => seen.isServing)
  expect([seen.tries.length, seen.said]).toEqual([3, ''])
  await stop()
})

it('ends the service with 0 and the reason after three more tries of a locked keychain', async () => {
  const { seen } = start('service', Number.POSITIVE_INFINITY)
  await passUntil(() => seen.code !== undefined)
  expect(seen).toMatchObject({ code: 0, said: expect.stringContaining('It is locked.') })
  const pauses = seen.tries.slice(1).map((time, at) => time - (seen.tries[at] ?? 0))
  expect(pauses.map((pause, at) => pause >= ([15_000, MINUTE, 5 * MINUTE][at] ?? 0))).toEqual([true, true, true])
})

it.each(['agents', 'user'] as const)('reports a locked keychain at once when started by: %s', async (background) => {
  const { seen } = start(background, 1)
  await passUntil(() => seen.code !== undefined)
  expect(seen).toMatchObject({ tries: [expect.any(Number)], said: expect.stringContaining('It is locked.') })
})
