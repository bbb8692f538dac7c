/**
 * Writes the compatibility fixtures of a release, from a built checkout of it. The accounts are throwaway ones.
 * Usage: `node tests/compat/make-fixtures.child.ts CHECKOUT tests/compat/VERSION`
 */
import 'fake-indexeddb/auto'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { gzipSync } from 'node:zlib'
import { decode } from '@ipld/dag-cbor'
import type { ZodType } from 'zod'
import { cardInInvite } from '../../node-core/network/delivery/wire/card.ts'
import { toCbor } from '../../node-core/network/delivery/wire/encoding.ts'
import { type WireSamples, wireKinds } from '../../resources/site/wire-kinds.ts'
import { zipOf } from '../kit/exports/zip.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { recordAgents } from './agents-scenario.ts'
import { recordCollections } from './collections-scenario.ts'
import { recordComputers } from './computers-scenario.ts'
import { recordCopies } from './copies-scenario.ts'
import { recordDeltaChat } from './delta-chat-scenario.ts'
import { recordDocuments } from './documents-scenario.ts'
import { recordMail } from './mail-scenario.ts'
import { recordPhone } from './phone-scenario.ts'
import { recordProjects } from './projects-scenario.ts'
import { recordRecall } from './recall-scenario.ts'
import { recordRestrictions } from './restrictions-scenario.ts'
import { constructedSamples, delivered, fillStores, image, saveStore, sendOtherKinds } from './scenario.ts'
import { recordServer } from './server-scenario.ts'
import { snapshot, socialSnapshot } from './snapshot.ts'

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (!checkout || !target) throw new Error('Usage: make-fixtures.child.ts CHECKOUT FOLDER')
// Fails if the folder exists: a release's fixtures are never replaced.
await mkdir(target)
const save = (name: string, content: string | Uint8Array): Promise<void> => writeFile(join(target, name), content)
const saveCompressed = (name: string, value: unknown): Promise<void> => save(name, gzipSync(JSON.stringify(value)))

