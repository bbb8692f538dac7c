/** Reads as each party. The lists of methods and tools come from the contract, so a new one is read without a change here. */
import { get } from 'node:http'
import { buffer } from 'node:stream/consumers'
import type { z } from 'zod'
import { toolDefinitions } from '../../node-core/assistants/tools/tool-definitions.ts'
import { api } from '../../node-core/contract/api/index.ts'
import { type Download, decoded, type Method } from '../../node-core/contract/method.ts'
import { openLinkPackage } from '../../node-core/contract/social/share-package.ts'
import type { Caller } from '../../node-core/dispatch/dispatch.ts'
import { tokenCaller } from '../kit/nodes/token-calls.ts'
import { opened, textOf } from '../kit/store/exported.ts'
import { allowRefusal } from '../network/simulator/chance.ts'
import type { Machine } from '../network/simulator/machine.ts'
import { nodeOf } from '../network/simulator/own-computers.ts'
import { type Party, PEOPLE, type State } from './state.ts'
import { COMMON_WORD, type ReadersWorld, WEB_ADDRESS } from './world.ts'

/** The read methods that are not called, by the reason. */
export const notRead: Record<string, string[]> = {
  'It changes something': ['push.subscribe', 'push.unsubscribe', 'live.subscribe', 'live.unsubscribe'],
  'It waits for a call': ['calls.poll'],
  'It gives the account’s own devices the encrypted store or the log': [
    ...['backups.get', 'sync.exchange', 'sync.heads', 'sync.parts', 'sync.fill', 'sync.stream'],
  ],
  'It looks at the computer that runs the test': [
    ...['agents.list', 'agents.plan', 'watching.suggest', 'memory.files', 'backups.places', 'tunnel.programs'],
  ],
}

export const readMethods = Object.entries<Method>(api).filter(
  ([name, { callers, capability, http }]) =>
    callers === 'session' && (capability === 'read' || http.startsWith('GET')) && !Object.values(notRead).flat().includes(name),
)
export const readTools = Object.entries(toolDefinitions).filter(([, { scope }]) => scope === 'read')

/** What to put into the fields of these names. */
type Values = Record<string, readonly unknown[]>
const UNKNOWN = 'a'.repeat(26)
const DID = 'did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK'
/** For required fields, if the schedule has made nothing of their kind. */
const FILLERS = [UNKNOWN, `${UNKNOWN}-${'a'.repeat(13)}`, `${UNKNOWN}-${'a'.repeat(13)}-0`, `bafkrei${UNKNOWN}${UNKNOWN}`, DID, 0]
const OPTIONS: Values = {
  q: [COMMON_WORD],
  query: [COMMON_WORD],
  in: ['all'],
  ...Object.fromEntries(['drafts', 'archived', 'requests', 'review', 'whole', 'all', 'overview'].map((flag) => [flag, [true]])),
}

const isRequired = (schema: z.ZodType): boolean => !schema.safeParse(undefined).success
const fitting = (schema: z.ZodType, values: readonly unknown[] = []): unknown[] =>
  values.flatMap((value) => [value, [value]].filter((one) => schema.safeParse(one).success).slice(0, 1))

/** One input for each value of a required field, and one more for each optional field that has values. */
export function inputsFor({ shape }: z.ZodObject, given: Values = {}): Record<string, unknown>[] {
  const values = { ...OPTIONS, ...given }
  const fields = Object.entries<z.ZodType>(shape).map(([field, schema]) => ({
    field,
    schema,
    isRequired: isRequired(schema),
    choices: fitting(schema, values[field]),
  }))
  const required = fields.filter((one) => one.isRequired)
  for (const one of required) if (one.choices.length === 0) one.choices = fitting(one.schema, FILLERS).slice(0, 1)
  const count = Math.max(1, ...required.map(({ choices }) => choices.length))
  const least = Array.from({ length: count }, (_, at) =>
    Object.fromEntries(required.map(({ field, choices }) => [field, choices[at % choices.length]])),
  )
  const optional = fields.filter((one) => !one.isRequired && one.choices.length > 0)
  const more = optional.flatMap(({ field, choices }) =>
    (field === 'review' ? least : least.slice(0, 1)).map((input) => ({ ...input, [field]: choices[0] })),
  )
  return [...least, ...more]
}

