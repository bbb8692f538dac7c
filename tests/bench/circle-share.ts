/**
 * Shares a short post with a circle whose members are on other nodes, until the last of them has its envelope. The baseline
 * only encrypts, signs and posts an envelope of the same size to each. CPU time includes the bookkeeping that follows.
 * The members accept envelopes without opening them.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { Agent, request } from 'node:http'
import { join } from 'node:path'
import type { Contact } from '../../node-core/network/delivery/index.ts'
import { sealEnvelope } from '../../node-core/network/delivery/wire/envelope.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { median, printFigures, rounded } from './kit/figures.ts'
import { circleWith } from './kit/large-circle.ts'
import { readOptions } from './kit/options.ts'

const TARGET = 2
const WARM_UP = 10
const { size, rounds } = readOptions({ size: 100, seed: 1, rounds: 15 })

await using running = new AsyncDisposableStack()
const members = running.adopt(
  fork(join(import.meta.dirname, 'kit/members.child.ts'), [String(size)], { serialization: 'advanced' }),
  (child) => child.disconnect(),
)
const [cards] = (await once(members, 'message')) as [Uint8Array[]]
const node = running.use(await socialNode({ handle: 'owner' }))
const contacts = await Promise.all(cards.map((card) => node.delivery.learn(node.did, card)))
const circle = await circleWith(node, 'Large', contacts)
const agent = running.adopt(new Agent({ keepAlive: true }), (open) => open.destroy())
const signer = { card: await node.delivery.card(node.did), key: node.context.accountOf(node.did).deviceKey }

async function share(): Promise<void> {
  const comment = 'Ask the model for its sources, then read them. '.repeat(6)
  await node.call('shares.create', { comment, policy: { circles: [circle] } })
}
const envelopeFor = (to: Contact, body: Uint8Array): Promise<Uint8Array> =>
  sealEnvelope(signer, to, { id: 'bare', type: 'bare', time: 0, body }, Date.now())
async function sendBare(to: Contact, body: Uint8Array): Promise<void> {
  const sent = request(`${to.urls[0]}/inbox`, { agent, method: 'POST' }).end(await envelopeFor(to, body))
  const [response] = await once(sent, 'response')
  await once(response.resume(), 'end')
}

async function measure(send: () => Promise<unknown>): Promise<{ ms: number; cpuMs: number; bytes: number }> {
  const [started, cpu] = [performance.now(), process.cpuUsage()]
  const [[bytes]] = await Promise.all([once(members, 'message'), send()])
  const ms = performance.now() - started
  await settled(node)
  const { user, system } = process.cpuUsage(cpu)
  return { ms, cpuMs: (user + system) / 1000, bytes }
}

const { bytes } = await measure(share)
let body = new Uint8Array(512)
// Envelopes are padded to powers of two.
while (contacts[0] && (await envelopeFor(contacts[0], body)).length < 0.9 * bytes) body = new Uint8Array(2 * body.length)
const runs = []
for (let round = 0; round < WARM_UP + rounds; round++)
  runs.push({ ours: await measure(share), bare: await measure(() => Promise.all(contacts.map((to) => sendBare(to, body)))) })
const measured = runs.slice(WARM_UP)
const of = (figure: 'ms' | 'cpuMs' | 'bytes') => ({
  ours: rounded(median(measured.map(({ ours }) => ours[figure]))),
  bare: rounded(median(measured.map(({ bare }) => bare[figure]))),
})
const [{ ours, bare }, cpuMs] = [of('ms'), of('cpuMs')]
printFigures({
  name: 'circle-share',
  size,
  unit: 'ms',
  ours,
  limit: bare,
  target: `≤ ${TARGET}× encrypting, signing and posting one envelope to each member`,
  ok: ours <= TARGET * bare,
  details: { cpuMs, cpuRatio: rounded(cpuMs.ours / cpuMs.bare), envelopeBytes: of('bytes') },
})
