/** 0.5.0 stored caches and chat keys in its engine's format: V8's 15 under Node, and 16 in Electron. */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { connectedToMail, mailMachine, soon, trusting } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { deadEnd } from '../../kit/network/dead-end.ts'
import { redeem } from '../../kit/nodes/hosting.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { followNode } from '../../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../../kit/nodes/released-node.ts'
import { requires } from '../../kit/requires.ts'
import { textsOn } from '../simulator/computer-world.ts'

vi.setConfig({ testTimeout: 300_000 })

describe.for(['Node', 'Electron'])('0.5.0 in %s', (engine) => {
  async function released() {
    const machine = await releasedMachine({}, releases['0.5.0'])
    if (engine === 'Electron')
      machine.environment['NODE_OPTIONS'] = `--import=${new URL('../../electron/v8-format.mjs', import.meta.url)}`
    return machine
  }
  async function befriend(ada: ProcessNode, bo: ProcessNode): Promise<string> {
    await bo.call('people.follow', { who: await ada.invite() })
    await ada.call('people.follow', { who: await bo.invite() })
    return (await bo.call('chats.open', { who: ada.did })).id
  }
  async function talk(chat: string, nodes: ProcessNode[], text: string): Promise<void> {
    for (const node of nodes) {
      await node.call('chats.open', { who: nodes.find((other) => other !== node)?.did ?? '' })
      const sent = await node.call('chats.send', { chat, text: `${text} ${nodes.indexOf(node)}` })
      for (const reader of nodes) await soon(() => textsOn(reader)).toContain(sent.text)
    }
  }
  /** Drafts belong to a signed-in window. */
  async function windowOf(node: ProcessNode) {
    const { link } = (await node.machine.done(['link', '--json'])).json()
    return await redeem(node.origin, link)
  }

  it('leaves a store and a backup that open whole, with a private chat that goes on', async (context) => {
    await requires(context, 'release')
    await using old = await userOn(await released(), 'ada')
    await using bo = await userOn(await newMachine(), 'bo')
    const chat = await befriend(old, bo)
    await talk(chat, [bo, old], 'Before')
    await bo.call('shares.create', { comment: 'For everyone', policy: { public: true } })
    await soon(() => textsOn(old)).toContain('For everyone')
    const { id: conversation } = await old.call('library.capture', { text: 'Walnuts ripen in October.' })
    await old.call('positions.set', { conversation, index: 0 })
    await (await windowOf(old)).call('drafts.set', { place: 'feed', text: 'Half a thought' })
    const stateOf = async (node: ProcessNode) => ({
      texts: await textsOn(node),
      positions: (await node.call('positions.list', {})).items.map(({ time, progress }) => ({ time, progress })),
      work: (await node.call('conversations.work', { conversation })).tokens,
      draft: await (await windowOf(node)).call('drafts.get', { place: 'feed' }),
      notifications: (await node.call('notifications.list', {})).items.map(({ id }) => id),
    })
    const before = await stateOf(old)
    expect(before).toMatchObject({ positions: [{ progress: 1 }], draft: { text: 'Half a thought' } })
    const [backup, phrase] = ['backup.vivim', 'phrase.txt'].map((name) => join(old.machine.folder, name))
    await old.machine.done(['backup', backup])
    writeFileSync(phrase, (await old.call('account.phrase', {})).phrase)
    await old.stop()

    const upgraded = await newMachine({ bare: true })
    cpSync(old.machine.data, upgraded.data, { recursive: true })
    await using ada = await userOn(upgraded, 'ada', ['--allow-loopback-peers', '--port', new URL(old.origin).port])
    expect(await stateOf(ada)).toEqual(before)
    // With Ada off, nobody can send this again under new keys.
    await ada.stop()
    await bo.call('chats.send', { chat, text: 'While away' })
    await ada.start()
    await bo.call('delivery.retry', {})
    await soon(() => textsOn(ada)).toContain('While away')
    await talk(chat, [ada, bo], 'After')
    expect((await ada.call('chats.messages', { chat })).items.filter(({ event }) => event)).toEqual([])
    for (const node of [ada, bo]) await node.stop()

    const fresh = await newMachine({ bare: true })
    await fresh.done(['restore', backup, '--phrase-file', phrase])
    await using restored = await userOn(fresh, 'ada')
    expect(await stateOf(restored)).toEqual(before)
  })

  it('exchanges mail with a newer computer of the same account, in both directions', async (context) => {
    for (const requirement of ['release', 'mail'] as const) await requires(context, requirement)
    await using relay = await mailRelay()
    // That address cannot be reached, so all have only mail.
    const settings = { mail: true, publicUrl: `https://${await deadEnd()}` }
    await using bo = await userOn(await mailMachine([relay]), 'bo', undefined, settings)
    await using older = await userOn(await trusting([relay], await released()), 'ada', undefined, settings)
    for (const node of [bo, older]) await connectedToMail(node, 1)
    const chat = await befriend(older, bo)
    const second = await mailMachine([relay])
    await followNode(second, older.machine, older.origin)
    await using newer = await userOn(second, 'ada', undefined, settings)
    await connectedToMail(newer, 1)
    await soon(async () => (await older.call('computers.list', {})).items).toHaveLength(1)

    for (const [home, away, round] of [
      [older, newer, 'First'],
      [newer, older, 'Second'],
    ] as const) {
      await away.stop()
      await home.call('delivery.set-home', {})
      await talk(chat, [bo, home], round)
      // Public posts and notifications are cached rows, which reach the other computer only in its partner's mail.
      await bo.call('shares.create', { comment: `${round} post`, policy: { public: true } })
      await soon(() => textsOn(home)).toContain(`${round} post`)
      const texts = await textsOn(home)
      for (const node of [bo, home]) await node.stop()
      await away.start()
      await soon(() => textsOn(away)).toEqual(texts)
      for (const node of [bo, home]) await node.start()
    }
  })
})
