/** Records what limits a reader: hidden words, own names, a scheduled share, saved copies, a block and a token. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Machine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { imported } from './copies-scenario.ts'
import { delivered, saveStore } from './scenario.ts'
import { socialSnapshot } from './snapshot.ts'

/** An export of ChatGPT with one chat, whose turns alternate between the user and the assistant. */
export function chatOf(id: string, turns: string[], metadata: object = {}): string {
  const mapping = turns.map((text, index) => {
    const message = {
      id: `turn-${index}`,
      author: { role: index % 2 ? 'assistant' : 'user' },
      create_time: 1_750_000_000 + index,
      content: { content_type: 'text', parts: [text] },
      metadata: index === turns.length - 2 ? metadata : {},
    }
    return [message.id, { id: message.id, parent: index ? `turn-${index - 1}` : null, message }]
  })
  const current_node = `turn-${turns.length - 1}`
  return JSON.stringify([
    { id, title: `About ${id}`, create_time: 1_750_000_000, current_node, mapping: Object.fromEntries(mapping) },
  ])
}

export async function recordRestrictions(target: string, newMachine: () => Promise<Machine>): Promise<void> {
  mkdirSync(target)
  await using ada = await userOn(await newMachine(), 'ada')
  await using bo = await userOn(await newMachine(), 'bo')
  await using cy = await userOn(await newMachine(), 'cy')
  const done = <T>(action: Promise<T>): Promise<T> => delivered([ada, bo, cy], action)
  const { id: circle } = await ada.call('circles.create', { name: 'Growers' })
  for (const friend of [bo, cy]) {
    await done(friend.call('people.follow', { who: await ada.invite() }))
    await done(ada.call('people.follow', { who: await friend.invite() }))
    await done(ada.call('circles.invite', { circle, who: friend.did }))
    await done(friend.call('circles.accept', { circle }))
  }
  const words = { words: ['Larkfield'], names: [{ name: 'Adelheid', isOwn: true }] }
  await ada.call('shares.set-words', words)

  const turns = [
    'My sister Marguerite Okonkwo keeps bees at Larkfield.',
    'How many hives does she have?',
    'Four, behind the quince trees.',
    'Then Marguerite should split the strongest hive in May.',
  ]
  const bees = chatOf('bees', turns)
  const original = await imported(ada, 'bees.json', bees)
  const branched = chatOf('swarms', [...turns, 'And if they swarm?', 'Keep an empty hive ready.'], {
    branching_from_conversation_id: 'bees',
  })
  const branch = await imported(ada, 'swarms.json', branched)

  const items = [original]
  const inCircle = { circles: [circle] }
  const hidden = (await done(ada.call('shares.create', { items, hidePersonal: true, redact: ['quince'], policy: inCircle }))).id
  const starts = Date.now() + 24 * 3_600_000
  const scheduled = (await ada.call('shares.create', { items, hidePersonal: true, policy: { public: true, starts } })).id
  const link = await ada.call('shares.create', { items, hidePersonal: true, policy: { link: true } })

  async function savedByBo(word: string, policy: object) {
    const conversation = await imported(ada, `${word}.json`, chatOf(word, [`When do ${word} ripen?`, `Pick ${word} in autumn.`]))
    const post = (await done(ada.call('shares.create', { items: [conversation], policy }))).id
    return { word, post, copy: (await bo.call('feed.save', { id: post })).id }
  }
  const saved = {
    circle: await savedByBo('pears', inCircle),
    gone: await savedByBo('plums', inCircle),
    direct: await savedByBo('figs', { people: [bo.did] }),
    public: await savedByBo('apples', { public: true }),
  }
  await done(ada.call('shares.revoke', { share: saved.gone.post }))

  const { id: chat } = await done(ada.call('chats.open', { who: bo.did }))
  await done(bo.call('chats.send', { chat, text: 'The honey is ready' }))
  const { token } = await ada.call('tokens.create', { name: 'Script' })
  await done(ada.call('people.block', { who: cy.did }))
  const duringBlock = (await done(ada.call('shares.create', { comment: 'Made during the block', policy: inCircle }))).id

  const made = {
    circle,
    chat,
    words,
    original,
    branch,
    exports: { original: bees, branch: branched },
    hidden: { id: hidden, content: (await ada.call('shares.get', { share: hidden })).content },
    scheduled,
    link: { id: link.id, link: link.link },
    saved,
    token,
    duringBlock,
    ada: { did: ada.did, origin: ada.origin },
    bo: { did: bo.did, origin: bo.origin, shows: await socialSnapshot(bo) },
    cy: { did: cy.did, origin: cy.origin },
    time: Date.now(),
  }
  writeFileSync(join(target, 'made.json.gz'), gzipSync(JSON.stringify(made)))
  writeFileSync(join(target, 'phrase.txt'), `${(await ada.call('account.phrase', {})).phrase}\n`)
  await ada.machine.done(['backup', join(target, 'backup.vivim')])
  await Promise.all([ada.stop(), bo.stop(), cy.stop()])
  for (const [name, node] of Object.entries({ ada, bo, cy })) saveStore(node, join(target, `${name}.tar.gz`))
}
