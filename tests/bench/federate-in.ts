/**
 * Signed public posts per second into the built node's inbox and into a Fedify inbox, in alternating rounds. Requests are
 * signed beforehand. The node answers once a post is encrypted and on disk; Fedify keeps nothing.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Pool } from 'undici'
import { remoteHtmlToMarkdown } from '../../node-core/social/federation/markup/from-html.ts'
import { type Json, PUBLIC, STREAMS, signedHeaders, startFediverse } from '../kit/social/fediverse.ts'
import { runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { serve } from './kit/served.ts'
import { processorTime } from './kit/stored.ts'

const TARGET = 8
const HOSTILE_HTML_MS = 100
const CONNECTIONS = 64
const { size, rounds } = readOptions({ size: 5000, seed: 1, rounds: 3 })
const fedifySize = Math.ceil(size / 5)
const server = await startFediverse({ open: true })
const author = server.actor('author')
/** The terms that Mastodon sends with a post. */
const terms = {
  ostatus: 'http://ostatus.org#',
  atomUri: 'ostatus:atomUri',
  inReplyToAtomUri: 'ostatus:inReplyToAtomUri',
  conversation: 'ostatus:conversation',
  sensitive: 'as:sensitive',
  toot: 'http://joinmastodon.org/ns#',
  votersCount: 'toot:votersCount',
  Hashtag: 'as:Hashtag',
}

function activity(): Json {
  const href = `${server.origin}/tags/tides`
  const content = `<p>${'The tide follows the moon. '.repeat(10)}<a href="${href}" rel="tag">#<span>tides</span></a></p>`
  const audience = { to: [PUBLIC], cc: [author.document.followers] }
  const note = author.note(content, {
    ...audience,
    sensitive: false,
    contentMap: { en: content },
    tag: [{ type: 'Hashtag', name: '#tides', href }],
  })
  note.replies = {
    id: `${note.id}/replies`,
    type: 'Collection',
    first: { type: 'CollectionPage', partOf: `${note.id}/replies`, items: [] },
  }
  return author.activity('Create', note, { '@context': [STREAMS, terms], published: note.published, ...audience })
}

async function measure(origin: string, pid: number, count: number): Promise<{ rate: number; cpuMs: number }> {
  const requests = Array.from({ length: count }, () => JSON.stringify(activity()))
    .map((body) => ({ body, headers: signedHeaders(`${origin}/inbox`, body, author.signing) }))
    .values()
  const pool = new Pool(origin, { connections: CONNECTIONS })
  async function sendAll(): Promise<void> {
    for (const request of requests) {
      const { statusCode, body } = await pool.request({ method: 'POST', path: '/inbox', ...request })
      const text = await body.text()
      if (statusCode !== 202) throw new Error(`The inbox answered ${statusCode}: ${text}`)
    }
  }
  const before = processorTime(pid)
  const { milliseconds } = await timed(() => Promise.all(Array.from({ length: CONNECTIONS }, sendAll))).finally(() =>
    pool.destroy(),
  )
  return { rate: rounded((count / milliseconds) * 1000), cpuMs: rounded(((processorTime(pid) - before) / count) * 1000) }
}

let hostileHtmlMs = 0
for (const piece of [
  '<blockquote>x',
  '<ul><li>x',
  '<b></i>',
  '<a a="',
  '&amp;',
  '<code>`',
  '*',
  `<blockquote>${'_ '.repeat(4000)}`,
]) {
  const html = piece.repeat(250_000 / piece.length)
  hostileHtmlMs = Math.max(hostileHtmlMs, (await timed(() => remoteHtmlToMarkdown(html))).milliseconds)
}

Object.assign(process.env, { VIVIM_ALLOW_LOOPBACK_PEERS: 'true' })
const folder = await runFolder('federate-in')
const node = await serve(folder)
const fedify = fork(join(import.meta.dirname, 'kit/baselines/fedify-inbox.child.ts'))
try {
  const [fedifyOrigin] = await once(fedify, 'message')
  async function call(method: string, path: string, input?: object): Promise<Json> {
    const { status, body } = await node.local(method, `/api/v1/${path}`, input)
    if (status >= 300) throw new Error(`${path} answered ${status}: ${body}`)
    return JSON.parse(body.toString())
  }
  await call('POST', 'profile', { handle: 'reader' })
  await call('POST', 'retention', { posts: 10_000_000, megabytes: 100_000 })
  await call('POST', 'people/follow', { who: author.address })
  const signal = AbortSignal.timeout(30_000)
  while (server.received.length === 0) await setTimeout(20, undefined, { signal })
  await author.send({ url: node.origin }, author.activity('Accept', server.received[0]))

  const results = []
  for (let round = 0; round <= rounds; round++) {
    say(round === 0 ? 'Warming up …' : `Round ${round} …`)
    const result = {
      ours: await measure(node.origin, node.pid, size),
      fedify: await measure(fedifyOrigin, fedify.pid ?? 0, fedifySize),
    }
    if (round > 0) results.push(result)
  }
  const { stored } = await call('GET', 'retention')
  fedify.send('count')
  const [counted] = await once(fedify, 'message')
  if (stored !== size * (rounds + 1) || counted !== fedifySize * (rounds + 1))
    throw new Error(`Posts were lost: the node has ${stored}, and Fedify ${counted}.`)
  const ours = median(results.map((result) => result.ours.rate))
  const limit = median(results.map((result) => result.fedify.rate))
  printFigures({
    name: 'federate-in',
    size,
    unit: 'activities/s',
    ours,
    limit,
    target: `≥ ${TARGET} × Fedify; hostile HTML ≤ ${HOSTILE_HTML_MS} ms`,
    ok: ours >= TARGET * limit && hostileHtmlMs <= HOSTILE_HTML_MS,
    details: { rounds: results, hostileHtmlMs: rounded(hostileHtmlMs) },
  })
} finally {
  fedify.kill()
  await node.stop()
  server.close()
  await rm(folder, { recursive: true, force: true })
}
