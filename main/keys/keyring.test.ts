import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { ToNode } from '../../node-core/contract/desktop/desktop.ts'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { superviseNode } from '../node/node-process.ts'
import { createKeyring } from './index.ts'

const folder = fileFolder()
const settled = () => new Promise<void>((resolve) => setImmediate(resolve))

/** A keyring whose node is moved by hand; `touch`: the system's own question who is there. */
async function stage(touch?: (why: string) => Promise<void>) {
  const shown: { phrase: string; closing: AbortSignal; close: () => void }[] = []
  const nodes: { received: ToNode[]; say: (message: object) => void; exit: () => void }[] = []
  const timers: (() => void)[] = []
  const fork = () => {
    let onMessage: (message: unknown) => void = () => {}
    let ended: (code: number) => void = () => {}
    const received: ToNode[] = []
    nodes.push({ received, say: (message) => onMessage(message), exit: () => ended(1) })
    return {
      post: (message: ToNode) => void received.push(structuredClone(message)),
      onMessage: (listener: typeof onMessage) => {
        onMessage = listener
      },
      onErrors: () => undefined,
      onExit: (listener: typeof ended) => {
        ended = listener
      },
      kill: () => ended(137),
    }
  }
  const later = (_: number, work: () => void) => {
    timers.push(work)
    return () => undefined
  }
  const keyring = createKeyring({
    folder: mkdtempSync(join(folder, 'app-')),
    store: '',
    sealedBy: () => '',
    touch,
    random: (size) => new Uint8Array(size),
    screen: { on: () => undefined, getSystemIdleTime: () => 0, getSystemIdleState: () => 'active' },
    clearWindows: () => undefined,
    tell: () => undefined,
    repeat: () => undefined,
    chooseBackup: async () => undefined,
    mayPutAside: async () => false,
    mayGiveUp: async () => false,
    showPhrase: (phrase, _, closing) => new Promise((close) => void shown.push({ phrase, closing, close })),
    start: (keys) =>
      superviseNode({
        fork,
        later,
        onMessage: keys.onMessage,
        now: () => 1,
        onCrash: () => undefined,
        options: async () => await keys.gather(),
      }),
  })
  const last = () => {
    const found = nodes.at(-1)
    if (!found) throw new Error('no node')
    return found
  }
  const ready = async (backend: 'file' | 'os') => {
    await settled()
    last().say({ type: 'keys-place', place: { backend, name: 'it' } })
    last().say({ type: 'ready', origin: 'http://127.0.0.1:4747' })
    last().say({ type: 'session', token: 't', expiresAt: 1 })
  }
  const { handlers } = keyring
  /** As after a person typed the passphrase at the start. */
  const typed = async () => {
    await settled()
    last().say({ type: 'failed', code: 'passphrase-needed', text: '' })
    handlers['keys.passphrase']({ passphrase: 'the right one' }, undefined)
    last().exit()
    await ready('file')
  }
  const unlock = async (passphrase?: string) =>
    await handlers['locks.unlock'](passphrase === undefined ? {} : { passphrase }, undefined)
  const show = async (passphrase?: string) =>
    await handlers['phrase.show'](passphrase === undefined ? {} : { passphrase }, { sender: {} as Electron.WebContents })
  /** The node answers what it was asked last; what that was. */
  const answer = async (answered: object) => {
    await settled()
    const asked = last().received.findLast((message) => message.type === 'keys')
    last().say({ type: 'keys-answer', ask: asked?.ask, ...answered })
    await settled()
    return asked?.task.do
  }
  return { keyring, nodes, timers, last, ready, typed, unlock, handlers, shown, show, answer }
}

it('unlocks the app’s windows only with the right passphrase, even while the node process is restarting', async () => {
  const { keyring, last, timers, typed, unlock } = await stage()
  await typed()
  keyring.locks.lockWindows()
  last().exit()
  timers.at(-1)?.()
  await settled()
  expect(keyring.state()).toMatchObject({ is: 'locked', how: 'passphrase' })
  await expect(unlock()).rejects.toMatchObject({ code: 'passphrase-needed' })
  await expect(unlock('not the one')).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
  expect(keyring.locks.state.is).toBe('windows')
  await unlock('the right one')
  expect(keyring.locks.state.is).toBe('open')
})

it('refuses to unlock the app’s windows without a passphrase, even when the node process has failed to start', async () => {
  const { keyring, last, timers, typed, unlock } = await stage()
  await typed()
  keyring.locks.lockWindows()
  last().exit()
  timers.at(-1)?.()
  last().say({ type: 'failed', code: 'storage-full', text: '' })
  expect(keyring.state()).toMatchObject({ is: 'failed' })
  await expect(unlock()).rejects.toMatchObject({ code: 'passphrase-needed' })
  expect(keyring.locks.state.is).toBe('windows')
})