/** Everything that an answer holds as text: a download's files, or the events that a stream has ready. */
export async function answerOf(machine: Machine, caller: Caller, name: string, input: object): Promise<string> {
  const { dispatch } = nodeOf(machine)
  const ending = new AbortController()
  const { signal } = ending
  const answer = await dispatch.call(name, input, caller, { signal })
  const kind = dispatch.methods[name]?.kind
  if (kind === 'events') {
    const events = Array.fromAsync(answer as AsyncIterable<unknown>)
    await Promise.race([events, machine.idle()]).finally(() => ending.abort())
    return JSON.stringify(await events)
  }
  if (kind !== 'download') return JSON.stringify(decoded(answer))
  const download = answer as Download
  const bytes = Buffer.concat(await Array.fromAsync(download.open(undefined, signal)))
  const files = download.mediaType === 'application/zip' ? (await opened(bytes)).files : []
  const texts = await Promise.all(files.map(async (file) => `${file.path} ${await textOf(file)}`))
  return [download.filename, bytes.toString('latin1'), ...texts].join()
}

/** These methods show every promised word, so they get every id. */
const MAIN_READS = ['conversations.units', 'feed.thread', 'shares.get', 'posts.open', 'read_conversation']

/**
 * - `lists`: only the methods that need no id.
 * - `main`: also `MAIN_READS`.
 * - `all`: also every other method, with one of the ids that it could take.
 */
export type Depth = 'lists' | 'main' | 'all'

