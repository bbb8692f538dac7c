/** Records tokens' scopes, a private import, a summary, vectors, an OAuth grant, long posts and library content in a chat. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { until } from '../kit/mail/nodes.ts'
import { publishedModels } from '../kit/models.ts'
import { appOf, ORIGIN } from '../kit/nodes/connector-node.ts'
import type { Machine } from '../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { readableTitles } from './agents-scenario.ts'
import { delivered, saveStore } from './scenario.ts'
import { socialSnapshot } from './snapshot.ts'

/** The session names its folder, so the recording uses a path that says nothing about the machine. */
const WORK = '/tmp/vivim-compat-recall'

/** Writes a ChatGPT export of one chat, and returns its path. */
function writeChat(title: string, texts: string[]): string {
  const nodes = texts.map((text, index) => {
    const id = `${title} ${index}`
    const author = { role: index % 2 ? 'assistant' : 'user' }
    const message = { id, author, create_time: 1_750_000_000 + index, content: { content_type: 'text', parts: [text] } }
    return [id, { id, parent: index ? `${title} ${index - 1}` : null, message }] as const
  })
  const chat = { id: title, title, create_time: 1_750_000_000, current_node: nodes.at(-1)?.[0] }
  const path = join(WORK, `${title}.json`)
  writeFileSync(path, JSON.stringify([{ ...chat, mapping: Object.fromEntries(nodes) }]))
  return path
}

function writeSession(): string {
  const session = claudeSession(WORK, { cwd: join(WORK, 'scales') })
  const test = { name: 'Bash', input: { command: 'npm test' } }
  session.turn(
    'Repair the rounding of weights',
    'Weights are now rounded to whole grams, and the tests pass.',
    { ...test, result: 'Exit code 1\nAssertionError: expected 12.5 to be 13', error: true },
    {
      name: 'Edit',
      input: { file_path: join(WORK, 'scales/weigh.ts'), old_string: 'grams', new_string: 'round(grams)' },
      result: 'Done.',
    },
    { ...test, result: '4 passed' },
    {
      name: 'Bash',
      input: { command: 'git commit -am "Round weights"' },
      result: '[main 1a2b3c4] Round weights\n 1 file changed',
    },
  )
  return session.path
}

/** Restarts the node behind a proxy, where an app registers and signs in. */
async function signInApp(user: ProcessNode) {
  await user.stop()
  await user.machine.done(['config', 'set', 'publicUrl', ORIGIN])
  await user.machine.done(['config', 'set', 'trustedProxies', '127.0.0.1'])
  await user.start()
  const app = appOf({ url: user.origin, call: user.call })
  await user.call('connectors.open', {})
  const redirect_uri = 'http://127.0.0.1:5555/back'
  const body = JSON.stringify({ client_name: 'Editor', redirect_uris: [redirect_uri] })
  const registered = await app.viaProxy('/oauth/register', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  })
  const client = { client_id: (await registered.json()).client_id, redirect_uri }
  return { ...client, ...(await app.redeem(await app.approve(app.authorizeUrl(client), { reads: 'all' }), client)) }
}

export async function recordRecall(target: string, newMachine: () => Promise<Machine>): Promise<void> {
  mkdirSync(target)
  mkdirSync(WORK)
  using cleanup = new DisposableStack()
  cleanup.defer(() => rmSync(WORK, { recursive: true }))
  const settings = { modelsDir: join(WORK, 'models') }
  await using ada = await userOn(await newMachine(), 'ada', undefined, settings)
  await using bo = await userOn(await newMachine(), 'bo')
  const done = <T>(action: Promise<T>): Promise<T> => delivered([ada, bo], action)
  const { id: circle } = await ada.call('circles.create', { name: 'Growers' })
  await done(ada.call('circles.invite', { circle, who: `bo@${bo.host}` }))
  await done(bo.call('circles.accept', { circle }))

  const care = 'Loosen the soil in March, add compost, and water the seedlings in the morning. '.repeat(12)
  const beds = Array.from({ length: 30 }, (_, bed) => [`What grows in bed ${bed}?`, `Bed ${bed} suits **beans**.\n\n${care}`])
  await ada.machine.done(['import', writeChat('Garden plan', [...beds.flat(), 'And the last one?', 'Plant salsify there.'])])
  await ada.machine.done(['import', writeChat('Bees', ['When do bees swarm?', 'Mostly in May, around noon.']), writeSession()])
  await ada.machine.done(['import', writeChat('Diary', ['Is my rash serious?', 'Show it to a doctor.']), '--private'])
  const { items } = await ada.call('conversations.list', {})
  const idOf = (start: string): string => items.find(({ title }) => title?.startsWith(start))?.id ?? ''

  const policy = { circles: [circle] }
  const longPost = (await done(ada.call('shares.create', { items: [idOf('Garden')], comment: 'For spring #garden', policy }))).id
  await done(ada.call('shares.create', { items: [idOf('Repair')], summary: true, include: ['tools'], policy }))
  const { id: chat } = await done(ada.call('chats.open', { who: bo.did }))
  await done(ada.call('chats.send', { chat, text: 'About your hive', share: { items: [idOf('Bees')] } }))

  await ada.machine.done(['models', 'install', 'search', '--from', publishedModels.search])
  // Each search pauses the indexing.
  while ((await ada.call('search.find', { q: 'honey', meaning: true })).meaning?.state !== 'ready') await setTimeout(5000)
  await until(async () => (await bo.call('search.find', { q: 'salsify', in: 'all' })).items.length > 0)

  const tokens = []
  for (const reads of ['sessions', 'all'] as const) {
    const { token } = await ada.call('tokens.create', { name: reads, reads })
    tokens.push({ token, reads: await readableTitles(ada.origin, token, items) })
  }
  const friend = { origin: bo.origin, shows: await socialSnapshot(bo) }
  await bo.stop()
  const made = {
    conversations: items.map(({ id, title, private: isPrivate }) => ({ id, title, private: isPrivate })),
    session: idOf('Repair'),
    summary: await ada.call('conversations.summary', { conversation: idOf('Repair') }),
    circle,
    longPost,
    chat,
    tokens,
    friend,
    grant: await signInApp(ada),
    time: Date.now(),
  }
  writeFileSync(join(target, 'made.json.gz'), gzipSync(JSON.stringify(made)))
  writeFileSync(join(target, 'phrase.txt'), `${(await ada.call('account.phrase', {})).phrase}\n`)
  await ada.machine.done(['backup', join(target, 'backup.vivim')])
  await ada.stop()
  saveStore(ada, join(target, 'ada.tar.gz'))
  saveStore(bo, join(target, 'bo.tar.gz'))
}