const program = join(checkout, 'out/node/vivim.js')
async function recordingMachine(options?: { bare: boolean }): Promise<Machine> {
  const recorder = join(import.meta.dirname, 'record-wire.child.ts')
  const machine = await newMachine({
    ...options,
    program,
    place: ([node = '', ...rest]) => [node, '--import', recorder, ...rest],
  })
  if (!options?.bare) await machine.done(['config', 'set', 'deviceName', 'Fixture'])
  return machine
}
async function recorded({ machine }: ProcessNode): Promise<{ part: string; type: string; bytes: string }[]> {
  const lines = await readFile(join(machine.folder, 'wire.jsonl'), 'utf8')
  return lines
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

await using ada = await userOn(await recordingMachine(), 'ada')
await using bo = await userOn(await recordingMachine(), 'bo')
const { machine } = ada
const json = async (...args: string[]) => (await machine.done([...args, '--json'])).json()

const message = (id: string, parent: string | null, role: string, ...parts: unknown[]) => ({
  id,
  parent,
  message: { id, author: { role }, create_time: 1_750_000_000, content: { content_type: 'multimodal_text', parts } },
})
const photo = { content_type: 'image_asset_pointer', asset_pointer: 'file-service://file-abc123' }
const mapping = {
  a: message('a', null, 'user', photo, 'Why is my sourdough flat?'),
  b: message('b', 'a', 'assistant', 'It proofed too long.\n\n```\n4 hours at 24 °C\n```'),
}
const input = join(machine.folder, 'chatgpt.zip')
await writeFile(
  input,
  await zipOf({
    'conversations.json': JSON.stringify([
      { id: 'bread', title: 'Flat bread', create_time: 1_750_000_000, current_node: 'b', mapping },
    ]),
    'file-abc123-loaf.png': image,
  }),
)

await json('import', input)
const [{ id }] = (await json('list')).items
await json('tag', id, 'baking')
await json('note', id, 'Try a colder kitchen.')
await json('capture', 'Grüße aus 東京', '--title', 'Greeting', '--tag', 'travel')
await json('delete', (await json('capture', 'Deleted text')).id, '--yes')
const made = await fillStores(ada, bo, id)

const download = async (path: string): Promise<Uint8Array> => {
  const response = await fetch(ada.origin + path)
  if (!response.ok) throw new Error(`${path}: ${response.status}`)
  return response.bytes()
}
await save('share-package.bin', await download(`/s/${made.linkPost}/package`))
await save('openapi.json.gz', gzipSync(await download('/api/v1/openapi.json')))
await save('invite.txt', `${await ada.invite()}\n`)
await save('short-invite.txt', `${(await ada.call('delivery.invite', {})).shortLink}\n`)
await save('one-time-invite.txt', `${(await ada.call('invites.create', { circle: made.circle })).link}\n`)
await save(
  'share-file.html.gz',
  gzipSync((await ada.call('shares.file', { items: [id], withName: true, withInvite: true })).html),
)
await save('phone.bin.gz', await recordPhone(ada, made.chat))
await save('phrase.txt', `${(await ada.call('account.phrase', {})).phrase}\n`)
await save('content.json', `${JSON.stringify(await snapshot(machine), null, 2)}\n`)

// Ada's store keeps one message that Bo has not received.
const boShows = await socialSnapshot(bo)
await bo.stop()
const queued = await ada.call('shares.create', { comment: 'Queued before the upgrade', policy: { people: [bo.did] } })
const adaShows = await socialSnapshot(ada)
await json('backup', join(target, 'backup.vivim'))
await json('export', join(target, 'export.zip'))
await ada.stop()
saveStore(ada, join(target, 'store.tar.gz'))
saveStore(bo, join(target, 'friend-store.tar.gz'))
const time = Date.now()

// Neither store has seen anything from here on.
await bo.start()
await ada.start()
await delivered([ada, bo], ada.call('delivery.retry', {}))
const enveloped = await delivered([ada, bo], ada.call('shares.create', { comment: 'In transit', policy: { people: [bo.did] } }))
const envelope = (await recorded(ada)).findLast(({ part, type }) => part === 'envelope' && type === 'post.direct')
if (!envelope) throw new Error('No envelope was recorded.')
await save('envelope.json.gz', gzipSync(Buffer.from(envelope.bytes, 'base64')))
await saveCompressed('social.json.gz', {
  ...made,
  time,
  queuedPost: queued.id,
  envelopePost: enveloped.id,
  ada: { did: ada.did, origin: ada.origin, shows: adaShows },
  bo: { did: bo.did, origin: bo.origin, shows: boShows },
})

await sendOtherKinds(ada, bo, made)
await using cleanup = new AsyncDisposableStack()
const byMail = await recordMail(join(target, 'mail'), recordingMachine, cleanup)
const withComputers = await recordComputers(join(target, 'computers'), recordingMachine, cleanup)
// The longest sample of each kind has the most optional fields.
const all = (await Promise.all([ada, bo, ...byMail, ...withComputers].map(recorded)))
  .flat()
  .sort((a, b) => b.bytes.length - a.bytes.length)
const find = (type: string, part: string): string | undefined => all.find((one) => one.type === type && one.part === part)?.bytes
const constructed = constructedSamples(made, cardInInvite(await ada.invite()).bytes, (type) =>
  decode(Buffer.from(find(type, 'body') ?? '', 'base64')),
)
function sample(type: string, part: 'body' | 'reply', schema: ZodType): string {
  const sent = find(type, part)
  if (sent) return sent
  console.log(`Constructed: the ${part} of ${type}`)
  return Buffer.from(toCbor(schema.parse(constructed[type]?.[part]))).toString('base64')
}
const samples: WireSamples = {}
for (const [type, { schema, reply }] of await wireKinds(checkout)) {
  samples[type] = { body: sample(type, 'body', schema), ...(reply && { reply: sample(type, 'reply', reply) }) }
}
await saveCompressed('wire.json.gz', samples)

await recordAgents(join(target, 'agents'), await recordingMachine(), checkout)
await recordProjects(join(target, 'projects'), recordingMachine)
await recordRecall(join(target, 'recall'), recordingMachine)
await recordDocuments(join(target, 'documents'), recordingMachine)
await recordCopies(join(target, 'copies'), recordingMachine)
await recordRestrictions(join(target, 'restrictions'), recordingMachine)
await recordCollections(join(target, 'collections'), recordingMachine)
await recordServer(join(target, 'server'), recordingMachine)
await recordDeltaChat(join(target, 'delta-chat'), await recordingMachine())
