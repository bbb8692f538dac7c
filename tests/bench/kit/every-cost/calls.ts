/** What `every-cost` calls. The reads come from the contract and the tools from their definitions, so a new one is timed too. */
import type { z } from 'zod'
import { toolDefinitions } from '../../../../node-core/assistants/tools/tool-definitions.ts'
import { api } from '../../../../node-core/contract/api/index.ts'
import type { Method } from '../../../../node-core/contract/method.ts'
import { type Account, sentence } from './account.ts'

export interface Call {
  name: string
  run(round: number): Promise<unknown>
}

const QUERY = 'water'
/** These wait for news, or handle the whole account by design. */
const leftOut = ['calls.poll', 'doctor.workers']

/** The required fields of `schema`, from `values`. A field without a value makes the call fail, and it is then reported. */
const inputFor = (schema: Method['input'], values: Record<string, unknown>): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries<z.ZodType>(schema.shape).flatMap(([key, field]) =>
      field.safeParse(undefined).success ? [] : [[key, values[key]]],
    ),
  )

function valuesOf({ conversation, message, unit, project, note, run, circle, chat, posts: [post], did, friend }: Account) {
  return {
    conversation,
    conversations: [conversation],
    items: [conversation],
    message,
    unit,
    project,
    note,
    import: run,
    circle,
    chat,
    post,
    id: post,
    share: post,
    place: `post:${post}`,
    index: 0,
    did,
    person: friend.did,
    peer: friend.did,
    who: friend.address,
    q: QUERY,
    query: QUERY,
    until: Date.now(),
    path: 'a.js',
    text: sentence(3),
    title: 'A snippet',
  }
}

function reads(account: Account): Call[] {
  const { circle, chat, posts, conversation, chatMessage, friend } = account
  const special: Record<string, object> = {
    'chats.position': { message: chatMessage },
    'related.list': { conversation },
  }
  const isRead = ([name, { kind, http }]: [string, Method]): boolean =>
    kind === 'json' && http.startsWith('GET ') && !leftOut.includes(name)
  const all = Object.entries<Method>(api)
    .filter(isRead)
    .map(([name, { input }]) => [name, { ...inputFor(input, valuesOf(account)), ...special[name] }, name])
  const more = [
    ...['posts', 'messages', 'people', 'all'].map((scope) => ['search.find', { q: QUERY, in: scope }, `search.find in ${scope}`]),
    ['search.find', { q: 'wat', prefix: true }, 'search.find by a prefix'],
    ['search.find', { q: 'zzyzx', in: 'messages' }, 'search.find in messages, without a hit'],
    // The smaller account has five chats with this tag.
    ['conversations.list', { tag: ['topic0'], limit: 5 }, 'conversations.list by tag'],
    ['feed.list', { cards: true, circle }, 'feed.list of a circle'],
    ['feed.library', { circle, order: 'likes' }, 'feed.library by likes'],
    ['feed.thread', { id: posts[1], limit: 50 }, 'feed.thread, busy'],
    ['feed.count-posts', { person: friend.did }, 'feed.count-posts before a block'],
    ['feed.count-posts', { circle, person: friend.did }, 'feed.count-posts before a removal'],
    ['chats.messages', { chat }, 'chats.messages of a chat'],
    ['conversations.remains', { conversations: [conversation] }],
    ['conversations.outcomes', { conversations: [conversation] }],
    ['shares.of-conversations', { conversations: [conversation] }],
    ['shares.preview', { items: [conversation] }],
    ['posts.open', { post: posts[3] }],
  ]
  return [...all, ...more].map(([method, input, name = method]) => ({ name, run: () => account.call(method, input) }))
}

function writes({ call, conversation, circle, chat, posts, spare }: Account): Call[] {
  let share: string
  let reply: string
  const all: Record<string, Call['run']> = {
    'tags.add': (round) => call('tags.add', { target: conversation, tag: `round${round}` }),
    'notes.create': (round) => call('notes.create', { target: conversation, text: sentence(round) }),
    async 'feed.reply'(round) {
      reply = (await call('feed.reply', { id: posts[2], text: sentence(round) })).id
    },
    'feed.edit-reply': (round) => call('feed.edit-reply', { id: reply, text: sentence(round + 1) }),
    'feed.pin-reply': () => call('feed.pin-reply', { id: reply }),
    'feed.reply, busy': (round) => call('feed.reply', { id: posts[1], text: sentence(round) }),
    'feed.like': (round) => call(round % 2 ? 'feed.unlike' : 'feed.like', { id: posts[3] }),
    'feed.mark-seen': () => call('feed.mark-seen', {}),
    'chats.send': (round) => call('chats.send', { chat, text: sentence(round) }),
    async 'shares.create'() {
      share = (await call('shares.create', { items: [conversation], policy: { circles: [circle] } })).id
    },
    'shares.revoke': () => call('shares.revoke', { share }),
    'conversations.delete': () => call('conversations.delete', { conversation: spare.pop() }),
  }
  return Object.entries(all).map(([name, run]) => ({ name, run }))
}

function commands({ machine, conversation, posts, chat, friend }: Account): Call[] {
  const lines = [
    ...[
      ['status'],
      ['list'],
      ['search', QUERY],
      ['show', conversation],
      ['tag', conversation, 'typed'],
      ['note', conversation, 'A note'],
    ],
    ...[['feed'], ['feed show', posts[0]], ['reply', posts[2], 'Thanks'], ['notifications'], ['share list'], ['circle list']],
    ...[['message chats'], ['message list', chat], ['message send', friend.address, 'Hello']],
  ]
  return lines.map(([name, ...words]) => ({ name: `vivim ${name}`, run: () => machine.done([...name.split(' '), ...words]) }))
}

export const ownerCalls = (account: Account): Call[] => [...reads(account), ...writes(account), ...commands(account)]

export const toolCalls = (account: Account): Call[] =>
  Object.entries(toolDefinitions).map(([tool, { input }]) => ({
    name: `MCP ${tool}`,
    run: () =>
      account.call('assistant.call', {
        name: 'every-cost',
        scopes: ['read', 'write', 'share'],
        circles: [account.circle],
        tool,
        input: inputFor(input, valuesOf(account)),
      }),
  }))