it('restarts the node process only when the right passphrase is entered, after repeated crashes ended automatic restarts', async () => {
  const { keyring, nodes, last, timers, typed, unlock } = await stage()
  await typed()
  keyring.locks.lockWindows()
  const asked = unlock('the right one')
  last().exit()
  await expect(asked).rejects.toMatchObject({ code: 'unavailable' })
  while (keyring.node.state.state !== 'given-up') {
    timers.at(-1)?.()
    last().exit()
  }
  const started = nodes.length
  await expect(unlock('not the one')).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
  expect(nodes.length).toBe(started)
  await unlock('the right one')
  expect(keyring.state()).toEqual({ is: 'opening' })
  expect(nodes.length).toBe(started + 1)
})

it('unlocks a fully locked app (node process stopped) only after authentication by the operating system succeeds', async () => {
  const answers: (Error | undefined)[] = []
  let asked = 0
  const { keyring, nodes, last, ready, unlock, handlers } = await stage(async () => {
    asked++
    const refused = answers.shift()
    if (refused) throw refused
  })
  await ready('os')
  keyring.locks.lockWindows()
  const closed = handlers['locks.everything'](undefined, undefined)
  last().exit()
  await closed
  keyring.node.start()
  await settled()
  expect(nodes.length).toBe(1)
  answers.push(new Error('nobody answered'))
  await expect(unlock()).rejects.toMatchObject({ code: 'cancelled' })
  expect(keyring.state()).toEqual({ is: 'closed' })
  await unlock()
  await settled()
  expect([asked, keyring.locks.state.is, nodes.length]).toEqual([2, 'open', 2])
})

it('rejects an unlock with “conflict” when the app is locked again while system authentication is pending', async () => {
  let answer = () => {}
  const { keyring, last, ready, unlock } = await stage(() => new Promise((resolve) => (answer = resolve)))
  await ready('os')
  keyring.locks.lockWindows()
  const asked = unlock()
  const closed = keyring.locks.lockEverything()
  last().exit()
  await closed
  answer()
  await expect(asked).rejects.toMatchObject({ code: 'conflict' })
  expect(keyring.state()).toEqual({ is: 'closed' })
})

const phrase = () => new TextEncoder().encode('all my words')

it('shows the recovery phrase after the right passphrase is entered, and hides the phrase when the app locks', async () => {
  const asked: string[] = []
  const { keyring, typed, show, shown, answer, unlock } = await stage(async (why) => void asked.push(why))
  await typed()
  await expect(show()).rejects.toMatchObject({ code: 'passphrase-needed' })
  const wrong = expect(show('not the one')).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
  expect(await answer({ failed: { code: 'keychain-wrong-passphrase', text: '' } })).toBe('check')
  await wrong
  const right = show('the right one')
  expect(await answer({})).toBe('check')
  const handed = phrase()
  expect(await answer({ phrase: handed })).toBe('phrase')
  expect(shown).toMatchObject([{ phrase: 'all my words', closing: { aborted: false } }])
  expect(handed.every((byte) => byte === 0)).toBe(true)
  keyring.locks.lockWindows('idle')
  expect(shown[0]?.closing.aborted).toBe(true)
  shown[0]?.close()
  await right

  await expect(show('the right one')).rejects.toMatchObject({ code: 'conflict' })
  const opened = unlock('the right one')
  await answer({})
  await opened
  // The lock closes while the node is asked.
  const late = expect(show('the right one')).rejects.toMatchObject({ code: 'conflict' })
  await answer({})
  keyring.locks.lockWindows()
  await answer({ phrase: phrase() })
  await late
  expect(shown).toHaveLength(1)
  // The passphrase may have been given to the keys by who is there now.
  expect(asked).toEqual(['phrase.touch', 'phrase.touch'])
})

it('refuses to show the recovery phrase when system authentication fails or the node process has exited', async () => {
  const asked: string[] = []
  let refuses = true
  const { last, ready, show, shown, answer } = await stage(async (why) => {
    asked.push(why)
    if (refuses) throw new Error('nobody answered')
  })
  await ready('os')
  await expect(show()).rejects.toMatchObject({ code: 'cancelled' })
  expect(last().received.filter(({ type }) => type === 'keys')).toEqual([])
  refuses = false
  const showing = show()
  await answer({ phrase: phrase() })
  shown[0]?.close()
  await showing
  expect(asked).toEqual(['phrase.touch', 'phrase.touch'])
  last().exit()
  await expect(show()).rejects.toMatchObject({ code: 'conflict' })
})

it('leaves a request for the node’s HTTP address unanswered while an account is being restored', async () => {
  const { keyring, last, ready, handlers, answer } = await stage()
  await ready('os')
  const inProgress = handlers['restore.begin']({ phrase: 'all my words', from: 'words' }, { sender: {} as Electron.WebContents })
  expect(await answer({ holds: false })).toBe('check-phrase')
  last().exit()
  await settled()
  const start = last().received.find((message) => message.type === 'start')
  expect(Buffer.from(start?.keys?.restore?.phrase ?? []).toString()).toBe('all my words')
  last().say({ type: 'restoring', done: 1, total: 2 })
  await inProgress
  // Files opened with the app wait for the restore, and the updater does not see the node as idle.
  await expect(keyring.node.address(AbortSignal.timeout(20))).rejects.toMatchObject({ code: 'cancelled' })
  await handlers['locks.everything'](undefined, undefined)
  expect([keyring.locks.state.is, keyring.state().is]).toEqual(['open', 'restoring'])
})