/** Returns each answer's text, with the method, tool or path that gave it. `turn` varies the ids that are picked. */
export async function readAs(world: ReadersWorld, state: State, party: Party, depth: Depth, turn: number) {
  const answers: [source: string, text: string][] = []
  const { ids, computers, laptop } = world
  const person = PEOPLE.find((one) => one === party) ?? 'ada'
  const machine = party === 'laptop' ? laptop : computers[person]
  const known = (items: readonly { id: string }[]): string[] => items.flatMap(({ id }) => ids.get(id) ?? [])
  // A forbidden step is not in the model, but may have made a post.
  const posts = [...ids].flatMap(([name, id]) => (name.startsWith('post') ? id : []))

  async function fetched(path: string, accept = 'application/activity+json'): Promise<Buffer> {
    const headers = { accept, host: new URL(WEB_ADDRESS).host }
    return await new Promise((resolve, reject) => {
      get(machine.url + path, { headers, agent: false }, (response) => resolve(buffer(response))).on('error', reject)
    })
  }
  if (party === 'file reader') return world.files.map((text): [string, string] => ['a file', text])
  if (party === 'link reader') {
    for (const link of world.links) {
      const [, id = '', key = ''] = /\/s\/(\w+)#(.+)/.exec(link) ?? []
      const content = await openLinkPackage(id, key, await fetched(`/s/${id}/package`)).catch(allowRefusal)
      answers.push(['a link', JSON.stringify(content ?? '')])
    }
    return answers
  }
  if (party === 'visitor') {
    const actor = `/actor/${machine.did}`
    const ofPosts = posts.flatMap((id) => [`${actor}/posts/${id}`, `${actor}/posts/${id}/replies`, `/acu/${id}`])
    for (const path of [`${actor}/outbox?page=first`, `${actor}/feed.atom`, '/outbox', '/feed', ...ofPosts])
      answers.push([path.replace(machine.did, 'ADA'), String(await fetched(path))])
    for (const path of depth === 'all' ? ['/@ada', '/public', ...posts.map((id) => `/@ada/${id}`)] : [])
      answers.push([path, String(await fetched(path, 'text/html'))])
    return answers
  }

  const uploaded = person === 'ada' ? state.uploads.map(({ id }) => ({ id: `brought by ${id}` })) : []
  const conversations = known([...state.conversations.filter(({ owner }) => owner === person), ...uploaded])
  const circles = known(state.circles)
  const values: Values = {
    ...Object.fromEntries(['conversation', 'conversations', 'target'].map((field) => [field, conversations])),
    ...Object.fromEntries(['post', 'share'].map((field) => [field, posts])),
    ...Object.fromEntries(['person', 'with', 'did'].map((field) => [field, PEOPLE.map((one) => computers[one].did)])),
    id: [...posts, ...conversations],
    circle: circles,
    chat: known(state.chats),
    ...(depth === 'all' && (await idsOfParts(machine, conversations))),
  }
  // Each method gets one id of each kind that it needs, and one of the kinds by which it can filter.
  const picked = Object.entries(values).map(([field, all]) => [field, all.slice(turn % all.length).slice(0, 1)] as const)
  const idsFor = ({ shape }: z.ZodObject): Values => {
    const filters = picked.filter(([field]) => field in shape && !isRequired(shape[field]))
    return Object.fromEntries(picked.filter((one) => !filters.includes(one) || one === filters[turn % filters.length]))
  }
  async function read(name: string, schema: z.ZodObject, ask: (input: object) => Promise<string>): Promise<void> {
    const isMain = depth !== 'lists' && MAIN_READS.includes(name)
    const inputs = isMain
      ? inputsFor(schema, values)
      : depth === 'all'
        ? inputsFor(schema, idsFor(schema))
        : listInputs(name, schema)
    for (const input of inputs) answers.push([name, (await ask(input).catch(allowRefusal)) ?? ''])
  }

  const owner: Caller = { kind: 'local', account: machine.did }
  if (party !== 'assistant') {
    const caller = party === 'token' ? tokenCaller(machine.did) : owner
    for (const [name, { input }] of readMethods) await read(name, input, (given) => answerOf(machine, caller, name, given))
    return answers
  }
  for (const [tool, { input: schema }] of readTools)
    await read(tool, schema, (input) => answerOf(machine, owner, 'assistant.call', { name: 'agent', circles, tool, input }))
  // Continue and the brief also give text to an assistant.
  const ask = async (name: string, caller: Caller, input: object) =>
    answers.push([name, (await answerOf(machine, caller, name, input).catch(allowRefusal)) ?? ''])
  for (const id of depth === 'lists' ? [] : conversations)
    await ask('continuations.prepare', tokenCaller(machine.did), { id, whole: true })
  await ask('agents.brief', owner, { folder: '/nowhere', reads: 'all', circles })
  return answers
}

const LISTS = new Map<string, object[]>()
/** The inputs of a method that returns library content and needs no id. */
function listInputs(name: string, schema: z.ZodObject): object[] {
  const method: Method | undefined = Reflect.get(api, name)
  const isList =
    (!method || (method.kind === 'json' && (method.reads === 'library' || name.endsWith('.list')))) &&
    schema.safeParse({}).success
  if (!LISTS.has(name)) LISTS.set(name, isList ? inputsFor(schema) : [])
  return LISTS.get(name) ?? []
}

/** The ids that only the owner's lists tell. */
async function idsOfParts({ call }: Machine, conversations: string[]): Promise<Values> {
  const idsIn = ({ items }: { items: readonly { id: string }[] }): string[] => items.map(({ id }) => id)
  const pages = await Promise.all(
    conversations.map((id) => call('conversations.units', { conversation: id as never }).catch(allowRefusal)),
  )
  const units = pages.flatMap((page) => page?.items ?? [])
  return {
    unit: units.map(({ id }) => id),
    message: units.map(({ message }) => message),
    note: idsIn(await call('notes.list', {})),
    import: idsIn(await call('imports.list', {})),
  }
}
